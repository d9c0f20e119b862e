using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;

namespace FastLog.Metadata.Control;

/// <summary>
/// Which brokers the active controller has heard of lately, how far they have read the metadata, and what they say of
/// their logs. A new controller begins with new sessions. The time comes in with each call.
/// </summary>
/// <param name="timeoutMs">broker.session.timeout.ms: a broker that is silent for longer is taken for gone.</param>
public sealed class BrokerSessions(long timeoutMs)
{
    private readonly Dictionary<int, Session> _sessions = [];

    /// <summary>Begins one for every broker that may be alive: nobody heard them yet.</summary>
    public void BeginAll(MetadataImage image, long nowMs)
    {
        foreach (var broker in image.Brokers)
        {
            if (!broker.IsFenced)
            {
                _sessions[broker.Id] = new Session(broker.Epoch) { HeardMs = nowMs, IsAssumed = true };
            }
        }
    }

    /// <summary>A broker registered.</summary>
    public void Begin(int brokerId, long brokerEpoch, long nowMs) =>
        _sessions[brokerId] = new Session(brokerEpoch) { HeardMs = nowMs };

    /// <summary>A broker was heard.</summary>
    public void Touch(int brokerId, long brokerEpoch, long metadataOffset, long nowMs)
    {
        if (Find(brokerId, brokerEpoch) is not { } session)
        {
            _sessions[brokerId] = session = new Session(brokerEpoch);
        }

        session.HeardMs = nowMs;
        session.IsAssumed = false;
        session.MetadataOffset = metadataOffset;
    }

    /// <summary>A heartbeat's reports take the place of those before.</summary>
    public void TakeReports(BrokerImage broker, IEnumerable<BrokerHeartbeatRequest.ReplicaLog> reports)
    {
        var session = Find(broker.Id, broker.Epoch)!;
        Dictionary<(Guid, int), ReplicaReport>? taken = null;
        foreach (var report in reports)
        {
            var before = FindReport(broker, report.TopicId, report.PartitionIndex, report.LeaderEpoch);
            (taken ??= [])[(report.TopicId, report.PartitionIndex)] = new ReplicaReport(
                report.LeaderEpoch, new LogEnd(report.LastEpoch, report.EndOffset), report.HighWatermark)
            {
                HandoverEpoch = report.HandoverEpoch,
                WaitedMs = before is { } last ? last.WaitedMs + session.HeardMs - session.ReportedMs : 0,
            };
        }

        (session.Reports, session.ReportedMs) = (taken, session.HeardMs);
    }

    /// <summary>What this run of a broker said of a replica in a leader epoch; null for nothing.</summary>
    public ReplicaReport? FindReport(BrokerImage broker, Guid topicId, int index, int leaderEpoch) =>
        Find(broker.Id, broker.Epoch)?.Reports is { } reports
        && reports.TryGetValue((topicId, index), out var report)
        && report.LeaderEpoch == leaderEpoch ? report : null;

    /// <summary>A follower refuses a leader. False if it has before: one that refuses all must not move them for
    /// ever.</summary>
    public bool IsFirstRefusal(BrokerImage follower, Guid topicId, int index, int leaderId) =>
        Find(follower.Id, follower.Epoch)?.Refusals.Add((topicId, index, leaderId)) == true;

    /// <summary>Whether this controller has heard this run of the broker itself.</summary>
    public bool WasHeard(BrokerImage broker) => Find(broker.Id, broker.Epoch) is { IsAssumed: false };

    /// <summary>A run of a broker has gone, or may go.</summary>
    public void End(int brokerId, long brokerEpoch)
    {
        if (Find(brokerId, brokerEpoch) is not null)
        {
            _sessions.Remove(brokerId);
        }
    }

    /// <summary>Whether this run of the broker was heard lately.</summary>
    public bool IsAlive(int brokerId, long brokerEpoch, long nowMs) =>
        Find(brokerId, brokerEpoch) is { } session && nowMs - session.HeardMs <= timeoutMs;

    /// <summary>The brokers that count as alive and were silent for too long, the longest silent first.</summary>
    public IReadOnlyList<BrokerImage> FindSilent(MetadataImage image, long nowMs)
    {
        var silent = new List<BrokerImage>();
        foreach (var broker in image.Brokers)
        {
            if (!broker.IsFenced && !IsAlive(broker.Id, broker.Epoch, nowMs))
            {
                silent.Add(broker);
            }
        }

        return [.. silent.OrderBy(broker => Find(broker.Id, broker.Epoch)?.HeardMs)];
    }

    /// <summary>A controlled shutdown began: the others must read up to this offset before the broker may go.</summary>
    public void BeginShutdown(int brokerId, long brokerEpoch, long offset)
    {
        if (Find(brokerId, brokerEpoch) is { ShutdownOffset: null } session)
        {
            session.ShutdownOffset = offset;
        }
    }

    /// <summary>That offset; null when the broker is not on its way down.</summary>
    public long? FindShutdownOffset(int brokerId, long brokerEpoch) => Find(brokerId, brokerEpoch)?.ShutdownOffset;

    /// <summary>How far all brokers that may lead have read the metadata.</summary>
    public long LowestOffset(MetadataImage image)
    {
        var lowest = long.MaxValue;
        foreach (var broker in image.Brokers)
        {
            if (broker.IsActive)
            {
                lowest = Math.Min(lowest, Find(broker.Id, broker.Epoch)?.MetadataOffset ?? -1);
            }
        }

        return lowest;
    }

    private Session? Find(int brokerId, long brokerEpoch) =>
        _sessions.TryGetValue(brokerId, out var session) && session.BrokerEpoch == brokerEpoch ? session : null;

    private sealed class Session(long brokerEpoch)
    {
        public long BrokerEpoch { get; } = brokerEpoch;

        public long HeardMs { get; set; }

        public long ReportedMs { get; set; }

        public bool IsAssumed { get; set; }

        public Dictionary<(Guid TopicId, int Index), ReplicaReport>? Reports { get; set; }

        public HashSet<(Guid TopicId, int Index, int LeaderId)> Refusals { get; } = [];

        public long MetadataOffset { get; set; } = -1;

        public long? ShutdownOffset { get; set; }
    }
}
