using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Topics: how they come, go and what a batch may be.</summary>
internal static class TopicKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey("auto.create.topics.enable", "true", High, ReadOnly,
            "Create a topic when a client first asks for it by name.").Used(),
        BooleanKey("delete.topic.enable", "true", High, ReadOnly,
            "Allow topics to be deleted.").Used(),
        LongKey("delete.topic.retention.ms", "86400000", AtLeast(0), High, ClusterWide,
            "How long a deleted topic can be restored, unless its disks need the space earlier. 0 erases it at once. "
            + "Kafka does not know this key.").Used(),
        IntKey("num.partitions", "1", AtLeast(1), Medium, ReadOnly,
            "Default number of partitions for new topics.").Used(),
        IntKey("default.replication.factor", "3", Between(1, 32767), Medium, ReadOnly,
            "Replication factor of new topics. "
            + "If it is not set, a cluster with fewer brokers keeps fewer replicas.").Used(),
        IntKey("min.insync.replicas", "1", AtLeast(1), High, ClusterWide,
            "In-sync replicas that a write with acks=all needs. If it is not set, a new topic with three or more "
            + "replicas gets 2.").Used(),
        IntKey("message.max.bytes", "1048588", AtLeast(0), High, ClusterWide,
            "Maximum size of a record batch, including its 12 leading bytes.").Used(),
        TextKey("compression.type", "producer", OneOf("uncompressed", "zstd", "lz4", "snappy", "gzip", "producer"),
            High, ClusterWide,
            "Compression codec of stored batches; producer keeps each batch as it arrives.").Used(),
        IntKey("compression.gzip.level", "-1", BetweenOr(1, 9, -1), Medium, ClusterWide,
            "Compression level when the broker compresses with gzip.").Used(),
        IntKey("compression.lz4.level", "9", Between(1, 17), Medium, ClusterWide,
            "Compression level when the broker compresses with lz4.").Used(),
        IntKey("compression.zstd.level", "3", Between(-131072, 22), Medium, ClusterWide,
            "Compression level when the broker compresses with zstd.").Used(),
        BooleanKey("unclean.leader.election.enable", "false", High, ClusterWide,
            "Elect an out-of-sync replica as leader when no in-sync replica is left; records may be lost.").Used(),
        LongKey("unclean.leader.election.interval.ms", "300000", AtLeast(1), Internal, ReadOnly,
            "How often the controller checks for partitions that need an unclean leader election.").Used(),
        TextKey("log.message.timestamp.type", "CreateTime", OneOf("CreateTime", "LogAppendTime"), Medium, ClusterWide,
            "CreateTime keeps the producer's timestamp; LogAppendTime uses the broker's time of the append.").Used(),
        LongKey("log.message.timestamp.before.max.ms", "9223372036854775807", AtLeast(0), Medium, ClusterWide,
            "How far a record's timestamp may be behind the broker's clock.").Used(),
        LongKey("log.message.timestamp.after.max.ms", "3600000", AtLeast(0), Medium, ClusterWide,
            "How far a record's timestamp may be ahead of the broker's clock.").Used(),
    ];
}
