using System.Diagnostics;
using FastLog.Client;
using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>One client of each <see cref="BystanderKind"/>, with connections and a partition of its own.</summary>
internal sealed class Bystanders(LoadOrder order, Workbench bench) : IAsyncDisposable
{
    private readonly BystanderKind _fiveBatches = BystanderKind.FiveBatches(bench.Plan.Pace.CapMegabytesPerSecond);
    private readonly Stack<IAsyncDisposable> _owned = [];
    private readonly Stopwatch _clock = new();
    private WaitingClient[] _waiting = [];
    private PacedLoad _stream = null!;
    private double _megabytesBefore;

    public async Task PrepareAsync()
    {
        var address = order.Target.Address;
        _stream = await PacedLoad.PrepareSingleAsync(address, await CreateTopicAsync(1), bench.Cancellation);
        var topic = await CreateTopicAsync(2);
        var options = new ProducerOptions { BootstrapServers = address, LingerMs = 0 };
        var (plain, transactional) =
            (Own(new Producer(options)), Own(new Producer(options with { TransactionalId = topic })));
        var consumer = Own(new Consumer(
            new ConsumerOptions { BootstrapServers = address, GroupId = topic, EnableAutoCommit = false }));
        var record = new ProducerRecord { Value = new byte[200], Partition = 0 };
        var offsets = new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new(topic, 0)] = new(0) };
        await transactional.InitTransactionsAsync(bench.Cancellation);
        _waiting =
        [
            new(BystanderKind.Waiting, cancellation => plain.ProduceAsync(topic, record, cancellation)),
            new(BystanderKind.Transactions, async cancellation =>
            {
                await transactional.BeginTransactionAsync(cancellation);
                await transactional.ProduceAsync(topic, record with { Partition = 1 }, cancellation);
                await transactional.CommitTransactionAsync(cancellation);
            }),
            new(BystanderKind.OffsetCommits, cancellation =>
            {
                offsets[new(topic, 0)] = new(offsets[new(topic, 0)].Offset + 1);
                return consumer.CommitAsync(offsets, cancellation);
            }),
        ];
        await Task.WhenAll(_waiting.Select(client => client.PrepareAsync(bench.Cancellation)));
    }

    public Task[] Start(CancellationToken ending) =>
    [
        _stream.ProduceAsync(_fiveBatches.Offered, ending),
        .. _waiting.Select(client => client.RunAsync(ending, bench.Cancellation)),
    ];

    public void BeginMeasuring()
    {
        _clock.Start();
        _megabytesBefore = _stream.AcknowledgedMegabytes;
        _stream.BeginMeasuring();
        Array.ForEach(_waiting, client => client.BeginMeasuring());
    }

    /// <summary>Adds what each has got since <see cref="BeginMeasuring"/>.</summary>
    public void AddRates(Sample sample)
    {
        var seconds = _clock.Elapsed.TotalSeconds;
        sample[_fiveBatches.Rate] = (_stream.AcknowledgedMegabytes - _megabytesBefore) / seconds;
        Array.ForEach(_waiting, client => sample[client.Kind.Rate] = client.StepsCount / seconds);
    }

    /// <summary>To be called once all have ended.</summary>
    public void AddLatencies(Sample sample)
    {
        sample[_fiveBatches.P99] = LatencySummary.Of(_stream.Latency)?.P99Ms;
        Array.ForEach(_waiting, client => sample[client.Kind.P99] = LatencySummary.Of(client.Latency)?.P99Ms);
    }

    public async ValueTask DisposeAsync()
    {
        while (_owned.TryPop(out var owned))
        {
            await owned.DisposeAsync();
        }
    }

    private async Task<string> CreateTopicAsync(int partitionsCount)
    {
        var load = order.Load with { PartitionsCount = partitionsCount };
        var calm = order.Scenario with { Name = "bystanders", Disturbance = Disturbance.None, Load = load };
        return Own(await ScratchTopic.CreateAsync(order with { Scenario = calm }, bench)).Name;
    }

    private T Own<T>(T owned)
        where T : IAsyncDisposable
    {
        _owned.Push(owned);
        return owned;
    }
}
