using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>When and where Kafka computes the assignments of each type of group (KIP-1263).</summary>
internal static class AssignmentKeys
{
    private const string Why = "a group is assigned in the heartbeat that finds it changed";

    private static readonly string[] Types = ["consumer", "share", "streams"];

    public static ConfigDefinition[] All { get; } = ForEachType(type =>
    [
        .. Shared("group.", type),
        IntKey($"group.{type}.max.assignment.interval.ms", "15000", AtLeast(0), Medium, ReadOnly,
            $"Maximum assignment interval of a {type} group."),
        IntKey($"group.{type}.min.assignment.interval.ms", "0", AtLeast(0), Medium, ReadOnly,
            $"Minimum assignment interval of a {type} group."),
    ]);

    /// <summary>What can be set for one group.</summary>
    public static ConfigDefinition[] OfGroup { get; } = ForEachType(type => Shared("", type));

    private static ConfigDefinition[] Shared(string prefix, string type) =>
    [
        IntKey($"{prefix}{type}.assignment.interval.ms", "1000", AtLeast(0), Medium, ClusterWide,
            $"Minimum time between two assignments of a {type} group."),
        BooleanKey($"{prefix}{type}.assignor.offload.enable", "true", Internal, ClusterWide,
            $"Compute the assignments of a {type} group on a background thread."),
    ];

    private static ConfigDefinition[] ForEachType(Func<string, ConfigDefinition[]> keysOf) =>
        [.. Types.SelectMany(keysOf).Select(key => key.WithoutEffect(Why))];
}
