using FastLog.Cluster.Node;
using FastLog.Configs;
using FastLog.Platform;
using FastLog.Platform.Kernel;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>
/// What a node does every so often: checkpoints, overdue flushes, producers to forget, logs to try again. Each job runs
/// for each directory by itself, on the threads of its disk. A tick that finds the last run unfinished is left out.
/// </summary>
public sealed class NodeMaintenance(
    IReadOnlyList<LogDirectory> directories, ReplicaRegistry replicas, ILogger<NodeMaintenance> logger)
    : IAsyncDisposable
{
    // Kafka's log.flush.scheduler has a period of this order too.
    private const long ShortPeriodMs = 1000;

    // A start after a crash reads what was written in this time, on top of what SnapshotRule leaves to it.
    private const long BusyLogsPeriodMs = 5 * 1000;

    // A file is closed at the second look that finds it unused. Opening it again costs microseconds.
    private const long IdleFilesPeriodMs = 60 * 1000;

    // Each takes a few small reads: ten thousand segments are seen within a minute, and no client notices.
    private const int SegmentEndsPerLookMax = 200;

    private readonly List<Job> _jobs = [];

    /// <summary>Tells the disks of their backlogs; null where nobody does.</summary>
    public NodeBacklogs? Backlogs { get; init; }

    public void Start(Func<BrokerConfig> config, TimeProvider time)
    {
        var given = config();
        ConfigureDisks(given);
        InMemory(ShortPeriodMs, () => ConfigureDisks(config()));
        InMemory(ShortPeriodMs, () => Backlogs?.Measure());
        InMemory(ShortPeriodMs, FlushOverdue);
        InMemory(ShortPeriodMs, HoldLookback);
        InMemory(ShortPeriodMs, replicas.RetryIncomplete);
        InMemory(ShortPeriodMs, replicas.GiveUpDamaged);
        InMemory(given.ProducerIdExpirationCheckIntervalMs, () => ExpireProducers(config().ProducerIdExpirationMs));
        _jobs.AddRange(directories.Select(one => WriteBehindJob(one, time)));
        OnDisks(ShortPeriodMs, directory => directory.GrowLookback());
        OnDisks(ShortPeriodMs, LookAtSpace);
        OnDisks(ShortPeriodMs, LookAtSegments);
        OnDisks(ShortPeriodMs, directory => directory.ClearJournal());
        OnDisks(given.RecoveryPointCheckpointIntervalMs, directory => directory.CheckpointRecoveryPoints());
        OnDisks(BusyLogsPeriodMs, directory => directory.CheckpointBusyLogs());
        OnDisks(given.HighWatermarkCheckpointIntervalMs, CheckpointHighWatermarks);
        OnDisks(IdleFilesPeriodMs, directory => directory.CloseIdleFiles());
        OnDisks(given.LogRetentionCheckIntervalMs, DeleteOldSegments, given.LogInitialTaskDelayMs);

        void InMemory(long periodMs, Action action) =>
            _jobs.Add(new Job(_ => Run(action), DoAtOnce, time, periodMs, periodMs));

        void OnDisks(long periodMs, Action<LogDirectory> action, long? delayMs = null) =>
            _jobs.AddRange(directories.Select(one => new Job(
                _ => Run(() => action(one)),
                job => one.Disk.Queue(DiskClass.Maintenance, job),
                time,
                delayMs ?? periodMs,
                periodMs)));
    }

    public Task CheckpointHighWatermarksAsync() => OnAllDisksAsync(CheckpointHighWatermarks);

    /// <summary>Lets the segments go that retention does not keep.</summary>
    public Task DeleteOldSegmentsAsync() => OnAllDisksAsync(DeleteOldSegments);

    /// <summary>Waits for what is under way; nothing starts after.</summary>
    public ValueTask DisposeAsync() => new(Task.WhenAll(_jobs.Select(job => job.EndAsync())));

    private static void DoAtOnce(IDiskWork work)
    {
        work.Run();
        work.Finish();
    }

    private Job WriteBehindJob(LogDirectory directory, TimeProvider time) => new(
        job => Run(() => job.Pause = directory.WriteBehind(TimeSpan.FromMilliseconds(ShortPeriodMs))),
        job => directory.Disk.Queue(DiskClass.WriteOut, job),
        time,
        ShortPeriodMs,
        ShortPeriodMs);

    private void HoldLookback()
    {
        var spareBytes = new Lazy<long>(() => SpareMemory.ReadBytes(KernelFiles.Real) / directories.Count);
        foreach (var directory in directories)
        {
            directory.HoldLookback(() => spareBytes.Value);
        }
    }

    // Health, metrics and balancing read the last measurement, so that they never wait for a disk.
    private void LookAtSpace(LogDirectory directory)
    {
        directory.Guarded(() => replicas.SweepKept(directory));
        directory.Space.KeepReserve();
        try
        {
            directory.Space.Measure();
        }
        catch (DiskException)
        {
            // A disk that has failed says so at its next write.
        }
    }

    private Task OnAllDisksAsync(Action<LogDirectory> action) =>
        Task.WhenAll(directories.Select(one => one.Disk.RunAsync(DiskClass.Maintenance, () => action(one))));

    private void Run(Action action)
    {
        try
        {
            action();
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException)
        {
            logger.LogError(exception, "Maintenance of the log directories failed");
        }
    }

    private IEnumerable<Replica> ReplicasIn(LogDirectory directory) =>
        replicas.Replicas.Where(replica => replica.Log.Disk == directory.Disk);

    private IEnumerable<KeyValuePair<TopicPartition, long>> HighWatermarksIn(LogDirectory directory) =>
        ReplicasIn(directory).Select(replica => KeyValuePair.Create(replica.Log.Partition, replica.HighWatermark));

    private void CheckpointHighWatermarks(LogDirectory directory) => directory.CheckpointHighWatermarks(
        HighWatermarksIn(directory).Where(mark => !replicas.HasUnrecordedLoss(mark.Key)));

    private void DeleteOldSegments(LogDirectory directory) => directory.DeleteOldSegments(HighWatermarksIn(directory));

    private void LookAtSegments(LogDirectory directory)
    {
        directory.RollPlannedSegments();
        var checksLeft = SegmentEndsPerLookMax;
        foreach (var replica in ReplicasIn(directory))
        {
            while (checksLeft > 0 && replica.Log.Scrub.CheckNextSegmentEnd())
            {
                checksLeft--;
            }
        }
    }

    private void ConfigureDisks(BrokerConfig config)
    {
        foreach (var directory in directories)
        {
            directory.ConfigureDisk(new(config.DiskBytesPerSecond, config.DiskIops), config.FlushLatencyMsMax);
        }
    }

    private void FlushOverdue()
    {
        foreach (var directory in directories)
        {
            directory.FlushOverdue();
        }
    }

    private void ExpireProducers(long expirationMs)
    {
        foreach (var replica in replicas.Replicas)
        {
            replica.Log.CheckProducers(expirationMs);
        }
    }

    /// <summary>Periodic work, of which one run at most is under way.</summary>
    private sealed class Job : IDiskWork
    {
        private readonly Lock _lock = new();
        private readonly Action<Job> _action;
        private readonly TimeSpan _period;
        private readonly ITimer _timer;
        private TaskCompletionSource? _run;
        private bool _hasEnded;

        public Job(Action<Job> action, Action<IDiskWork> begin, TimeProvider time, long delayMs, long periodMs)
        {
            (_action, _period) = (action, TimeSpan.FromMilliseconds(periodMs));
            _timer = time.CreateTimer(_ => Tick(begin), null, TimeSpan.FromMilliseconds(delayMs), _period);
        }

        /// <summary>A run may set this to choose the time until the next one.</summary>
        public TimeSpan? Pause { get; set; }

        public void Run()
        {
            Pause = null;
            _action(this);
        }

        public void Finish()
        {
            lock (_lock)
            {
                _run!.SetResult();
                if (Pause is { } pause && !_hasEnded)
                {
                    _timer.Change(pause, _period);
                }
            }
        }

        public Task EndAsync()
        {
            lock (_lock)
            {
                _timer.Dispose();
                _hasEnded = true;
                return _run?.Task ?? Task.CompletedTask;
            }
        }

        private void Tick(Action<IDiskWork> begin)
        {
            lock (_lock)
            {
                if (_hasEnded || _run is { Task.IsCompleted: false })
                {
                    return;
                }

                _run = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            }

            begin(this);
        }
    }
}
