using System.Diagnostics;
using FastLog.Interop.Cluster;
using FastLog.Interop.Failover;

namespace FastLog.Interop.HungDisks;

/// <summary>All clients of a <see cref="DiskStand"/>, running.</summary>
internal sealed class Traffic : IAsyncDisposable
{
    private readonly ServerCluster _cluster;
    private readonly CancellationTokenSource _stop = new();
    private readonly IWorkload[] _workloads;
    private readonly Task[] _running;

    public Traffic(ServerCluster cluster)
    {
        _cluster = cluster;
        _workloads =
        [
            new RecordWorkload(cluster, DiskStand.Synced),
            new RecordWorkload(cluster, DiskStand.Unsynced),

            // Names that end in consecutive digits have consecutive hashes, so every coordinator gets one.
            .. Enumerable.Range(0, DiskStand.Partitions)
                .Select(number => new GroupWorkload(cluster, $"group-{number}", DiskStand.Empty)),
            new TransactionWorkload(cluster, DiskStand.Transacted),
            new TopicWorkload(cluster, writes: false),
            new TopicWorkload(cluster, writes: true),
        ];
        Lanes = [.. _workloads.SelectMany(workload => workload.CreateLanes())];
        BeginWatch();
        _running = [.. Lanes.Select(lane => Task.Run(() => lane.RunAsync(_stop.Token)))];
    }

    public IReadOnlyList<Lane> Lanes { get; }

    /// <summary>The lane of each activity that has paused for longest.</summary>
    public IReadOnlyList<Lane> Slowest() =>
        [.. Lanes.GroupBy(lane => lane.Activity).Select(lanes => lanes.MaxBy(lane => lane.LongestPause().Time)!)];

    /// <summary>Forgets the pauses so far.</summary>
    public void BeginWatch()
    {
        foreach (var lane in Lanes)
        {
            lane.BeginWatch();
        }
    }

    /// <summary>Waits until every lane has begun and finished a step; false when that takes too long.</summary>
    public Task<bool> GoesOnAsync(TimeSpan timeMax)
    {
        var since = Stopwatch.GetTimestamp();
        return Stand.ComesAsync(
            async () =>
            {
                _cluster.AssertNoWrongThread();
                await Task.WhenAll(_running.Where(lane => lane.IsFaulted));
                return Lanes.All(lane => lane.HasGoneOn(since));
            },
            timeMax);
    }

    /// <summary>The same, and fails when a lane never goes on.</summary>
    public async Task UntilGoneOnAsync() => Assert.True(
        await GoesOnAsync(ServerCluster.WaitTimeMax), $"Not all clients go on:\n{string.Join('\n', Slowest())}");

    /// <summary>Stops the clients, and fails if something that was acknowledged to them is lost.</summary>
    public async Task CheckAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running);
        await Task.WhenAll(_workloads.Select(workload => workload.CheckAsync()));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_workloads.Select(workload => workload.DisposeAsync().AsTask()));
        _stop.Dispose();
    }
}
