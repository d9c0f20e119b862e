using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Consumer groups, share groups and __consumer_offsets.</summary>
internal static class GroupKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey("offset.metadata.max.bytes", "4096", Any, High, ReadOnly,
            "Maximum size of the metadata that a client may attach to a committed offset.").Used(),
        IntKey("offsets.commit.timeout.ms", "5000", AtLeast(1), High, ReadOnly,
            "How long an offset commit waits for its replicas.")
            .WithoutEffect("a commit waits until it is on the replicas' disks, or the broker loses leadership"),
        IntKey("offsets.load.buffer.size", "5242880", AtLeast(1), High, ReadOnly,
            "Bytes read at once when offsets are loaded.").Used(),
        LongKey("offsets.retention.check.interval.ms", "600000", AtLeast(1), High, ReadOnly,
            "How often to check for expired offsets.").Used(),
        IntKey("offsets.retention.minutes", "10080", AtLeast(1), High, ReadOnly,
            "How long a group's offsets are retained after it becomes empty.").Used(),
        IntKey("offsets.topic.compression.codec", "0", Between(0, 4), High, ReadOnly,
            "Codec id of __consumer_offsets: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.").Used(),
        IntKey("offsets.topic.num.partitions", "50", AtLeast(1), High, ReadOnly,
            "Partitions of __consumer_offsets.").Used(),
        ShortKey("offsets.topic.replication.factor", "3", AtLeast(1), High, ReadOnly,
            "Replication factor of __consumer_offsets. A smaller cluster adds replicas as brokers join.").Used(),
        IntKey("offsets.topic.segment.bytes", "104857600", AtLeast(1), High, ReadOnly,
            "Segment size of __consumer_offsets.").Used(),
        IntKey("group.coordinator.threads", "4", AtLeast(1), High, ReadOnly,
            "Threads of the group coordinator."),
        IntKey("group.coordinator.append.linger.ms", "5", AtLeast(-1), Medium, ReadOnly,
            "How long the group coordinator batches writes."),
        ListKey("group.coordinator.rebalance.protocols", "classic,consumer,streams",
            OneOf("consumer", "classic", "share", "streams"), Medium, ReadOnly,
            "Enabled rebalance protocols.").Used(),
        IntKey("group.initial.rebalance.delay.ms", "3000", Any, Medium, ReadOnly,
            "How long the first rebalance of an empty group waits for more members.").Used(),
        IntKey("group.max.session.timeout.ms", "1800000", Any, Medium, ReadOnly,
            "Maximum session timeout of a classic group member.").Used(),
        IntKey("group.min.session.timeout.ms", "6000", Any, Medium, ReadOnly,
            "Minimum session timeout of a classic group member.").Used(),
        IntKey("group.max.size", "2147483647", AtLeast(1), Medium, ReadOnly,
            "Maximum number of members in a classic group.").Used(),
        ListKey("group.consumer.assignors", "uniform,range", OneOf(
                "uniform", "range",
                "org.apache.kafka.coordinator.group.assignor.UniformAssignor",
                "org.apache.kafka.coordinator.group.assignor.RangeAssignor"), Medium, ReadOnly,
            "Server-side assignors; the first is the default.").Used(),
        IntKey("group.consumer.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Heartbeat interval of consumer group members.").Used(),
        IntKey("group.consumer.max.heartbeat.interval.ms", "15000", AtLeast(1), Medium, ReadOnly,
            "Maximum heartbeat interval of a consumer group.").Used(),
        IntKey("group.consumer.max.session.timeout.ms", "60000", AtLeast(1), Medium, ReadOnly,
            "Maximum session timeout of a consumer group.").Used(),
        IntKey("group.consumer.max.size", "2147483647", AtLeast(1), Medium, ReadOnly,
            "Maximum number of members in a consumer group.").Used(),
        TextKey("group.consumer.migration.policy", "bidirectional",
            OneOfAnyCase("DISABLED", "DOWNGRADE", "UPGRADE", "BIDIRECTIONAL"), Medium, ReadOnly,
            "In which directions a running group may migrate between the classic and consumer protocols.").Used(),
        IntKey("group.consumer.min.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Minimum heartbeat interval of a consumer group.").Used(),
        IntKey("group.consumer.min.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Minimum session timeout of a consumer group.").Used(),
        IntKey("group.consumer.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Session timeout of consumer group members.").Used(),
        IntKey("group.coordinator.background.threads", "2", AtLeast(1), Medium, ReadOnly,
            "Background threads of the group coordinator."),
        IntKey("group.coordinator.cached.buffer.max.bytes", "1048588", AtLeast(524288), Medium, ClusterWide,
            "Largest buffer that the group coordinator keeps for reuse."),
    ];
}
