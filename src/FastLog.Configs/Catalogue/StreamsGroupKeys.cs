using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Streams groups (KIP-1071).</summary>
internal static class StreamsGroupKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey("group.streams.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Heartbeat interval of streams group members.").Used(),
        IntKey("group.streams.initial.rebalance.delay.ms", "3000", AtLeast(0), Medium, ReadOnly,
            "How long an empty streams group waits for more members before it assigns tasks.").Used(),
        IntKey("group.streams.max.heartbeat.interval.ms", "15000", AtLeast(1), Medium, ReadOnly,
            "Maximum heartbeat interval of a streams group.").Used(),
        IntKey("group.streams.max.session.timeout.ms", "60000", AtLeast(1), Medium, ReadOnly,
            "Maximum session timeout of a streams group.").Used(),
        IntKey("group.streams.max.size", "2147483647", AtLeast(1), Medium, ReadOnly,
            "Maximum number of members in a streams group.").Used(),
        IntKey("group.streams.max.standby.replicas", "2", AtLeast(0), Medium, ReadOnly,
            "Maximum number of standby replicas that a streams group may be given.").Used(),
        IntKey("group.streams.min.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ReadOnly,
            "Minimum heartbeat interval of a streams group.").Used(),
        IntKey("group.streams.min.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Minimum session timeout of a streams group.").Used(),
        IntKey("group.streams.num.standby.replicas", "0", AtLeast(0), Medium, ReadOnly,
            "Standby replicas of each stateful task of a streams group.").Used(),
        IntKey("group.streams.session.timeout.ms", "45000", AtLeast(1), Medium, ReadOnly,
            "Session timeout of streams group members.").Used(),
        LongKey("group.streams.acceptable.recovery.lag", "10000", AtLeast(0), Internal, ReadOnly,
            "Lag at which a warm-up task has caught up."),
        IntKey("group.streams.num.warmup.replicas", "2", AtLeast(0), Internal, ReadOnly,
            "Warm-up tasks of a streams group."),
        ListKey("group.streams.rack.aware.assignment.tags", "", Any, Medium, ReadOnly,
            "Client tags over which standby tasks are spread."),
        IntKey("group.streams.task.offset.interval.ms", "60000", AtLeast(1), Internal, ReadOnly,
            "How often members report the offsets of their tasks."),
        ListKey("group.streams.assignors", "sticky", Any, Medium, ReadOnly,
            "Task assignors of streams groups.").WithoutEffect("the sticky assignor is the only one"),
        IntKey("group.streams.max.warmup.replicas", "20", AtLeast(0), Internal, ReadOnly,
            "Maximum number of warm-up tasks that a streams group may be given."),
        IntKey("group.streams.min.task.offset.interval.ms", "15000", AtLeast(1), Internal, ReadOnly,
            "Minimum interval at which members report the offsets of their tasks."),
        ClassKey("group.streams.topology.description.plugin.class", null, Medium, ReadOnly,
            "The class that stores descriptions of topologies in Kafka."),
    ];

    /// <summary>What can be set for one group.</summary>
    public static ConfigDefinition[] OfGroup { get; } =
    [
        IntKey("streams.heartbeat.interval.ms", "5000", AtLeast(1), Medium, ClusterWide,
            "Heartbeat interval of the members of a streams group.").Used()
            .DefaultsTo("group.streams.heartbeat.interval.ms"),
        IntKey("streams.initial.rebalance.delay.ms", "3000", AtLeast(0), Medium, ClusterWide,
            "How long an empty streams group waits for more members before it assigns tasks.").Used()
            .DefaultsTo("group.streams.initial.rebalance.delay.ms"),
        IntKey("streams.num.standby.replicas", "0", AtLeast(0), Medium, ClusterWide,
            "Standby replicas of each stateful task of a streams group.").Used()
            .DefaultsTo("group.streams.num.standby.replicas"),
        IntKey("streams.session.timeout.ms", "45000", AtLeast(1), Medium, ClusterWide,
            "Session timeout of the members of a streams group.").Used()
            .DefaultsTo("group.streams.session.timeout.ms"),
        LongKey("streams.acceptable.recovery.lag", "10000", AtLeast(0), Internal, ClusterWide,
            "Lag at which a warm-up task has caught up."),
        IntKey("streams.num.warmup.replicas", "2", AtLeast(0), Internal, ClusterWide,
            "Warm-up tasks of a streams group."),
        ListKey("streams.rack.aware.assignment.tags", "", Any, Medium, ClusterWide,
            "Client tags over which standby tasks are spread."),
        IntKey("streams.task.offset.interval.ms", "60000", AtLeast(1), Internal, ClusterWide,
            "How often members report the offsets of their tasks."),
        TextKey("streams.assignor.name", null, Any, Medium, ClusterWide,
            "Task assignor of a streams group."),
    ];
}
