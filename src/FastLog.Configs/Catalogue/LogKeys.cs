using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Logs on disk: directories, segments, flushing, retention.</summary>
internal static class LogKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        TextKey("log.dir", null, Any, High, ReadOnly,
            "A single log directory; log.dirs overrides it.").Used(),
        TextKey("log.dirs", "./fastlog-data", Any, High, ReadOnly,
            "Log directories, separated by commas.").Used(),
        LongKey("log.dir.failure.timeout.ms", "30000", AtLeast(1), Low, ReadOnly,
            "How long a broker keeps running while it cannot report a failed log directory to the controller."),
        IntKey("log.segment.bytes", "1073741824", AtLeast(14), High, ClusterWide,
            "A segment rolls when the next batch would take it past this size.").Used(),
        LongKey("log.roll.ms", null, AtLeast(1), High, ClusterWide,
            "A segment rolls when it is this old.").Used(),
        IntKey("log.roll.hours", "168", AtLeast(1), High, ReadOnly,
            "Age at which a segment rolls, in hours; log.roll.ms overrides it.").Used(),
        LongKey("log.roll.jitter.ms", null, AtLeast(0), High, ClusterWide,
            "Maximum random jitter subtracted from the age at which a segment rolls.").Used(),
        IntKey("log.roll.jitter.hours", "0", AtLeast(0), High, ReadOnly,
            "Maximum jitter of segment rolls, in hours; log.roll.jitter.ms overrides it.").Used(),
        IntKey("log.index.interval.bytes", "4096", AtLeast(0), Medium, ClusterWide,
            "Log bytes between two entries of a sparse index.").Used(),
        IntKey("log.index.size.max.bytes", "10485760", AtLeast(4), Medium, ClusterWide,
            "Size of an index file at which its segment rolls.").Used(),
        BooleanKey("log.preallocate", "false", Medium, ClusterWide,
            "Preallocate a segment's full size when it is created.").Used(),
        LongKey("log.segment.delete.delay.ms", "60000", AtLeast(0), High, ClusterWide,
            "How long a removed segment stays on disk under its .deleted name.").Used(),
        LongKey("log.initial.task.delay.ms", "30000", AtLeast(0), Internal, ReadOnly,
            "Delay after startup before retention first runs.").Used(),
        LongKey("log.flush.interval.messages", "1", AtLeast(1), High, ClusterWide,
            "Number of records after which a log is flushed. FastLog's default of 1 flushes every write before "
            + "acknowledging it, with group commit; Kafka's 9223372036854775807 leaves flushing to the operating "
            + "system.").Used(),
        LongKey("log.flush.interval.ms", null, Any, High, ClusterWide,
            "Maximum time that a record stays unflushed; a negative value means no limit.").Used(),
        LongKey("log.flush.scheduler.interval.ms", "9223372036854775807", Any, High, ReadOnly,
            "Used as log.flush.interval.ms where that is not set.").Used(),
        IntKey("log.flush.offset.checkpoint.interval.ms", "60000", AtLeast(0), High, ReadOnly,
            "How often recovery points are checkpointed.").Used(),
        IntKey("log.flush.start.offset.checkpoint.interval.ms", "60000", AtLeast(0), High, ReadOnly,
            "How often log start offsets are checkpointed.")
            .WithoutEffect("they are checkpointed whenever they change"),
        IntKey("log.flush.journal.bytes", "536870912", Between(0, 1073741824), Medium, ReadOnly,
            "FastLog's own: the most bytes of each log directory's commit journal, which makes small writes to many "
            + "partitions durable with one fdatasync; 0 syncs each partition separately.").Used(),
        TextKey("log.flush.journal.dir", null, Any, Low, ReadOnly,
            "FastLog's own: an existing directory on another device for the commit journals. After a crash it holds "
            + "acknowledged records, so it must last like log.dirs. Unset, each lies in its log directory.").Used(),
        LongKey("log.disk.bytes.per.second", "0", AtLeast(0), Low, ClusterWide,
            "FastLog's own: the bytes per second that each disk of the broker can read and write; 0 if unknown. "
            + "Scheduling and capacity estimates start from it, and follow measurements that contradict it. Failover "
            + "uses it too.").Used(),
        LongKey("log.disk.iops", "0", AtLeast(0), Low, ClusterWide,
            "FastLog's own: the reads and writes per second that each disk of the broker can do; 0 if unknown. "
            + "Scheduling and capacity estimates start from it, and follow measurements that contradict it.").Used(),
        IntKey("log.flush.latency.max.ms", "100", Between(0, 1000), Medium, ClusterWide,
            "FastLog's own: the produce latency up to which a saturated disk may let small batches queue, so that it "
            + "writes records once instead of twice. Lower values leave less of the disk for backlogs.").Used(),
        IntKey("log.flush.backoff.ms", "0", Between(0, 100), Medium, ReadOnly,
            "FastLog's own: the disk takes up new commits at most this often. Small writes then share more syncs "
            + "and cost less, and each may wait up to that much longer for its acknowledgement.").Used(),
        IntKey("log.cache.tail.bytes", "-1", AtLeast(-1), Low, ReadOnly,
            "FastLog's own: how much of a segment's end stays in the page cache once it is synced; -1 leaves that " +
            "to the system. Writes cost less, and consumers that lag by more read from the disk.").Used(),
        IntKey("log.append.buffer.bytes", "268435456", Between(0, 1073741824), Low, ReadOnly,
            "FastLog's own: the most memory in each log directory for the newest records of partitions, which "
            + "are read from there and written in large pieces; 0 writes each append at once. The default "
            + "follows the machine, and all directories share 1/32 of its memory at most.").Used(),
        LongKey("log.append.history.bytes", "0", Between(0, 1L << 40), Low, ReadOnly,
            "FastLog's own: further memory in each log directory for recent records that have bypassed the page cache, "
            + "so that a consumer that pauses needs no disk. The kernel takes it back when memory is short. Unless "
            + "log.append.buffer.bytes is set, the directories share half of a memory of 1 GiB or more.").Used(),
        BooleanKey("log.direct.write.enable", "true", Low, ReadOnly,
            "FastLog's own: whether a busy partition is written past the page cache on a follower, at high "
            + "rates or near the disk's limit. That saves CPU and IOPS, and a consumer that starts later reads from "
            + "the disk.").Used(),
        IntKey("log.index.cache.bytes", "33554432", AtLeast(0), Low, ReadOnly,
            "FastLog's own: the most memory in each log directory for the index pages that fetches search.").Used(),
        IntKey("num.sync.threads.per.data.dir", "16", Between(1, 256), Low, ReadOnly,
            "FastLog's own: how many threads sync the segments of a group commit in each log directory where the "
            + "kernel refuses asynchronous I/O. With 1, segments are always synced one after the other.").Used(),
        LongKey("log.scrub.period.ms", "604800000", AtLeastOr(1000, -1), Medium, ClusterWide,
            "FastLog's own: the broker reads and checks every segment once in this time, and repairs damage from other "
            + "replicas; -1 turns that pass off.").Used(),
        LongKey("log.scrub.io.max.bytes.per.second", "33554432", AtLeast(65536), Low, ClusterWide,
            "FastLog's own: the most that scrubbing reads. It reads only as fast as its period needs.").Used(),
        LongKey("log.retention.bytes", "-1", Any, High, ClusterWide,
            "Retention by size: the oldest segments of a larger partition are deleted; -1 means no limit.").Used(),
        LongKey("log.retention.ms", null, TimeOrNoLimit, High, ClusterWide,
            "Retention by time: older segments are deleted; -1 means no limit.").Used(),
        IntKey("log.retention.minutes", null, Any, High, ReadOnly,
            "Retention time in minutes; log.retention.ms overrides it.").Used(),
        IntKey("log.retention.hours", "168", Any, High, ReadOnly,
            "Retention time in hours; log.retention.minutes and log.retention.ms override it.").Used(),
        LongKey("log.retention.check.interval.ms", "300000", AtLeast(1), Medium, ReadOnly,
            "How often to check for segments whose retention has expired.").Used(),
        ListKey("log.cleanup.policy", "delete", OneOf("compact", "delete"), Medium, ClusterWide,
            "What happens to old segments: delete, compact, or both.").Used(),
        IntKey("producer.id.expiration.ms", "86400000", AtLeast(1), Low, ClusterWide,
            "A partition drops the state of an idempotent producer that has been idle for this long.").Used(),
        IntKey("producer.id.expiration.check.interval.ms", "600000", AtLeast(1), Internal, ReadOnly,
            "How often to check for expired producer ids.").Used(),
    ];
}
