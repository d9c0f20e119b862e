using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Keys that a topic may set for itself.</summary>
internal static class TopicLevelKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        ListKey("cleanup.policy", "delete", OneOf("compact", "delete"), Medium, ClusterWide,
            "What happens to old segments: delete, compact, or both.").DefaultsTo("log.cleanup.policy").Used(),
        IntKey("compression.gzip.level", "-1", BetweenOr(1, 9, -1), Medium, ClusterWide,
            "Compression level when the broker compresses with gzip.").DefaultsTo("compression.gzip.level").Used(),
        IntKey("compression.lz4.level", "9", Between(1, 17), Medium, ClusterWide,
            "Compression level when the broker compresses with lz4.").DefaultsTo("compression.lz4.level").Used(),
        TextKey("compression.type", "producer", OneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
            Medium, ClusterWide,
            "Compression codec of stored batches; producer keeps each batch as it arrives.")
            .DefaultsTo("compression.type").Used(),
        IntKey("compression.zstd.level", "3", Between(-131072, 22), Medium, ClusterWide,
            "Compression level when the broker compresses with zstd.").DefaultsTo("compression.zstd.level").Used(),
        LongKey("delete.retention.ms", "86400000", AtLeast(0), Medium, ClusterWide,
            "How long tombstones are retained after compaction.").DefaultsTo("log.cleaner.delete.retention.ms").Used(),
        BooleanKey("delete.topic.enable", "true", Internal, ClusterWide,
            "Allow this topic to be deleted. Kafka knows this key only for brokers.").Used(),
        LongKey("file.delete.delay.ms", "60000", AtLeast(0), Medium, ClusterWide,
            "How long a removed segment stays on disk under its .deleted name.")
            .DefaultsTo("log.segment.delete.delay.ms").Used(),
        LongKey("flush.messages", "1", AtLeast(1), Medium, ClusterWide,
            "Number of records after which a log is flushed. FastLog's default of 1 flushes every write before "
            + "acknowledging it, with group commit; Kafka's 9223372036854775807 leaves flushing to the operating "
            + "system.")
            .DefaultsTo("log.flush.interval.messages").Used(),
        LongKey("flush.ms", "9223372036854775807", AtLeast(0), Medium, ClusterWide,
            "Maximum time that a record stays unflushed.").DefaultsTo("log.flush.interval.ms").Used(),
        ListKey("follower.replication.throttled.replicas", "", ThrottledReplicas, Medium, ClusterWide,
            "Replicas that are throttled as followers: partition:broker pairs, or * for all.").Used(),
        IntKey("index.interval.bytes", "4096", AtLeast(0), Medium, ClusterWide,
            "Log bytes between two entries of a sparse index.").DefaultsTo("log.index.interval.bytes").Used(),
        ListKey("leader.replication.throttled.replicas", "", ThrottledReplicas, Medium, ClusterWide,
            "Replicas that are throttled as leaders: partition:broker pairs, or * for all.").Used(),
        LongKey("local.retention.bytes", "-2", AtLeast(-2), Medium, ClusterWide,
            "Local retention by size of a tiered partition; -2 means retention.bytes.").Used()
            .DefaultsTo("log.local.retention.bytes"),
        LongKey("local.retention.ms", "-2", AtLeast(-2), Medium, ClusterWide,
            "Local retention by time of a tiered partition; -2 means "
            + "retention.ms.").Used().DefaultsTo("log.local.retention.ms"),
        LongKey("max.compaction.lag.ms", "9223372036854775807", AtLeast(1), Medium, ClusterWide,
            "Maximum time that a record stays uncompacted.").DefaultsTo("log.cleaner.max.compaction.lag.ms").Used(),
        IntKey("max.message.bytes", "1048588", AtLeast(0), Medium, ClusterWide,
            "Maximum size of a record batch, including its 12 leading bytes.").DefaultsTo("message.max.bytes").Used(),
        LongKey("message.timestamp.after.max.ms", "3600000", AtLeast(0), Medium, ClusterWide,
            "How far a record's timestamp may be ahead of the broker's clock.")
            .DefaultsTo("log.message.timestamp.after.max.ms").Used(),
        LongKey("message.timestamp.before.max.ms", "9223372036854775807", AtLeast(0), Medium, ClusterWide,
            "How far a record's timestamp may be behind the broker's clock.")
            .DefaultsTo("log.message.timestamp.before.max.ms").Used(),
        TextKey("message.timestamp.type", "CreateTime", OneOf("CreateTime", "LogAppendTime"), Medium, ClusterWide,
            "CreateTime keeps the producer's timestamp; LogAppendTime uses the broker's time of the append.")
            .DefaultsTo("log.message.timestamp.type").Used(),
        DoubleKey("min.cleanable.dirty.ratio", "0.5", Fraction(0, 1), Medium, ClusterWide,
            "Minimum ratio of uncompacted bytes at which a log is "
            + "compacted.").DefaultsTo("log.cleaner.min.cleanable.ratio")
            .Used(),
        LongKey("min.compaction.lag.ms", "0", AtLeast(0), Medium, ClusterWide,
            "Minimum time that a record stays uncompacted.").DefaultsTo("log.cleaner.min.compaction.lag.ms").Used(),
        IntKey("min.insync.replicas", "1", AtLeast(1), Medium, ClusterWide,
            "In-sync replicas that a write with acks=all needs.").DefaultsTo("min.insync.replicas").Used(),
        BooleanKey("preallocate", "false", Medium, ClusterWide,
            "Preallocate a segment's full size when it is created.").DefaultsTo("log.preallocate").Used(),
        BooleanKey(TieringRules.SnapshotKey, "false", Internal, ClusterWide,
            "Keep a snapshot of this compacted topic in the object store, for a restore.").Used(),
        BooleanKey("remote.log.copy.disable", "false", Medium, ClusterWide,
            "Stop copying the segments of a tiered topic to remote storage.").Used(),
        BooleanKey("remote.log.delete.on.disable", "false", Medium, ClusterWide,
            "Remove the remote data when tiering is switched off.").Used(),
        BooleanKey("remote.storage.enable", "false", Medium, ClusterWide,
            "Tier the topic to remote storage.").Used(),
        LongKey("retention.bytes", "-1", Any, Medium, ClusterWide,
            "Retention by size: the oldest segments of a larger partition are deleted; -1 means no limit.")
            .DefaultsTo("log.retention.bytes").Used(),
        LongKey("retention.ms", "604800000", AtLeast(-1), Medium, ClusterWide,
            "Retention by time: older segments are deleted; -1 means no limit.").DefaultsTo("log.retention.ms").Used(),
        IntKey("segment.bytes", "1073741824", AtLeast(14), Medium, ClusterWide,
            "A segment rolls when the next batch would take it past this size.").DefaultsTo("log.segment.bytes").Used(),
        IntKey("segment.index.bytes", "10485760", AtLeast(4), Medium, ClusterWide,
            "Size of an index file at which its segment rolls.").DefaultsTo("log.index.size.max.bytes").Used(),
        LongKey("segment.jitter.ms", "0", AtLeast(0), Medium, ClusterWide,
            "Maximum random jitter subtracted from segment.ms.").DefaultsTo("log.roll.jitter.ms").Used(),
        LongKey("segment.ms", "604800000", AtLeast(1), Medium, ClusterWide,
            "A segment rolls when it is this old. Unless this key, log.roll.ms or log.roll.hours is set, it also rolls "
            + "by retention.ms.").DefaultsTo("log.roll.ms").Used(),
        BooleanKey("unclean.leader.election.enable", "false", Medium, ClusterWide,
            "Elect an out-of-sync replica as leader when no in-sync replica is left; records may be lost.")
            .DefaultsTo("unclean.leader.election.enable").Used(),
        LongKey("remote.copy.lag.bytes", "-1", AtLeast(-1), Internal, ClusterWide,
            "Bytes that follow a segment before its upload.").WithoutEffect("a closed segment is uploaded at once"),
        LongKey("remote.copy.lag.ms", "0", AtLeast(-1), Internal, ClusterWide,
            "Age of a segment before its upload.").WithoutEffect("a closed segment is uploaded at once"),
        BooleanKey("errors.deadletterqueue.group.enable", "false", Internal, ClusterWide,
            "Let share groups name this topic in errors.deadletterqueue.topic.name.").Used(),
    ];
}
