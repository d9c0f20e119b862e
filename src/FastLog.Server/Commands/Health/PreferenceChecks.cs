using FastLog.Cluster.Health;
using FastLog.Operations.Zones;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>cluster health</c> on the racks that should lead, where a topic names some.</summary>
internal static class PreferenceChecks
{
    public const string Name = "leader-racks";

    public static IEnumerable<HealthCheck> Of(IReadOnlyList<UnmetPreference>? unmet, Causes causes) => unmet switch
    {
        null => [],
        [] => [HealthCheck.Ok(Name, "all leaders are in their preferred racks")],
        _ => unmet.Select(one => causes.Explain(
            HealthCheck.Warning(Name, $"{one.Reason}: {HealthCheck.Some(one.Names)}", one.Advice), one.Awaited)),
    };
}
