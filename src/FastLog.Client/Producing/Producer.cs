using System.Collections.Concurrent;
using FastLog.Client.Telemetry;
using FastLog.Client.Transactions;
using FastLog.Records;

namespace FastLog.Client;

/// <summary>
/// Stores records: batches them by partition, packs, sends several requests at once, retries what may be retried, and by
/// default stores each record exactly once and in order.
/// </summary>
/// <remarks>
/// Thread-safe. <see cref="ProduceAsync"/> is for single records; for many, <see cref="OpenTopicAsync"/> gives a
/// <see cref="TopicProducer"/> that allocates nothing. Dispose it to send what is left.
/// </remarks>
public sealed partial class Producer : IAsyncDisposable
{
    private const int SpareBatchesMax = 4096;

    private readonly ClusterClient _cluster;
    private readonly ProducerResources _resources;
    private readonly DeliveryEngine _engine;
    private readonly DeliveryTable _awaited;
    private readonly BatchPool _batches;
    private readonly ConcurrentDictionary<string, ProducerTopic> _topics = new(StringComparer.Ordinal);
    private readonly ProduceLines _lines = new();
    private int _isClosed;

    /// <summary>A producer that connects when it is first used.</summary>
    /// <exception cref="ArgumentException">An option is out of its range.</exception>
    /// <exception cref="FormatException">The bootstrap servers are not HOST:PORT.</exception>
    public Producer(ProducerOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        options.Validate();
        Options = options;
        _cluster = new ClusterClient(options);
        _awaited = new DeliveryTable(options.TransactionalId is not null);
        _batches = new BatchPool(SpareBatchesMax);
        _resources = new ProducerResources(
            options,
            new BufferMemory(options.BufferMemoryBytes),
            _batches,
            new ProducerIdSource(_cluster, options, refusal => _engine!.OnProducerIdAnswer(refusal)),
            options.TransactionalId is null
                ? null
                : new ProducerTransactions(_cluster, options, () => _engine!.PokeAll()));
        _engine = new DeliveryEngine(_cluster, _resources);
    }

    /// <summary>The settings.</summary>
    public ProducerOptions Options { get; }

    /// <summary>Bytes of records that wait or are on their way.</summary>
    public long BufferedBytes => _resources.Memory.UsedBytes;

    /// <summary>
    /// What is refused and sent again for longest, with the broker's last answer; null when all goes well. Records that are
    /// given up in the end name that answer too.
    /// </summary>
    public ProducerRetry? LongestRetry => _engine.LongestRetry();

    /// <summary>Finds a topic, lets the broker create it if it does so, and opens the way to it.</summary>
    /// <param name="topic">Its name.</param>
    /// <param name="handler">Hears what becomes of the records.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker can be reached, or there is no such topic.</exception>
    public async Task<TopicProducer> OpenTopicAsync(
        string topic, IDeliveryHandler handler, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topic);
        ArgumentNullException.ThrowIfNull(handler);
        ThrowIfClosed();
        if (!_topics.TryGetValue(topic, out ProducerTopic? known))
        {
            TopicMetadata metadata = await _cluster.TopicAsync(
                topic, Options.AllowAutoCreateTopics ?? true, Options.MaxBlockMs, cancellationToken)
                .ConfigureAwait(false);
            lock (_topics)
            {
                // Not by GetOrAdd: its factory could run twice, and the partitions of the loser stay with the engine.
                if (!_topics.TryGetValue(topic, out known))
                {
                    known = new ProducerTopic(metadata, _cluster, _engine, _resources);
                    _topics[topic] = known;
                }
            }
        }

        return new TopicProducer(this, known, handler);
    }

    /// <summary>
    /// Stores one record; ends when it is acknowledged. Records for one partition keep the order of the calls, awaited
    /// or not.
    /// </summary>
    /// <remarks>In a transaction it need not be awaited: <see cref="CommitTransactionAsync"/> waits for all records, and
    /// fails when one was not stored.</remarks>
    /// <exception cref="KafkaException">It was not stored, or it is not known whether it was.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled. The record may still be stored, unless
    /// that happened before the call.</exception>
    /// <exception cref="InvalidOperationException">The producer has a transactional id, and no transaction is open.
    /// </exception>
    public Task<DeliveryResult> ProduceAsync(
        string topic, ProducerRecord record, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(record);
        return ProduceWhenReadyAsync(topic, new ValueTask<ProducerRecord>(record), cancellationToken);
    }

    /// <summary>Waits until half of the buffer memory is free, at the longest delivery.timeout.ms.</summary>
    public ValueTask WaitForSpaceAsync(CancellationToken cancellationToken = default)
    {
        ValueTask space = _resources.Memory.WaitAsync(cancellationToken);
        _engine.PokeAll();
        return space;
    }

    /// <summary>Sends everything that was produced before, and ends when all of it was acknowledged or given up.</summary>
    /// <remarks>While no broker answers, that takes delivery.timeout.ms for each buffer full of records that wait.
    /// </remarks>
    public async Task FlushAsync(CancellationToken cancellationToken = default)
    {
        // What is appended goes out at once, also while other calls wait for a topic that cannot be found.
        _resources.BeginFlush();
        try
        {
            _engine.PokeAll();
            await _lines.PassedAsync(cancellationToken).ConfigureAwait(false);
            await FlushAppendedAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _resources.EndFlush();
        }
    }

    /// <summary>Flushes and closes. What is not acknowledged within delivery.timeout.ms is reported as failed; a
    /// transaction that is open is aborted.</summary>
    public async ValueTask DisposeAsync()
    {
        bool hasTimeLeft = await TryFlushWaitingAsync().ConfigureAwait(false);
        if (Interlocked.Exchange(ref _isClosed, 1) != 0)
        {
            return;
        }

        await AbortOpenTransactionAsync().ConfigureAwait(false);
        if (hasTimeLeft)
        {
            await FlushAppendedAsync(CancellationToken.None).ConfigureAwait(false);
        }

        await AbortAsync().ConfigureAwait(false);
    }

    /// <summary>Closes at once; what is not acknowledged yet is reported as failed, and may be stored or not.</summary>
    public async ValueTask AbortAsync()
    {
        Volatile.Write(ref _isClosed, 1);
        await _engine.DisposeAsync().ConfigureAwait(false);
        Transactions?.Dispose();
        _batches.Dispose();
    }

    /// <summary>Stores a record whose serializers may still be at work. It has its place in the order from now on, and
    /// flushes and commits wait for it.</summary>
    /// <param name="topic">Its topic.</param>
    /// <param name="record">May be asked for its result more than once.</param>
    /// <param name="cancellationToken">Gives up.</param>
    internal Task<DeliveryResult> ProduceWhenReadyAsync(
        string topic, ValueTask<ProducerRecord> record, CancellationToken cancellationToken)
    {
        if (Transactions is not { } transactions)
        {
            return ProduceAdmittedAsync(topic, record, null, cancellationToken);
        }

        // Throws at once, so that also those hear of it who do not await the task.
        transactions.BeginAppend();
        return ProduceInTransactionAsync(transactions, topic, record, cancellationToken);
    }

    internal void ThrowIfClosed() => ObjectDisposedException.ThrowIf(Volatile.Read(ref _isClosed) != 0, this);

    internal long NowMs() => Options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds();

    internal void OnAppended(PartitionQueue partition, AppendOutcome outcome)
    {
        if (outcome != AppendOutcome.Appended)
        {
            _engine.OnAppended(partition, outcome);
        }

        _engine.GiveUpIfClosed();
    }

    /// <summary>Somebody will wait for memory: batches that linger go out now.</summary>
    internal void OnRefused() => _engine.PokeAll();

    private async Task FlushAppendedAsync(CancellationToken cancellationToken)
    {
        _resources.BeginFlush();
        try
        {
            FlushWait flush = new();
            foreach ((_, ProducerTopic topic) in _topics)
            {
                foreach (PartitionQueue partition in topic.Partitions())
                {
                    partition.AddTo(flush);
                }
            }

            flush.AllAdded();
            _engine.PokeAll();
            await flush.Ended.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            _resources.EndFlush();
        }
    }

    /// <summary>Sends the records of the calls that wait, which a closed producer would refuse; false when
    /// delivery.timeout.ms has passed. Those of a transaction would only be aborted.</summary>
    private async Task<bool> TryFlushWaitingAsync()
    {
        if (_lines.IsEmpty || Transactions is not null || Volatile.Read(ref _isClosed) != 0)
        {
            return true;
        }

        using CancellationTokenSource limit = new(TimeSpan.FromMilliseconds(Options.DeliveryTimeoutMs), Options.TimeProvider);
        await FlushAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !limit.IsCancellationRequested;
    }

    private async Task<DeliveryResult> ProduceAdmittedAsync(
        string topic, ValueTask<ProducerRecord> record, Action? onAppended, CancellationToken cancellationToken)
    {
        using MessagingOperation? send = ClientTelemetry.StartSend(topic, Options);
        Task<DeliveryResult> delivery = _awaited.Add(out long token);
        bool isAppended = false;
        try
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (!record.IsCompletedSuccessfully
                || !_topics.TryGetValue(topic, out ProducerTopic? known)
                || _lines.HasLine(topic)
                || !TryAppend(new TopicProducer(this, known, _awaited), record.Result, HeadersOf(record.Result, send), token))
            {
                await AppendInLineAsync(topic, record, send, token, cancellationToken).ConfigureAwait(false);
            }

            isAppended = true;
            onAppended?.Invoke();
            DeliveryResult result = await delivery.WaitAsync(cancellationToken).ConfigureAwait(false);
            send?.Describe(result.Partition, result.Offset);
            return result;
        }
        catch (Exception e)
        {
            if (!isAppended)
            {
                _awaited.Remove(token);
            }

            send?.Fail(e);
            throw;
        }
    }

    private static RecordHeader[] HeadersOf(ProducerRecord record, MessagingOperation? send) =>
        TraceHeaders.With(record.Headers, ClientTelemetry.CreatorOf(send));

    private async Task AppendInLineAsync(
        string topic,
        ValueTask<ProducerRecord> pending,
        MessagingOperation? send,
        long token,
        CancellationToken cancellationToken)
    {
        using var place = _lines.Join(topic);
        ProducerRecord record = await pending.AsTask().WaitAsync(cancellationToken).ConfigureAwait(false);
        RecordHeader[] headers = HeadersOf(record, send);

        // Before the turn, so that calls for a topic that cannot be found give up together, not one after another.
        var producer = await OpenTopicAsync(topic, _awaited, cancellationToken).ConfigureAwait(false);
        await place.Turn.WaitAsync(cancellationToken).ConfigureAwait(false);
        while (!TryAppend(producer, record, headers, token))
        {
            await WaitForSpaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private static bool TryAppend(TopicProducer producer, ProducerRecord record, RecordHeader[] headers, long token) =>
        producer.TryAppendAdmitted(
            record.Partition,
            record.TimestampMs,
            record.Key.GetValueOrDefault().Span,
            record.Key is null,
            record.Value.GetValueOrDefault().Span,
            record.Value is null,
            headers,
            token);
}
