using FastLog.Cluster.Failover;
using FastLog.Platform;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster.Health;

/// <summary>
/// Looks at a node's queues every second, on a thread of its own, because the pool may be what is stuck. It also gives
/// each device a little work, so that an idle one shows an age when it hangs. It compares nothing with other nodes,
/// and what it finds only warns.
/// </summary>
internal sealed class ProgressWatch : IAsyncDisposable
{
    private static readonly TimeSpan LookPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SyncPeriod = TimeSpan.FromSeconds(10);

    private readonly TimeProvider _time;
    private readonly WatchedDirectory[] _devices;
    private readonly UncommittedWrites _writes;
    private readonly SaturationWatch[] _saturations;
    private readonly StallList _list;
    private readonly IWorker _worker;
    private ITimer[] _timers = [];
    private volatile IReadOnlyList<Stall> _stalls = [];
    private volatile IReadOnlyList<HealthCheck> _saturatedDisks = [];

    public ProgressWatch(NodeParts parts, IFileSystem files, ILogger logger, TimeProvider time)
    {
        var directories = parts.Directories;
        _time = time;
        _devices =
        [
            .. directories.All.SelectMany(
                one => WatchedDirectory.AllOf(one, one == directories.Metadata, files, ConfiguredRate)),
        ];
        _writes = new UncommittedWrites(parts.Replicas);
        _saturations = [.. directories.All.Select(one => new SaturationWatch(parts.NodeId, one, ConfiguredRate))];
        _list = new StallList(parts.NodeId, logger);
        _worker = NodeEnvironment.Current.CreateWorker("progress", Turn);
        Surveys = [.. directories.All.Select(one => new DirectorySurvey(one))];
        Queues = new NodeQueues(parts);
        Queues.Watch(() => [_writes.Progress]);

        long ConfiguredRate() => parts.Config.In(parts.Metadata.Current).DiskBytesPerSecond;
    }

    public NodeQueues Queues { get; }

    public IReadOnlyList<IWatchedDisk> Devices => _devices;

    public IReadOnlyList<DirectorySurvey> Surveys { get; }

    /// <summary>The queues whose work was overdue at the last two looks.</summary>
    public IReadOnlyList<Stall> Stalls => _stalls;

    /// <summary>A warning for each disk whose commits keep queueing.</summary>
    public IReadOnlyList<HealthCheck> SaturatedDisks => _saturatedDisks;

    /// <summary>Starts at once. The task ends when all disks that do not hang have given their first figures.</summary>
    public async Task StartAsync()
    {
        Array.ForEach(_devices, device => device.Start());
        _worker.Wake();
        _timers =
        [
            _time.CreateTimer(_ => _ = RefreshAsync(), null, LookPeriod, LookPeriod),
            _time.CreateTimer(_ => Array.ForEach(_devices, device => device.Sync()), null, SyncPeriod, SyncPeriod),
        ];
        await RefreshAsync()
            .WaitAsync(DiskExecutor.HangingTime, NodeEnvironment.Current.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        Array.ForEach(_timers, timer => timer.Dispose());
        await NodeEnvironment.Current.Run(() =>
        {
            // The looks end last, so the log names a disk that holds up the stop.
            Array.ForEach(_devices, device => device.Dispose());
            _worker.Close();
        }).ConfigureAwait(false);
    }

    private Task RefreshAsync() => Task.WhenAll(Surveys.Select(survey => survey.RefreshAsync()));

    private int Turn()
    {
        _writes.Look();
        _stalls = _list.Look(Queues.All.Select(queue => (queue, queue.Oldest)), _time.GetUtcNow());
        _saturatedDisks = [.. _saturations.Select(watch => watch.Look()).OfType<HealthCheck>()];
        return (int)LookPeriod.TotalMilliseconds;
    }
}
