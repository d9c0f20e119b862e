using System.Globalization;
using FastLog.Client;
using FastLog.Interop.Cluster;
using FastLog.Interop.Wire;

namespace FastLog.Interop.Chaos;

/// <summary>A topic whose configuration is drawn, with our client as its writer.</summary>
internal sealed class DrawnTopic(ServerCluster cluster, string name, TopicPlan plan, bool isPlanned) : IAsyncDisposable
{
    // With one replica, each node has one of them.
    private const int Partitions = 3;

    private static readonly string[] Checkpoints =
        ["recovery-point-offset-checkpoint", "replication-offset-checkpoint"];

    private readonly ClusterLoad _load = new(cluster, name, Partitions);
    private IReadOnlyList<int>[] _replicas = [];

    public string Name => name;

    public Promise Promise { get; } = new(plan) { IsPlanned = isPlanned };

    /// <summary>Makes the topic, and writes to it so many times slower than usual.</summary>
    public async Task StartAsync(int slowdown)
    {
        await cluster.Admin.CreateTopicAsync(plan.NewTopic(name, Partitions));
        await cluster.UntilKnownAsync(name);
        await cluster.UntilInSyncAsync(name);
        _replicas = [.. (await cluster.Admin.DescribeTopicAsync(name)).Partitions.Select(one => one.Replicas)];
        _load.Add(new OwnWriter(_load.History, cluster.BootstrapServers, name, Partitions, slowdown, plan.Acks));
        await UntilWrittenAsync();
    }

    /// <summary>A node is about to start on a damaged disk.</summary>
    /// <param name="node">The node.</param>
    /// <param name="folder">The only folder that was hit; null when any may be.</param>
    public void OnDamaged(ClusterNode node, string? folder)
    {
        foreach (var partition in Enumerable.Range(0, Partitions).Where(partition =>
            _replicas[partition].Contains(node.Id) && (folder is null || folder == $"{name}-{partition}")))
        {
            Promise.OnDamaged(partition, ReadVouchedEnd(node, partition));
        }
    }

    /// <summary>Holds what is served against the promise, and deletes the topic. Health must be ok.</summary>
    public async Task JudgeAsync(Action<string> tell)
    {
        await UntilWrittenAsync();
        await _load.StopWritersAsync();
        var history = _load.History;
        for (var partition = 0; partition < Partitions; partition++)
        {
            await ReadAsync(partition);
        }

        var excused = Promise.FindExcused(history.Events);
        var findings = HistoryJudge.Judge(history.Events.Where(told => !excused.Contains(told)));
        var verdict = new Verdict(
            history.Count(HistoryKind.Acknowledged),
            history.Count(HistoryKind.Stored),
            findings,
            findings.Count == 0 ? "" : _load.Keep());
        tell($"  {this}: {verdict}{(excused.Count > 0 ? $"; {excused.Count} gone that were not promised" : "")}");
        verdict.AssertNothingWrong();
        await cluster.Admin.DeleteTopicAsync(name);
    }

    /// <summary>With acks=1, waits until each partition has committed a new record. The judge needs one between two
    /// faults, or it takes the losses of two leaders for one that lasted too long.</summary>
    public async Task SeparateLossesAsync()
    {
        if (plan is not { Acks: Acks.Leader, ReplicasCount: > 1 })
        {
            return;
        }

        await UntilWrittenAsync();
        for (var partition = 0; partition < Partitions; partition++)
        {
            var offset = LastAcknowledgedOffset(partition);
            await cluster.UntilAsync($"{name}-{partition} serves {offset}", () => ServesAsync(partition, offset));
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _load.DisposeAsync();

    /// <inheritdoc/>
    public override string ToString() => $"{name} ({plan})";

    private Task<TimeSpan> UntilWrittenAsync() => _load.BeginOutage().Over.WaitAsync(ServerCluster.WaitTimeMax);

    private long LastAcknowledgedOffset(int partition) => _load.History.Events
        .Where(told => told.Kind == HistoryKind.Acknowledged && told.Partition == partition)
        .MaxBy(told => told.Number).Offset;

    private async Task<bool> ServesAsync(int partition, long offset)
    {
        try
        {
            await using var client = await (await cluster.ServingLeaderAsync(name, partition)).OpenAsync();
            return await client.EndOffsetAsync(name, partition) > offset;
        }
        catch (Exception e) when (e is NotLeaderException or IOException)
        {
            return false;
        }
    }

    private async Task ReadAsync(int partition)
    {
        // With acks=1, consumers get the last records a moment after they were acknowledged.
        var lastOffset = LastAcknowledgedOffset(partition);
        await _load.TellServedAsync(partition, async client =>
        {
            await cluster.UntilAsync(
                $"{name}-{partition} serves offset {lastOffset}",
                async () => await client.EndOffsetAsync(name, partition) > lastOffset);
            return await client.ReadCompactedAsync(name, partition);
        });
    }

    // The controller notices a directory without its id. A checkpoint's line is topic, partition and offset.
    private long ReadVouchedEnd(ClusterNode node, int partition) =>
        !File.Exists(Path.Combine(node.DataPath, "meta.properties"))
            ? long.MaxValue
            : node.LogDirectories.SelectMany(path => Checkpoints.Select(file => Path.Combine(path, file)))
                .Where(File.Exists)
                .SelectMany(File.ReadLines)
                .Where(line => line.StartsWith($"{name} {partition} ", StringComparison.Ordinal))
                .Select(line => long.Parse(line.Split(' ')[2], CultureInfo.InvariantCulture))
                .DefaultIfEmpty()
                .Max();
}
