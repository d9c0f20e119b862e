using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Tiered storage (KIP-405).</summary>
internal static class TieringKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey("remote.log.storage.system.enable", "false", Medium, ReadOnly,
            "Enable tiered storage."),
        IntKey("remote.fetch.max.wait.ms", "500", AtLeast(1), Medium, ClusterWide,
            "How long a fetch waits for remote data."),
        LongKey("remote.list.offsets.request.timeout.ms", "30000", AtLeast(1), Medium, ClusterWide,
            "How long ListOffsets waits for remote data."),
        LongKey("remote.log.index.file.cache.total.size.bytes", "1073741824", AtLeast(1), Low, ClusterWide,
            "Disk space for cached remote indexes."),
        IntKey("remote.log.manager.copier.thread.pool.size", "10", AtLeast(1), Medium, ClusterWide,
            "Threads that copy segments to remote storage."),
        LongKey("remote.log.manager.copy.max.bytes.per.second", "9223372036854775807", AtLeast(1), Medium,
            ClusterWide,
            "Maximum bytes per second copied to remote storage."),
        IntKey("remote.log.manager.copy.quota.window.num", "11", AtLeast(1), Medium, ReadOnly,
            "Samples kept for this remote storage quota."),
        IntKey("remote.log.manager.copy.quota.window.size.seconds", "1", AtLeast(1), Medium, ReadOnly,
            "Length of one quota sample, in seconds."),
        IntKey("remote.log.manager.expiration.thread.pool.size", "10", AtLeast(1), Medium, ClusterWide,
            "Threads that remove expired remote segments."),
        LongKey("remote.log.manager.fetch.max.bytes.per.second", "9223372036854775807", AtLeast(1), Medium,
            ClusterWide,
            "Maximum bytes per second read from remote storage."),
        IntKey("remote.log.manager.fetch.quota.window.num", "11", AtLeast(1), Medium, ReadOnly,
            "Samples kept for this remote storage quota."),
        IntKey("remote.log.manager.fetch.quota.window.size.seconds", "1", AtLeast(1), Medium, ReadOnly,
            "Length of one quota sample, in seconds."),
        LongKey("remote.log.manager.task.interval.ms", "30000", AtLeast(1), Low, ReadOnly,
            "How often remote storage tasks run."),
        IntKey("remote.log.manager.follower.thread.pool.size", "2", AtLeast(1), Medium, ClusterWide,
            "Threads that find out for followers how far remote storage reaches."),
        IntKey("remote.log.manager.thread.pool.size", "2", AtLeast(1), Medium, ReadOnly,
            "Threads that handle leadership changes for remote storage."),
        IntKey("remote.log.metadata.custom.metadata.max.bytes", "128", AtLeast(0), Low, ReadOnly,
            "Largest custom metadata of a remote segment."),
        TextKey("remote.log.metadata.manager.class.name",
            "org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager", NonEmpty,
            Medium, ReadOnly,
            "Class that keeps the metadata of remote segments."),
        TextKey("remote.log.metadata.manager.class.path", null, Any, Medium, ReadOnly,
            "Class path of the remote log metadata manager."),
        TextKey("remote.log.metadata.manager.impl.prefix", "rlmm.config.", NonEmpty, Medium, ReadOnly,
            "Prefix of the keys passed to the remote log metadata manager."),
        TextKey("remote.log.metadata.manager.listener.name", null, NonEmpty, Medium, ReadOnly,
            "Listener that the remote log metadata manager uses."),
        IntKey("remote.log.reader.max.pending.tasks", "100", AtLeast(1), Medium, ReadOnly,
            "Maximum number of queued remote reads."),
        IntKey("remote.log.reader.threads", "10", AtLeast(1), Medium, ClusterWide,
            "Threads that read from remote storage."),
        TextKey("remote.log.storage.manager.class.name", null, NonEmpty, Medium, ReadOnly,
            "Class that moves segments to remote storage."),
        TextKey("remote.log.storage.manager.class.path", null, Any, Medium, ReadOnly,
            "Class path of the remote storage manager."),
        TextKey("remote.log.storage.manager.impl.prefix", "rsm.config.", NonEmpty, Medium, ReadOnly,
            "Prefix of the keys passed to the remote storage manager."),
        LongKey("log.local.retention.bytes", "-2", AtLeast(-2), Medium, ClusterWide,
            "Local retention by size of a tiered partition; -2 means log.retention.bytes."),
        LongKey("log.local.retention.ms", "-2", AtLeast(-2), Medium, ClusterWide,
            "Local retention by time of a tiered partition; -2 means log.retention.ms."),
    ];
}
