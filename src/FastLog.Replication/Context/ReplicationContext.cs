using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Security.Quotas;

namespace FastLog.Replication.Context;

/// <summary>What the replicas of one broker share. It knows none of them.</summary>
/// <param name="nodeId">This broker.</param>
/// <param name="brokerEpoch">The epoch of its registration.</param>
/// <param name="options">Bounds and times as they are now.</param>
/// <param name="standingOf">What the newest metadata says of a broker.</param>
/// <param name="isrChanges">Where changes of in-sync replicas go.</param>
/// <param name="time">The clock.</param>
/// <param name="background">Where fetching and the like go on; null for the threads of the pool.</param>
public sealed class ReplicationContext(
    int nodeId,
    Func<long> brokerEpoch,
    Func<ReplicationConfig> options,
    Func<int, BrokerStanding> standingOf,
    IIsrChanges isrChanges,
    TimeProvider time,
    BackgroundWork? background = null)
{
    private readonly long _startTimestamp = time.GetTimestamp();
    private long _uncleanTruncationsCount;
    private volatile Ailments _ailments = Ailments.None;
    private volatile Rivals _rivals = Rivals.None;
    private volatile bool _isLeaving;

    /// <summary>The controller should hear soon what <see cref="Partitions.Replicator.AddReports"/> says.</summary>
    public event Action? ReportsChanged;

    public int NodeId { get; } = nodeId;

    /// <summary>The epoch of this broker's registration.</summary>
    public long BrokerEpoch => brokerEpoch();

    /// <summary>Bounds and times as they are now.</summary>
    public ReplicationConfig Options => options();

    /// <summary>What throttled leaders here sent.</summary>
    public SampledRate LeaderQuota { get; } = new(options().QuotaWindowsCount, options().QuotaWindowMs);

    /// <summary>What throttled followers here fetched.</summary>
    public SampledRate FollowerQuota { get; } = new(options().QuotaWindowsCount, options().QuotaWindowMs);

    /// <summary>The answers of leaders that are being written or synced.</summary>
    public QueueProgress FollowerWrites { get; } = new(QueueKind.Fetcher, "replicas");

    /// <summary>The same for the sources of mirrors.</summary>
    public QueueProgress MirrorWrites { get; } = new(QueueKind.Fetcher, "mirrors");

    public FollowerDeletions Deletions { get; } = new();

    public Func<int, BrokerStanding> StandingOf { get; } = standingOf;

    /// <summary>What is wrong with the nodes of the cluster, as this broker sees it.</summary>
    public Ailments Ailments
    {
        get => _ailments;
        set => _ailments = value;
    }

    /// <summary>Who may lead in this broker's place without its hearing of it.</summary>
    public Rivals Rivals
    {
        get => _rivals;
        set => _rivals = value;
    }

    /// <summary>Whether this broker is about to stop in order.</summary>
    public bool IsLeaving
    {
        get => _isLeaving;
        set => _isLeaving = value;
    }

    /// <summary>What this broker has left for the state of clients; -1 while that is plenty.</summary>
    public Func<long> FindFreeStateBytes { get; init; } = static () => -1;

    public IIsrChanges IsrChanges { get; set; } = isrChanges;

    public TimeProvider Time { get; } = time;

    public BackgroundWork Background { get; } = background ?? BackgroundWork.OnPool;

    /// <summary>Time since the context was made, which no clock that is put right can move, ms.</summary>
    public long NowMs => (long)Time.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    /// <summary>How often a replica gave up committed records after an unclean election.</summary>
    public long UncleanTruncationsCount => Volatile.Read(ref _uncleanTruncationsCount);

    public void CountUncleanTruncation() => Interlocked.Increment(ref _uncleanTruncationsCount);

    public void ReportSoon() => ReportsChanged?.Invoke();
}
