using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>What can be set for one group. Keys that begin with "fastlog." are not Kafka's.</summary>
internal static class GroupLevelKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey("consumer.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ClusterWide,
            "Heartbeat interval of the members of a consumer group.").Used()
            .DefaultsTo("group.consumer.heartbeat.interval.ms"),
        IntKey("consumer.session.timeout.ms", "45000", AtLeast(1), Medium, ClusterWide,
            "Session timeout of the members of a consumer group.").Used()
            .DefaultsTo("group.consumer.session.timeout.ms"),
        TextKey(GroupConfig.DeadLetterTopicKey, "", OptionalUserTopic, Medium, ClusterWide,
            "Dead letter topic for records that are rejected or reach the delivery limit; empty for none.").Used(),
        IntKey("fastlog.share.delivery.delay.ms", "0", AtLeast(0), Medium, ClusterWide,
            "Delay between a record's timestamp and its first delivery to a share group.").Used(),
        IntKey("fastlog.share.retry.backoff.max.ms", "60000", AtLeast(0), Medium, ClusterWide,
            "Upper limit for fastlog.share.retry.backoff.ms as it doubles. FastLog's own workers get 25000 unless the "
            + "group sets one of the two keys.").Used(),
        IntKey("fastlog.share.retry.backoff.ms", "0", AtLeast(0), Medium, ClusterWide,
            "Backoff before a record is redelivered to a share group; it doubles with every attempt. Unless it is "
            + "set, FastLog's own workers get 1000.").Used(),
        TextKey("share.auto.offset.reset", "latest", OffsetReset, Medium, ClusterWide,
            "Where a share group without a start offset begins: earliest, latest, or by_duration: and an ISO 8601 "
            + "duration.").Used(),
        IntKey("share.delivery.count.limit", "5", Between(1, 1000), Medium, ClusterWide,
            "Maximum delivery attempts for a record in a share group. Unless the group or the node sets a limit, "
            + "FastLog's own workers get 30.").Used()
            .DefaultsTo("group.share.delivery.count.limit"),
        IntKey("share.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ClusterWide,
            "Heartbeat interval of the members of a share group.").Used()
            .DefaultsTo("group.share.heartbeat.interval.ms"),
        TextKey("share.isolation.level", "read_uncommitted", OneOf("read_committed", "read_uncommitted"), Medium,
            ClusterWide, "Whether a share group receives the records of open and aborted transactions. Unless it is "
            + "set, FastLog's own workers get read_committed.").Used(),
        IntKey("share.partition.max.record.locks", "2000", Between(1, 100000), Medium, ClusterWide,
            "Maximum number of delivered but unfinished records per partition of a share group.").Used()
            .DefaultsTo("group.share.partition.max.record.locks"),
        IntKey("share.record.lock.duration.ms", "30000", AtLeast(1000), Medium, ClusterWide,
            "How long a share group member holds the lock on an acquired record.").Used()
            .DefaultsTo("group.share.record.lock.duration.ms"),
        IntKey("share.session.timeout.ms", "45000", AtLeast(1), Medium, ClusterWide,
            "Session timeout of the members of a share group.").Used().DefaultsTo("group.share.session.timeout.ms"),
        BooleanKey("share.renew.acknowledge.enable", "true", Medium, ClusterWide,
            "Whether the members of a share group may renew their locks.").Used(),
        TextKey("errors.deadletterqueue.topic.name", "", OptionalUserTopic, Medium, ClusterWide,
            "Topic for dead letters in Kafka's format, unless fastlog.share.dead.letter.topic is set.").Used(),
        BooleanKey("errors.deadletterqueue.copy.record.enable", "false", Medium, ClusterWide,
            "Whether dead letters in Kafka's format have the record's key and value.").Used(),
    ];
}
