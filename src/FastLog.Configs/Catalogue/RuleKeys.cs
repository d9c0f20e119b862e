using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>The rules that new topics and changes of topics must keep.</summary>
internal static class RuleKeys
{
    public static ConfigDefinition[] All { get; } =
    [
        IntKey(TopicPolicy.ReplicasKey, "1", Between(1, short.MaxValue), Medium, ClusterWide,
            "The lowest replication factor that a topic may get.").Used(),
        IntKey(TopicPolicy.InSyncKey, "1", Between(1, short.MaxValue), Medium, ClusterWide,
            "The lowest min.insync.replicas that a topic may get. It needs as many replicas too.").Used(),
        IntKey(TopicPolicy.PartitionsKey, "-1", AtLeastOr(1, -1), Medium, ClusterWide,
            "The most partitions that a topic may get; -1 for no limit.").Used(),
        LongKey(TopicPolicy.ShortestKey, "0", AtLeast(0), Medium, ClusterWide,
            "The shortest retention.ms that a topic may get.").Used(),
        LongKey(TopicPolicy.LongestKey, "-1", AtLeast(-1), Medium, ClusterWide,
            "The longest retention.ms that a topic may get; -1 for no limit.").Used(),
        LongKey(TopicPolicy.BytesKey, "-1", AtLeast(-1), Medium, ClusterWide,
            "The largest retention.bytes that a topic may get; -1 for no limit.").Used(),
        TextKey(TopicPolicy.NameKey, "", Any, Medium, ClusterWide,
            "A regular expression that the whole name of a new topic must match; empty for any name.").Used(),
        TextKey(TopicPolicy.ExemptKey, "", Any, Medium, ClusterWide,
            "A regular expression for the whole names of topics to which no rule applies.").Used(),
    ];
}
