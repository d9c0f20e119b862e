namespace FastLog.Client.Serialization;

/// <summary>Makes a typed record of the bytes of one.</summary>
internal sealed class RecordDeserializer<TKey, TValue>(IDeserializer<TKey> keys, IDeserializer<TValue> values)
{
    /// <exception cref="DeserializationException">A deserializer has failed.</exception>
    public async ValueTask<ConsumedRecord<TKey, TValue>> ReadAsync(
        ConsumedRecord record, CancellationToken cancellationToken)
    {
        var headers = record.Headers.Count == 0 ? [] : new RecordHeaders(record.Headers);
        var (key, value, isAtKey) = (default(TKey), default(TValue), true);
        try
        {
            key = record.Key is { } keyBytes
                ? await keys.DeserializeAsync(keyBytes, new(record.Topic, true, headers), cancellationToken)
                    .ConfigureAwait(false)
                : Null<TKey>();
            isAtKey = false;
            value = record.Value is { } valueBytes
                ? await values.DeserializeAsync(valueBytes, new(record.Topic, false, headers), cancellationToken)
                    .ConfigureAwait(false)
                : Null<TValue>();
        }
        catch (Exception e) when (e is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            throw new DeserializationException(record, isAtKey, e);
        }

        return new ConsumedRecord<TKey, TValue>(key, value)
        {
            Topic = record.Topic,
            Partition = record.Partition,
            Offset = record.Offset,
            TimestampMs = record.TimestampMs,
            TimestampType = record.TimestampType,
            Headers = headers,
            Untyped = record,
        };
    }

    // The default of a value type would pass for data: a tombstone would set a balance to 0.
    private static T? Null<T>() => default(T) is null
        ? default
        : throw new FormatException(
            $"it is null, which {typeof(T).Name} cannot hold; read it as a nullable type, for example long? with "
            + "Serdes.Int64.OrNull()");
}
