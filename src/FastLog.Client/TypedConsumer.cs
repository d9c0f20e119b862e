using FastLog.Client.Consuming;
using FastLog.Client.Serialization;
using FastLog.Client.Telemetry;

namespace FastLog.Client;

/// <summary>A <see cref="Consumer"/> with deserializers for keys and values, which hands out one record at a time.
/// </summary>
/// <typeparam name="TKey">The type of keys.</typeparam>
/// <typeparam name="TValue">The type of values.</typeparam>
/// <remarks>For one thread at a time. Automatic commits and rebalances go on between any two records, so
/// max.poll.interval.ms bounds the work on one record.</remarks>
public sealed class Consumer<TKey, TValue> : IConsumer<TKey, TValue>
{
    private readonly RecordDeserializer<TKey, TValue> _deserializer;
    private readonly List<ConsumedRecord> _records = [];
    private readonly CopyBlocks _blocks = new();
    private FetchedRecords? _fetched;
    private long _endOffset;
    private int _next;
    private Outcome _last;

    /// <summary>A consumer that connects when it is first used.</summary>
    /// <exception cref="FormatException">The bootstrap servers are not HOST:PORT.</exception>
    public Consumer(ConsumerOptions options, IDeserializer<TKey> keys, IDeserializer<TValue> values)
    {
        ArgumentNullException.ThrowIfNull(keys);
        ArgumentNullException.ThrowIfNull(values);
        (Untyped, _deserializer) = (new Consumer(options), new(keys, values));
    }

    private enum Outcome
    {
        Nothing,
        Record,
        Unreadable,
    }

    /// <summary>The consumer that fetches the bytes. It assigns, seeks and pauses, and gives a producer the offsets
    /// for its transaction. Do not read from it or close it.</summary>
    public Consumer Untyped { get; }

    /// <inheritdoc/>
    public void Subscribe(IEnumerable<string> topics, IRebalanceListener? listener = null) =>
        Untyped.Subscribe(topics, listener);

    /// <inheritdoc/>
    public async ValueTask<ConsumedRecord<TKey, TValue>> ConsumeAsync(CancellationToken cancellationToken = default)
    {
        _last = Outcome.Nothing;
        cancellationToken.ThrowIfCancellationRequested();
        while (_next == _records.Count || !Untyped.TryReadOn(_fetched!))
        {
            GiveBack();
            Take(await Untyped.ReadAsync(cancellationToken).ConfigureAwait(false));
        }

        try
        {
            var record = await _deserializer.ReadAsync(_records[_next], cancellationToken).ConfigureAwait(false);
            MoveTo(_next + 1);
            _last = Outcome.Record;
            ClientTelemetry.CountConsumed(record.Topic, record.Partition, Untyped.Options);
            return record;
        }
        catch (DeserializationException)
        {
            _last = Outcome.Unreadable;
            throw;
        }
    }

    /// <inheritdoc/>
    public void PutBack()
    {
        TakeOutcome(Outcome.Record, "there is no record to put back");
        MoveTo(_next - 1);
    }

    /// <inheritdoc/>
    public void Skip()
    {
        TakeOutcome(Outcome.Unreadable, "there is no unreadable record to skip");
        MoveTo(_next + 1);
    }

    /// <inheritdoc/>
    public Task CommitAsync(CancellationToken cancellationToken = default) => Untyped.CommitAsync(cancellationToken);

    /// <inheritdoc/>
    public Task CloseAsync(CancellationToken cancellationToken = default)
    {
        GiveBack();
        return Untyped.CloseAsync(cancellationToken);
    }

    /// <summary>Leaves the group and closes the connections. The last record does not count as processed.</summary>
    public ValueTask DisposeAsync()
    {
        GiveBack();
        return Untyped.DisposeAsync();
    }

    private void Take(FetchedRecords fetched)
    {
        // Damaged records are not taken either.
        fetched.TakeUntil(fetched.WantedOffset);
        (_fetched, _endOffset) = (fetched, fetched.NextOffset);
        try
        {
            fetched.CopyTo(_records, _blocks);
        }
        catch (Exception) when (_records.Count > 0)
        {
            // The records before the damage are good. The next fetch begins behind them, and fails.
            _endOffset = _records[^1].Offset + 1;
        }

        MoveTo(0);
    }

    /// <summary>Takes all before a record, and with the last one also the markers behind it.</summary>
    private void MoveTo(int next)
    {
        _next = next;
        _fetched!.TakeUntil(next < _records.Count ? _records[next].Offset : _endOffset);
    }

    private void GiveBack()
    {
        _fetched?.Dispose();
        _records.Clear();
        (_fetched, _next, _last) = (null, 0, Outcome.Nothing);
    }

    private void TakeOutcome(Outcome needed, string otherwise) =>
        _last = _last == needed ? Outcome.Nothing : throw new InvalidOperationException(otherwise);
}
