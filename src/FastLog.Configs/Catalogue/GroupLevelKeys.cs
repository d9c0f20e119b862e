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
            "The topic that gets the records which a share group rejects or gives up; empty for none.").Used(),
        IntKey("fastlog.share.delivery.delay.ms", "0", AtLeast(0), Medium, ClusterWide,
            "How long after its timestamp a record is first given to a share group.").Used(),
        IntKey("fastlog.share.retry.backoff.max.ms", "60000", AtLeast(0), Medium, ClusterWide,
            "Where the doubling of fastlog.share.retry.backoff.ms ends.").Used(),
        IntKey("fastlog.share.retry.backoff.ms", "0", AtLeast(0), Medium, ClusterWide,
            "The pause before a share group is given a record again; it doubles with every try.").Used(),
        TextKey("share.auto.offset.reset", "latest", OffsetReset, Medium, ClusterWide,
            "Where a share group without a position starts: earliest, latest, or by_duration: "
            + "and an ISO 8601 duration.").Used(),
        IntKey("share.delivery.count.limit", "5", Between(1, 1000), Medium, ClusterWide,
            "Deliveries of a record before a share group gives it up.").Used()
            .DefaultsTo("group.share.delivery.count.limit"),
        IntKey("share.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ClusterWide,
            "Heartbeat interval of the members of a share group.").Used()
            .DefaultsTo("group.share.heartbeat.interval.ms"),
        TextKey("share.isolation.level", "read_uncommitted", OneOf("read_committed", "read_uncommitted"), Medium,
            ClusterWide, "Whether a share group is given the records of open and aborted transactions.").Used(),
        IntKey("share.partition.max.record.locks", "2000", Between(1, 100000), Medium, ClusterWide,
            "Records of a partition that a share group has been given and has not finished.").Used()
            .DefaultsTo("group.share.partition.max.record.locks"),
        IntKey("share.record.lock.duration.ms", "30000", AtLeast(1000), Medium, ClusterWide,
            "How long a member of a share group holds a record it was given.").Used()
            .DefaultsTo("group.share.record.lock.duration.ms"),
        IntKey("share.session.timeout.ms", "45000", AtLeast(1), Medium, ClusterWide,
            "Session timeout of the members of a share group.").Used().DefaultsTo("group.share.session.timeout.ms"),
    ];
}
