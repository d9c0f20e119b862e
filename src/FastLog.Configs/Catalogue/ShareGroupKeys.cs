using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Share groups (KIP-932) and their state topic.</summary>
internal static class ShareGroupKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        ListKey("group.share.assignors", "simple", Any, Medium, ReadOnly,
            "Server-side assignors of share groups."),
        IntKey("group.share.delivery.count.limit", "5", Between(2, 10), Medium, ReadOnly,
            "Maximum delivery attempts for a record in a share group.").Used(),
        BooleanKey("group.share.enable", "false", Internal, ReadOnly,
            "Enables share groups in Kafka below share.version 1."),
        IntKey("group.share.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Heartbeat interval of share group members.").Used(),
        IntKey("group.share.initialize.retry.interval.ms", "30000", AtLeast(1), Internal, ReadOnly,
            "Pause before the state of a share partition is initialized again."),
        ShortKey("group.share.max.groups", "10", Between(1, 100), Medium, ReadOnly,
            "Maximum number of share groups."),
        IntKey("group.share.max.heartbeat.interval.ms", "15000", AtLeast(1), Medium, ReadOnly,
            "Maximum heartbeat interval of a share group.").Used(),
        IntKey("group.share.max.record.lock.duration.ms", "60000", Between(30000, 3600000), Medium, ReadOnly,
            "Maximum record lock duration of a share group.").Used(),
        IntKey("group.share.max.session.timeout.ms", "60000", AtLeast(1), Medium, ReadOnly,
            "Maximum session timeout of a share group.").Used(),
        IntKey("group.share.max.share.sessions", "2000", AtLeast(1), Medium, ReadOnly,
            "Maximum number of share sessions on a broker: one for each member that fetches from it.").Used(),
        IntKey("group.share.max.size", "200", Between(1, 1000), Medium, ReadOnly,
            "Maximum number of members in a share group.").Used(),
        IntKey("group.share.min.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Minimum heartbeat interval of a share group.").Used(),
        IntKey("group.share.min.record.lock.duration.ms", "15000", Between(1000, 30000), Medium, ReadOnly,
            "Minimum record lock duration of a share group.").Used(),
        IntKey("group.share.min.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Minimum session timeout of a share group.").Used(),
        IntKey("group.share.partition.max.record.locks", "2000", Between(100, 100000), Medium, ReadOnly,
            "Maximum number of delivered but unfinished records per partition of a share group.").Used(),
        TextKey("group.share.persister.class.name", "org.apache.kafka.server.share.persister.DefaultStatePersister",
            Any, Internal, ReadOnly, "The class that stores share state in Kafka."),
        IntKey("group.share.record.lock.duration.ms", "30000", Between(1000, 3600000), Medium, ReadOnly,
            "How long a share group member holds the lock on an acquired record.").Used(),
        IntKey("group.share.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Session timeout of share group members.").Used(),
        IntKey("share.coordinator.append.linger.ms", "-1", AtLeast(-1), Medium, ReadOnly,
            "How long the share coordinator batches writes."),
        IntKey("share.coordinator.cold.partition.snapshot.interval.ms", "300000", AtLeast(1), Internal, ReadOnly,
            "Time between snapshots of a share partition that does not change."),
        IntKey("share.coordinator.load.buffer.size", "5242880", AtLeast(1), High, ReadOnly,
            "Bytes read at once when share state is loaded.").Used(),
        IntKey("share.coordinator.snapshot.update.records.per.snapshot", "500", AtLeast(0), Medium, ReadOnly,
            "Updates between two snapshots of share state."),
        IntKey("share.coordinator.state.topic.compression.codec", "0", Between(0, 4), High, ReadOnly,
            "Codec id of the share state topic.").Used(),
        ShortKey("share.coordinator.state.topic.min.isr", "2", AtLeast(1), High, ReadOnly,
            "In-sync replicas that a write to the share state topic needs.").Used(),
        IntKey("share.coordinator.state.topic.num.partitions", "50", AtLeast(1), High, ReadOnly,
            "Partitions of the share state topic.").Used(),
        IntKey("share.coordinator.state.topic.prune.interval.ms", "300000", AtLeast(1), Internal, ReadOnly,
            "How often redundant records are deleted from the share state topic, unless it is compacted.").Used(),
        ShortKey("share.coordinator.state.topic.replication.factor", "3", AtLeast(1), High, ReadOnly,
            "Replication factor of the share state topic.").Used(),
        IntKey("share.coordinator.state.topic.segment.bytes", "104857600", AtLeast(1), High, ReadOnly,
            "Segment size of the share state topic.").Used(),
        IntKey("share.coordinator.threads", "1", AtLeast(1), Medium, ReadOnly,
            "Threads of the share coordinator."),
        IntKey("share.coordinator.write.timeout.ms", "5000", AtLeast(1), High, ReadOnly,
            "How long a write of share state waits for its replicas.").Used(),
    ];
}
