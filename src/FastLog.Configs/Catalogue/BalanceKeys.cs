using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Which brokers get replicas, and automatic balancing.</summary>
internal static class BalanceKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey("auto.balance.enable", "false", Medium, ClusterWide,
            "Let the active controller move replicas and leaders to keep the brokers balanced.").Used(),
        LongKey("auto.balance.interval.ms", "60000", Between(100, int.MaxValue), Low, ClusterWide,
            "How often automatic balancing plans, and how long it pauses after a reassignment.").Used(),
        LongKey("auto.balance.broker.gone.ms", "900000", AtLeastOr(1000, -1), Medium, ClusterWide,
            "How long a broker may be down before its replicas are copied to others; -1 for ever.").Used(),
        IntKey("auto.balance.disk.percent.max", "85", Between(20, 100), Medium, ClusterWide,
            "How full a disk may be before replicas are moved off it.").Used(),
        LongKey("auto.balance.throttle.bytes.per.second", "52428800", AtLeast(1), Medium, ClusterWide,
            "Maximum bytes per second that automatic balancing copies from and to each broker.").Used(),
        ListKey("auto.balance.excluded.topics", "", Any, Low, ClusterWide,
            "Topics that automatic balancing never touches.").Used(),
        TextKey(BalanceConfig.PlanKey, null, Any, Internal, ClusterWide,
            "The plan that automatic balancing is carrying out. The controller writes it.").Used(),
        ListKey(BalanceConfig.CordonKey, "", Any, Medium, PerBroker,
            "Log directories that get no new replicas; * for the whole broker. Below metadata.version 30, only * "
            + "counts, and only when it is set at run time.").Used(),
    ];
}
