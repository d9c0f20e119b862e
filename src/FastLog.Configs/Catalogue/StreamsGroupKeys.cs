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
    ];
}
