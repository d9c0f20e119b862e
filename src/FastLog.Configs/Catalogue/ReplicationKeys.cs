using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Replication between brokers.</summary>
internal static class ReplicationKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey("auto.leader.rebalance.enable", "true", High, ReadOnly,
            "Periodically elect the preferred leader of each partition.").Used(),
        LongKey("leader.imbalance.check.interval.seconds", "300", AtLeast(1), High, ReadOnly,
            "How often to check for partitions that are not led by their preferred leader.").Used(),
        IntKey("num.replica.alter.log.dirs.threads", null, Any, High, ReadOnly,
            "Threads that move replicas between directories.")
            .WithoutEffect("replicas move one at a time, as fast as the disks allow"),
        IntKey("num.replica.fetchers", "1", Any, High, ClusterWide,
            "Fetchers per leader, with up to three connections each. A change applies to a partition from its next "
            + "leader epoch. The default is one for every four CPUs, up to eight. They are divided among the log "
            + "directories, and each directory gets at least one.").Used(),
        IntKey("mirror.fetch.max.bytes", "33554432", AtLeast(1024), Low, ReadOnly,
            "FastLog's own: maximum bytes in one response to a mirror's fetch.").Used(),
        IntKey("mirror.num.fetchers", "4", AtLeast(1), Low, ReadOnly,
            "FastLog's own: parallel fetches of a mirror from each broker of its source. Each takes a share of the "
            + "partitions. Raise it for a distant source.").Used(),
        IntKey("replica.fetch.ahead.min.bytes", "65536", AtLeast(0), Low, ReadOnly,
            "FastLog's own: after an answer that averages this many bytes per partition, a follower fetches again "
            + "at once, even from a near leader. That costs a request.").Used(),
        IntKey("replica.fetch.backoff.ms", "1000", AtLeast(0), Medium, ReadOnly,
            "Backoff after a failed follower fetch.").Used(),
        IntKey("replica.fetch.max.bytes", "8388608", AtLeast(0), Medium, ReadOnly,
            "Maximum bytes that a follower fetches per partition.").Used(),
        IntKey("replica.fetch.min.bytes", "1", Any, High, ReadOnly,
            "Minimum bytes that a follower's fetch waits for.").Used(),
        IntKey("replica.fetch.response.max.bytes", "10485760", AtLeast(0), Medium, ReadOnly,
            "Maximum bytes in the whole response to a follower's fetch.").Used(),
        IntKey("replica.fetch.wait.max.ms", "500", Any, High, ReadOnly,
            "Maximum time that a follower's fetch waits for data.").Used(),
        LongKey("replica.high.watermark.checkpoint.interval.ms", "5000", AtLeast(1), High, ReadOnly,
            "How often high watermarks are checkpointed.").Used(),
        LongKey("replica.lag.time.max.ms", "30000", Any, High, ReadOnly,
            "A follower that has not caught up for this long leaves the in-sync replicas.").Used(),
        TextKey("replica.selector.class", null, OneOf(ReplicationConfig.RackAwareSelector), Medium, ReadOnly,
            "Class that chooses the replica a consumer reads from.").Used(),
        IntKey("replica.socket.receive.buffer.bytes", "65536", Any, High, ReadOnly,
            "SO_RCVBUF of connections to leaders.")
            .WithoutEffect("the system adapts it to each connection"),
        IntKey("replica.socket.timeout.ms", "30000", Any, High, ReadOnly,
            "Timeout of a follower's requests.").Used(),
        IntKey("alter.log.dirs.replication.quota.window.num", "11", AtLeast(1), Low, ReadOnly,
            "Samples kept for the quota of moves between directories.").Used(),
        IntKey("alter.log.dirs.replication.quota.window.size.seconds", "1", AtLeast(1), Low, ReadOnly,
            "Length of one quota sample, in seconds.").Used(),
        IntKey("replication.quota.window.num", "11", AtLeast(1), Low, ReadOnly,
            "Samples kept for replication quotas.").Used(),
        IntKey("replication.quota.window.size.seconds", "1", AtLeast(1), Low, ReadOnly,
            "Length of one quota sample, in seconds.").Used(),
        LongKey("follower.replication.throttled.rate", "9223372036854775807", Any, Internal, ClusterWide,
            "Maximum bytes per second that throttled follower replicas fetch.").Used(),
        LongKey("leader.replication.throttled.rate", "9223372036854775807", Any, Internal, ClusterWide,
            "Maximum bytes per second that throttled leader replicas send.").Used(),
        LongKey("replica.alter.log.dirs.io.max.bytes.per.second", "9223372036854775807", Any, Internal, ClusterWide,
            "Maximum bytes per second for moving replicas between log directories.").Used(),
    ];
}
