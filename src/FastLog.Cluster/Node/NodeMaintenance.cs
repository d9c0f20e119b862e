using FastLog.Configs;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Cluster;

/// <summary>What a node does every so often: checkpoints, overdue flushes, producers to forget, logs to try
/// again.</summary>
internal sealed class NodeMaintenance(
    IReadOnlyList<LogDirectory> directories, ReplicaRegistry replicas, ILogger<NodeMaintenance> logger) : IDisposable
{
    // Kafka's log.flush.scheduler has a period of this order too.
    private const long ShortPeriodMs = 1000;

    // A file is closed at the second look that finds it unused. Opening it again costs microseconds.
    private const long IdleFilesPeriodMs = 60 * 1000;

    private readonly List<ITimer> _timers = [];
    private readonly List<Lock> _gates = [];
    private bool _isDisposed;

    public void Start(Func<BrokerConfig> config, TimeProvider time)
    {
        var given = config();
        Every(ShortPeriodMs, time, FlushOverdue);
        Every(ShortPeriodMs, time, WriteBehind);
        Every(ShortPeriodMs, time, replicas.RetryIncomplete);
        Every(ShortPeriodMs, time, replicas.GiveUpDamaged);
        Every(ShortPeriodMs, time, KeepReserves);
        Every(given.RecoveryPointCheckpointIntervalMs, time, CheckpointRecoveryPoints);
        Every(given.HighWatermarkCheckpointIntervalMs, time, CheckpointHighWatermarks);
        Every(IdleFilesPeriodMs, time, CloseIdleFiles);
        Every(given.LogRetentionCheckIntervalMs, time, DeleteOldSegments, given.LogInitialTaskDelayMs);
        Every(given.ProducerIdExpirationCheckIntervalMs, time, () => ExpireProducers(config().ProducerIdExpirationMs));
    }

    public void CheckpointHighWatermarks()
    {
        foreach (var directory in directories)
        {
            directory.CheckpointHighWatermarks(
                OfDirectory(directory).Where(mark => !replicas.HasUnrecordedLoss(mark.Key)));
        }
    }

    public void Dispose()
    {
        // Taking the gates waits for what is running; nothing starts after.
        Volatile.Write(ref _isDisposed, true);
        foreach (var gate in _gates)
        {
            gate.Enter();
            gate.Exit();
        }

        foreach (var timer in _timers)
        {
            timer.Dispose();
        }
    }

    /// <summary>Lets the segments go that retention does not keep.</summary>
    public void DeleteOldSegments()
    {
        foreach (var directory in directories)
        {
            directory.DeleteOldSegments(OfDirectory(directory));
        }
    }

    // A gate for each: a job that is long at work, or ticks at the same moment, does not cost another its turn.
    private void Every(long periodMs, TimeProvider time, Action action, long? delayMs = null)
    {
        var gate = new Lock();
        _gates.Add(gate);
        var delay = TimeSpan.FromMilliseconds(delayMs ?? periodMs);
        _timers.Add(time.CreateTimer(_ => Run(action, gate), null, delay, TimeSpan.FromMilliseconds(periodMs)));
    }

    private void Run(Action action, Lock gate)
    {
        // A tick that comes while the job is still at work can be left out.
        if (!gate.TryEnter())
        {
            return;
        }

        try
        {
            if (!Volatile.Read(ref _isDisposed))
            {
                action();
            }
        }
        catch (Exception exception) when (exception is IOException or InvalidOperationException)
        {
            logger.LogError(exception, "Maintenance of the log directories failed");
        }
        finally
        {
            gate.Exit();
        }
    }

    private IEnumerable<KeyValuePair<TopicPartition, long>> OfDirectory(LogDirectory directory)
    {
        var prefix = directory.DirectoryPath + Path.DirectorySeparatorChar;
        return replicas.Replicas
            .Where(replica => replica.Log.DirectoryPath.StartsWith(prefix, StringComparison.Ordinal))
            .Select(replica => KeyValuePair.Create(replica.Log.Partition, replica.HighWatermark));
    }

    private void FlushOverdue()
    {
        foreach (var directory in directories)
        {
            directory.FlushOverdue();
        }
    }

    private void WriteBehind()
    {
        foreach (var directory in directories)
        {
            directory.WriteBehind();
        }
    }

    private void KeepReserves()
    {
        foreach (var directory in directories)
        {
            directory.Space.KeepReserve();
        }
    }

    private void CheckpointRecoveryPoints()
    {
        foreach (var directory in directories)
        {
            directory.CheckpointRecoveryPoints();
        }
    }

    private void CloseIdleFiles()
    {
        foreach (var directory in directories)
        {
            directory.CloseIdleFiles();
        }
    }

    private void ExpireProducers(long expirationMs)
    {
        foreach (var replica in replicas.Replicas)
        {
            replica.Log.ExpireProducers(expirationMs);
        }
    }
}
