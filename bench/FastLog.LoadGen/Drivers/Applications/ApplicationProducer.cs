using Confluent.Kafka;
using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Pacing;
using FastLog.Load.Payloads;
using FastLog.LoadGen.Running;

namespace FastLog.LoadGen.Drivers.Applications;

/// <summary>Sends keyed JSON. The first bytes of each value are the time from which its latency counts.</summary>
internal sealed class ApplicationProducer : IPacedLane, IDisposable
{
    private static readonly TimeSpan TransactionTimeMax = TimeSpan.FromMinutes(1);

    private readonly LoadOrder _order;
    private readonly CancellationToken _end;
    private readonly RecordPayloads _values;
    private readonly IProducer<long, byte[]> _producer;
    private readonly Action<DeliveryReport<long, byte[]>> _onDelivered;
    private volatile Error? _failure;
    private bool _hasTransactionalId;

    public ApplicationProducer(LoadOrder order, Action<Error> onError, CancellationToken end)
    {
        (_order, _end, _onDelivered) = (order, end, OnDelivered);
        var sizes = RecordSizes.Fixed(order.Load.RecordSizeBytes);
        _values = new(RecordPayloads.StretchFor(PayloadKind.Json, sizes, isPacked: false, seed: 1), sizes, seed: 1);
        try
        {
            _producer = new ProducerBuilder<long, byte[]>(ApplicationSettings.OfProducer(order))
                .SetErrorHandler((_, error) => onError(error))
                .SetLogHandler((_, _) => { })
                .Build();
        }
        catch (Exception e) when (e is ArgumentException or InvalidOperationException)
        {
            throw new BenchException($"Confluent.Kafka refuses its settings: {e.Message}", e);
        }
    }

    /// <summary>Of the last run. A transaction has one latency, from its begin to its commit.</summary>
    public MeasuredFlow Stored { get; } = new(clientsCount: 1);

    /// <summary>Sends as the load says, and waits until all is acknowledged.</summary>
    /// <exception cref="KafkaException">A record was not stored.</exception>
    public async Task RunAsync(LoadQuota quota)
    {
        Stored.BeginAnew();
        await (_order.Load switch
        {
            { TransactionRecordsCount: { } count } => RepeatAsync(quota, count, () => Commit(count)),
            { IsWaiting: true } => RepeatAsync(quota, 1, SendAndWait),
            { Rate: { } rate } => new OpenLoop([this], rate).RunAsync(quota, _end),
            _ => RepeatAsync(quota, 1, SendWhenThereIsRoom),
        });
        _producer.Flush(_end);
        ThrowIfFailed();
    }

    public bool TryAppend(long intendedNs, long timestampMs)
    {
        ThrowIfFailed();
        try
        {
            _producer.Produce(_order.Topic, NextRecord(intendedNs), _onDelivered);
            return true;
        }
        catch (KafkaException e) when (e.Error.Code == ErrorCode.Local_QueueFull)
        {
            return false;
        }
    }

    public void Dispose() => _producer.Dispose();

    // The client's calls block, so they get a thread of their own.
    private Task RepeatAsync(LoadQuota quota, int stepRecordsCount, Action step) => Task.Factory.StartNew(
        () =>
        {
            var sentCount = 0L;
            do
            {
                _end.ThrowIfCancellationRequested();
                step();
                sentCount += stepRecordsCount;
            }
            while (sentCount < quota.RecordsCount && MonotonicClock.NowNs < quota.UntilNs);
        },
        _end,
        TaskCreationOptions.LongRunning,
        TaskScheduler.Default);

    private void SendWhenThereIsRoom()
    {
        while (!TryAppend(MonotonicClock.NowNs, timestampMs: 0))
        {
            // The full queue holds 100,000 records, so the brokers do not run dry meanwhile.
            Thread.Sleep(10);
            _end.ThrowIfCancellationRequested();
        }
    }

    private void SendAndWait()
    {
        var startNs = MonotonicClock.NowNs;
        _producer.ProduceAsync(_order.Topic, NextRecord(startNs), _end).GetAwaiter().GetResult();
        Stored.OnAnswered(startNs);
    }

    private void Commit(int recordsCount)
    {
        if (!_hasTransactionalId)
        {
            _producer.InitTransactions(TransactionTimeMax);
            _hasTransactionalId = true;
        }

        var startNs = MonotonicClock.NowNs;
        _producer.BeginTransaction();
        for (var left = recordsCount; left > 0; left--)
        {
            // The commit fails if one of them was not stored.
            _producer.Produce(_order.Topic, NextRecord(startNs));
        }

        _producer.CommitTransaction(TransactionTimeMax);
        Stored.Latency.Record(MonotonicClock.NowNs - startNs);
        Stored.Add(recordsCount);
    }

    private Message<long, byte[]> NextRecord(long sinceNs)
    {
        var value = _values.Next().ToArray();
        BitConverter.TryWriteBytes(value, sinceNs);
        return new() { Key = Random.Shared.NextInt64(), Value = value };
    }

    private void OnDelivered(DeliveryReport<long, byte[]> report)
    {
        if (report.Error.IsError)
        {
            _failure = report.Error;
        }
        else
        {
            Stored.OnAnswered(BitConverter.ToInt64(report.Message.Value));
        }
    }

    private void ThrowIfFailed()
    {
        if (_failure is { } error)
        {
            throw new KafkaException(error);
        }
    }
}
