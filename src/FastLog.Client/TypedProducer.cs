using System.Text;
using FastLog.Client.Serialization;
using FastLog.Records;

namespace FastLog.Client;

/// <summary>A <see cref="Producer"/> with serializers for keys and values.</summary>
/// <typeparam name="TKey">The type of keys.</typeparam>
/// <typeparam name="TValue">The type of values.</typeparam>
/// <remarks>Thread-safe. Dispose it to send what is left.</remarks>
public sealed class Producer<TKey, TValue> : IProducer<TKey, TValue>, IAsyncDisposable
{
    private readonly ISerializer<TKey> _keys;
    private readonly ISerializer<TValue> _values;
    private readonly bool _ownsUntyped;

    /// <summary>A producer that connects when it is first used.</summary>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    /// <exception cref="FormatException">The bootstrap servers are not HOST:PORT.</exception>
    public Producer(ProducerOptions options, ISerializer<TKey> keys, ISerializer<TValue> values)
        : this(new Producer(options), keys, values) => _ownsUntyped = true;

    /// <summary>Writes through a producer that stays the caller's to dispose. So records of several types share its
    /// connections and its transactions.</summary>
    public Producer(Producer untyped, ISerializer<TKey> keys, ISerializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(untyped);
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        (Untyped, _keys, _values) = (untyped, keys, values);
    }

    /// <summary>The producer that takes the bytes. It begins, commits and aborts transactions.</summary>
    public Producer Untyped { get; }

    /// <inheritdoc/>
    public Task<DeliveryResult> ProduceAsync(
        string topic, ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(record);
        return Untyped.ProduceWhenReadyAsync(
            topic, SerializeAsync(topic, record, cancellationToken).Preserve(), cancellationToken);
    }

    /// <inheritdoc/>
    public Task FlushAsync(CancellationToken cancellationToken = default) => Untyped.FlushAsync(cancellationToken);

    /// <summary>Flushes and closes, unless <see cref="Untyped"/> is somebody else's.</summary>
    public ValueTask DisposeAsync() => _ownsUntyped ? Untyped.DisposeAsync() : ValueTask.CompletedTask;

    private static RecordHeader Encode(ConsumedHeader header) => header.Value is { } value
        ? new RecordHeader(Encoding.UTF8.GetBytes(header.Key), value.Memory)
        : new RecordHeader(Encoding.UTF8.GetBytes(header.Key));

    private async ValueTask<ProducerRecord> SerializeAsync(
        string topic, ProducerRecord<TKey, TValue> record, CancellationToken cancellationToken)
    {
        var headers = record.Headers is null ? [] : new RecordHeaders(record.Headers);
        using var output = new PooledBufferWriter();
        if (record.Key is not null)
        {
            await _keys.SerializeAsync(record.Key, output, new(topic, IsKey: true, headers), cancellationToken)
                .ConfigureAwait(false);
        }

        var keyBytes = output.WrittenCount;
        if (record.Value is not null)
        {
            await _values.SerializeAsync(record.Value, output, new(topic, IsKey: false, headers), cancellationToken)
                .ConfigureAwait(false);
        }

        var bytes = output.WrittenSpan.ToArray().AsMemory();
        return new ProducerRecord
        {
            Key = record.Key is null ? default(RecordBytes) : bytes[..keyBytes],
            Value = record.Value is null ? default(RecordBytes) : bytes[keyBytes..],
            Headers = headers.Count == 0 ? [] : headers.Select(Encode).ToArray(),
            Partition = record.Partition,
            TimestampMs = record.TimestampMs,
        };
    }
}
