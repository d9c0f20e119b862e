using FastLog.Client;
using FastLog.Cluster.Health;

namespace FastLog.Server.Commands.Health;

/// <summary>Names the groups whose dead letters are copied without a check of anybody's rights. It is advice and no
/// warning: most such settings are right, and scripts wait until there is no warning.</summary>
internal static class DeadLetterChecks
{
    /// <summary>Whether a broker with these configs enforces ACLs.</summary>
    public static bool Apply(IEnumerable<ConfigEntry> configs) =>
        configs.Any(config => config is { Name: "authorizer.class.name", Value.Length: > 0 });

    public static IEnumerable<HealthCheck> Of(List<string>? groups) => groups is not { Count: > 0 }
        ? []
        :
        [
            new HealthCheck(
                "dead-letter-author",
                HealthStatus.Ok,
                $"nobody is known to have set the dead letter topic of {groups.Count} group(s): "
                    + HealthCheck.Some(groups),
                "Whoever reads that topic gets the group's failed records. If that is right, set the group's dead "
                    + "letter configs again with 'fastlog config set --group', as a user who may read its topics."),
        ];
}
