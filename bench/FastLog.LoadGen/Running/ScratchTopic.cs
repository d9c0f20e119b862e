using FastLog.Client;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Scenarios;
using FastLog.Protocol;

namespace FastLog.LoadGen.Running;

/// <summary>A topic as a scenario wants it, with a name that no other run has.</summary>
internal sealed class ScratchTopic(LoadOrder order, Workbench bench) : IAsyncDisposable
{
    public string Name { get; } = $"{order.Scenario.Name}-{Guid.NewGuid().ToString()[..8]}";

    public static async Task<ScratchTopic> CreateAsync(LoadOrder order, Workbench bench)
    {
        var scratch = new ScratchTopic(order, bench);
        await scratch.CreateAsync();
        return scratch;
    }

    /// <summary>Deletes it, and waits until its files are gone. After Ctrl-C only a peer would keep them.</summary>
    public async ValueTask DisposeAsync()
    {
        var isInterrupted = bench.Cancellation.IsCancellationRequested;
        if (isInterrupted && !order.Target.IsPeer)
        {
            return;
        }

        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(isInterrupted ? 5 : 60));
        await using var admin = order.Target.NewAdmin();
        try
        {
            await admin.PurgeTopicAsync(Name, limit.Token);
            await bench.Deleted.WaitAsync(order.Target, Name, bench.Cancellation);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            bench.Progress.Say($"{order.Target.Name}: topic {Name} stays: {e.Message}");
        }
    }

    private async Task CreateAsync()
    {
        var (load, replicasCount) = (order.Load, order.Scenario.Cluster.NodesCount);
        Dictionary<string, string> replication = replicasCount == 1 ? [] : new() { ["min.insync.replicas"] = "2" };
        Dictionary<string, string> configs = new(replication) { ["file.delete.delay.ms"] = "0" };
        if (order.FlushMessages is { } flushMessages)
        {
            configs["flush.messages"] = $"{flushMessages}";
        }

        if (order.Scenario.Disturbance == Disturbance.Retention)
        {
            // Three segments of a paced load fill before the clock starts. Kafka takes none below 1 MiB.
            var bytes = load.Offered * 1e6 * bench.Plan.Pace.Behind.TotalSeconds / load.PartitionsCount / 3 ?? 2 << 20;
            configs["segment.bytes"] = configs["retention.bytes"] = $"{(int)Math.Clamp(bytes, 1 << 20, 1 << 30)}";
        }

        await using var admin = order.Target.NewAdmin();
        var topic = load.Type == LoadType.Paced
            ? new NewTopic(Name) { Replicas = [.. await SpreadEvenlyAsync(admin, replicasCount)] }
            : new NewTopic(Name, load.PartitionsCount, (short)replicasCount);
        try
        {
            await admin.CreateTopicAsync(topic with { Configs = configs }, cancellationToken: bench.Cancellation);
        }
        catch (KafkaException e) when (
            e.ErrorCode == ErrorCode.InvalidConfig && order.Target is { IsPeer: true, IsToldToSync: false })
        {
            bench.Progress.Note($"{order.Target.Name} refuses the topics' settings, and runs with its own.");
            await admin.CreateTopicAsync(topic with { Configs = replication }, cancellationToken: bench.Cancellation);
        }
    }

    private async Task<IEnumerable<int[]>> SpreadEvenlyAsync(AdminClient admin, int count)
    {
        // A node may hear of the others a moment after they are ready.
        for (var triesLeft = 50; triesLeft > 0; triesLeft--)
        {
            var brokers = (await admin.DescribeClusterAsync(bench.Cancellation)).Brokers;
            int[] nodes = [.. brokers.Select(broker => broker.NodeId).Order().Take(count)];
            if (nodes.Length == count)
            {
                return Enumerable.Range(0, order.Load.PartitionsCount)
                    .Select(partition => nodes.Select((_, i) => nodes[(partition + i) % count]).ToArray());
            }

            await Task.Delay(200, bench.Cancellation);
        }

        throw new BenchException($"{order.Target.Name} has fewer than {count} brokers");
    }
}
