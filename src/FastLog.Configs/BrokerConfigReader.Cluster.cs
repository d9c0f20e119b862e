using FastLog.Network;

namespace FastLog.Configs;

/// <content>The node among others.</content>
internal sealed partial class BrokerConfigReader
{
    private void WarnOfRoles(ClusterRoles roles, List<string> warnings)
    {
        if (roles.IsControllerUnasked)
        {
            warnings.Add("process.roles: this node is a single-node cluster, so it is also its controller");
        }

        var heartbeatMs = Int("broker.heartbeat.interval.ms");
        var sessionMs = Int("broker.session.timeout.ms");
        if (heartbeatMs > sessionMs / 2)
        {
            warnings.Add(
                $"broker.heartbeat.interval.ms: {heartbeatMs} is more than half of broker.session.timeout.ms "
                + $"({sessionMs}), so one late heartbeat gets the broker fenced");
        }
    }

    private string? ClusterId()
    {
        var text = _values.Get("cluster.id").Value?.Trim();
        if (string.IsNullOrEmpty(text))
        {
            return null;
        }

        // Kafka takes any text, and people make ids up.
        return text.Any(c => char.IsWhiteSpace(c) || char.IsControl(c))
            ? throw ConfigException.About("cluster.id", $"{Quoted.Value(text)} is not an id (expected one word)")
            : text;
    }

    private QuorumConfig Quorum(ClusterRoles roles, bool isOfOne, BrokerListeners listeners) => new()
    {
        Voters = roles.Voters,
        BootstrapServers = roles.BootstrapServers,
        IsOfOne = isOfOne,
        Security = SecurityTowardsControllers(listeners, hasPeers: roles.IsController && !isOfOne),
        IsAutoJoinEnabled = Flag("controller.quorum.auto.join.enable"),
        ElectionTimeoutMs = Int("controller.quorum.election.timeout.ms"),
        ElectionBackoffMsMax = Int("controller.quorum.election.backoff.max.ms"),
        FetchTimeoutMs = Int("controller.quorum.fetch.timeout.ms"),
        RequestTimeoutMs = Int("controller.quorum.request.timeout.ms"),
        RetryBackoffMs = Int("controller.quorum.retry.backoff.ms"),
    };

    private MetadataLogConfig MetadataLog() => new()
    {
        Directory = _values.Get("metadata.log.dir").Value?.Trim() is { Length: > 0 } directory
            ? directory
            : LogDirs()[0],
        SegmentBytes = Int("metadata.log.segment.bytes"),
        SegmentMs = Long("metadata.log.segment.ms"),
        RecordBytesBetweenSnapshotsMax = Long("metadata.log.max.record.bytes.between.snapshots"),
        SnapshotIntervalMsMax = Long("metadata.log.max.snapshot.interval.ms"),
        RetentionBytes = Long("metadata.max.retention.bytes"),
        RetentionMs = Long("metadata.max.retention.ms"),
    };

    private ReplicationConfig Replication(BrokerListeners listeners, bool isBroker) => new()
    {
        LagMsMax = Long("replica.lag.time.max.ms"),
        CleanerWaitMsMax = Long("log.cleaner.replica.wait.max.ms"),
        ScrubPeriodMs = Long("log.scrub.period.ms"),
        ScrubBytesPerSecondMax = Long("log.scrub.io.max.bytes.per.second"),
        MirrorFetchBytesMax = Int("mirror.fetch.max.bytes"),
        MirrorFetchersCount = Int("mirror.num.fetchers"),
        FetchPartitionBytesMax = Int("replica.fetch.max.bytes"),
        FetchBytesMax = Int("replica.fetch.response.max.bytes"),
        PooledBytesMax = new TrafficShares(QueuedRequestBytesMax()).FollowersPooledBytes,
        FetchersCount = Math.Max(1, Int("num.replica.fetchers")),
        FetchAheadBytesMin = Int("replica.fetch.ahead.min.bytes"),
        FetchBytesMin = Int("replica.fetch.min.bytes"),
        FetchWaitMsMax = Int("replica.fetch.wait.max.ms"),
        FetchBackoffMs = Int("replica.fetch.backoff.ms"),
        SocketTimeoutMs = Int("replica.socket.timeout.ms"),
        LeaderThrottledBytesPerSecond = Long("leader.replication.throttled.rate"),
        FollowerThrottledBytesPerSecond = Long("follower.replication.throttled.rate"),
        QuotaWindowsCount = Int("replication.quota.window.num"),
        QuotaWindowMs = Int("replication.quota.window.size.seconds") * 1000L,
        MovedBytesPerSecond = Long("replica.alter.log.dirs.io.max.bytes.per.second"),
        MoveQuotaWindowsCount = Int("alter.log.dirs.replication.quota.window.num"),
        MoveQuotaWindowMs = Int("alter.log.dirs.replication.quota.window.size.seconds") * 1000L,
        InterBrokerListener = listeners.InterBrokerName ?? "",
        // A controller connects to no broker, so it needs none of their logins.
        Security = SecurityTowards(
            isBroker ? listeners.InterBrokerName : null, listeners, "sasl.mechanism.inter.broker.protocol"),
        SelectsByRack = _values.Get("replica.selector.class").Value == ReplicationConfig.RackAwareSelector,
    };
}
