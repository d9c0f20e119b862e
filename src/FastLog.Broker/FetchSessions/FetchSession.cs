using FastLog.Protocol;
using FastLog.Replication;

namespace FastLog.Broker.FetchSessions;

/// <summary>
/// What one incremental fetcher asked for so far (KIP-227): its partitions in the order in which they are served,
/// and what it was last told about each. Not thread-safe by itself: the owner locks it.
/// </summary>
public sealed partial class FetchSession(int id, bool usesTopicIds, bool privileged)
{
    private readonly Dictionary<(string? Topic, Guid TopicId, int Partition), SessionPartition> _byName = [];
    private readonly LinkedList<SessionPartition> _ready = new();

    /// <summary>Nonzero session id.</summary>
    public int Id { get; } = id;

    /// <summary>Whether the session was opened with topic ids (Fetch 13 and later); it cannot change.</summary>
    public bool UsesTopicIds { get; } = usesTopicIds;

    /// <summary>Followers keep their sessions when slots are short.</summary>
    public bool Privileged { get; } = privileged;

    /// <summary>Whether each answer goes on where the one before it ended. The first fetch decides that.</summary>
    public bool Streams { get; set; }

    /// <summary>Tells the leaders of all partitions that their follower is alive.</summary>
    public SessionRequests Requests { get; } = new();

    /// <summary>Epoch that the next incremental request must carry.</summary>
    public int NextEpoch { get; private set; } = 1;

    /// <summary>When the session was last used, milliseconds of the cache's clock.</summary>
    public long LastUsedMs { get; set; }

    /// <summary>Higher for a later session: of two that were used last at the same time, the older one goes.</summary>
    public long Number { get; init; }

    /// <summary>Partitions that the cache counts for the session; guarded by the cache.</summary>
    public int CountedPartitions { get; set; }

    /// <summary>The client id that its memory is counted for.</summary>
    public string ClientId { get; set; } = "followers";

    /// <summary>The most partitions that its client has taken room for.</summary>
    public int AdmittedCount { get; set; }

    /// <summary>Partitions in the session.</summary>
    public int Count => _byName.Count;

    /// <summary>The partitions that do not rest, in serving order: those that returned data last come last.</summary>
    public IReadOnlyCollection<SessionPartition> Ready => _ready;

    /// <summary>Moves to the next epoch: 1 to 2147483647, then 1 again.</summary>
    public void AdvanceEpoch() => NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;

    /// <summary>Adds a partition, or takes over what the request says about a known one.</summary>
    public void Upsert(in FetchTarget target)
    {
        var key = KeyOf(target.Topic, target.TopicId, target.PartitionIndex);
        if (!_byName.TryGetValue(key, out var known))
        {
            _byName.Add(key, known = new SessionPartition(this));
        }

        var isNewStream = known.Request.StreamNumber != target.StreamNumber;
        if (isNewStream || (Privileged && known.Request.CurrentLeaderEpoch != target.CurrentLeaderEpoch))
        {
            // A follower drops the answers of a stream or an epoch that is over.
            known.BeginAgain();
        }

        _isChanged |= Streams && (isNewStream || known.Node.List != _ready);
        (known.Request, known.IsUntold) = (target, Streams);
        if (known.Node.List != _ready)
        {
            known.MoveTo(_ready);
        }
    }

    /// <summary>Forgets a partition; unknown ones are ignored.</summary>
    public void Forget(string? topic, Guid topicId, int partition)
    {
        if (_byName.Remove(KeyOf(topic, topicId, partition), out var known))
        {
            known.MoveTo(null);
            known.StopWatching();
            known.Presence?.End();
            _isChanged |= Streams;
        }
    }

    /// <summary>
    /// Decides whether an incremental response must mention the partition, and remembers what it was told. One that
    /// returns data moves to the end, so that the partitions behind it are not starved by the response's size limit.
    /// </summary>
    public bool Report(SessionPartition known, in PartitionNews news)
    {
        var changed = news.HasRecords || news.Error != ErrorCode.None || news.IsSentElsewhere
            || known.HighWatermark != news.HighWatermark || known.LogStartOffset != news.LogStartOffset;
        // A follower takes no high watermark from an answer that makes it cut its log, so it is told again.
        known.HighWatermark = news.Error == ErrorCode.None && !news.IsSentElsewhere ? news.HighWatermark : -1;
        known.LogStartOffset = news.LogStartOffset;
        if (news.HasRecords && known.Node.List == _ready)
        {
            known.MoveTo(_ready);
        }

        return changed;
    }

    /// <summary>Whether a read belongs to a stream that the follower has given up meanwhile.</summary>
    public static bool IsOutdated(SessionPartition known, in FetchTarget read) =>
        known.Request.StreamNumber != read.StreamNumber;

    private (string? Topic, Guid TopicId, int Partition) KeyOf(string? topic, Guid topicId, int partition) =>
        UsesTopicIds ? (null, topicId, partition) : (topic, Guid.Empty, partition);
}

/// <summary>What a response would say about a partition.</summary>
/// <param name="Error">The error, or NONE.</param>
/// <param name="HasRecords">Whether there are records.</param>
/// <param name="IsSentElsewhere">The fetcher has to go on at another offset or at another replica.</param>
/// <param name="HighWatermark">The high watermark.</param>
/// <param name="LogStartOffset">The start of the log.</param>
public readonly record struct PartitionNews(
    ErrorCode Error, bool HasRecords, bool IsSentElsewhere, long HighWatermark, long LogStartOffset);
