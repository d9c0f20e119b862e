using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Presence;
using FastLog.Operations.Zones;

namespace FastLog.Server.Commands.Health;

/// <summary>What <c>cluster health</c> has found out. Null means that a question was not asked, or not answered.
/// </summary>
/// <param name="Attendance">Which nodes are there.</param>
internal sealed record ClusterFacts(Attendance Attendance)
{
    /// <summary>The partitions of each topic, as the metadata has them.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<PartitionState>>? Partitions { get; init; }

    public IReadOnlyList<UnmetPreference>? UnmetPreferences { get; init; }

    public BalancingStatus? Balancing { get; init; }

    /// <summary>What the brokers that answer say of themselves.</summary>
    public IReadOnlyList<BrokerFacts> Brokers { get; init; } = [];

    /// <summary>The configs of at least one broker, by its id.</summary>
    public IReadOnlyDictionary<int, IReadOnlyList<ConfigEntry>> Configs { get; init; } =
        new Dictionary<int, IReadOnlyList<ConfigEntry>>();

    /// <summary>The checks that depend on no other: those of mirrors, tables, groups and unanswered questions.
    /// </summary>
    public IReadOnlyList<HealthCheck> Checks { get; init; } = [];
}
