using FastLog.Client;
using FastLog.Security;

namespace FastLog.Operations.Teams;

/// <summary>What a cluster has, as a file that <see cref="TeamApply"/> takes.</summary>
/// <param name="File">The file.</param>
/// <param name="Omissions">What it lacks because the user may not read it.</param>
public sealed record TeamExport(TeamFile File, IReadOnlyList<string> Omissions)
{
    /// <summary>The prefixes and users for which nothing was found, each as a sentence.</summary>
    public IReadOnlyList<string> Notices { get; private init; } = [];

    /// <summary>Reads the topics with these prefixes, and the ACLs and quotas of these users. With neither it reads
    /// everything, and the configs of all brokers too.</summary>
    /// <exception cref="KafkaException">No broker answers.</exception>
    public static async Task<TeamExport> ReadAsync(
        AdminClient admin,
        IReadOnlyList<string> prefixes,
        IReadOnlyList<string> users,
        CancellationToken cancellationToken)
    {
        var survey = new TeamSurvey(admin, cancellationToken);
        var isAll = prefixes.Count == 0 && users.Count == 0;
        var principals = users.Select(PrincipalOf).ToHashSet();
        var topics = await survey.ReadTopicsAsync(
                name => isAll || prefixes.Any(prefix => name.StartsWith(prefix, StringComparison.Ordinal)), _ => true)
            .ConfigureAwait(false);
        var acls = isAll || users.Count > 0 ? await survey.ReadAclsAsync().ConfigureAwait(false) : [];
        var quotas = isAll || users.Count > 0 ? await survey.ReadQuotasAsync().ConfigureAwait(false) : [];
        var file = new TeamFile
        {
            Topics = [.. topics.Select(topic => topic with { Configs = WithoutMoves(topic.Configs) })],
            BrokerConfigs = isAll
                ? WithoutMoves((await survey.ReadBrokerConfigsAsync().ConfigureAwait(false)).Where(IsChosen))
                : null,
            Acls = [.. acls.Where(acl => isAll || principals.Contains(KafkaPrincipal.Parse(acl.Principal)!))],
            Quotas =
            [
                .. quotas.Where(quota =>
                    isAll || (quota.Entity.User?.Name is { } user && principals.Contains(KafkaPrincipal.User(user)))),
            ],
        };
        var found = file.Acls.Select(acl => PrincipalOf(acl.Principal))
            .Concat(file.Quotas.Select(quota => quota.Entity.User?.Name).OfType<string>().Select(KafkaPrincipal.User));
        return new(file, survey.Refusals)
        {
            Notices =
            [
                .. prefixes.Where(prefix => !topics.Any(one => one.Name.StartsWith(prefix, StringComparison.Ordinal)))
                    .Select(prefix => $"no topic that you may describe begins with '{prefix}'"),
                .. users.ExceptBy(found, PrincipalOf).Select(user => $"no ACL or quota of the user '{user}' was found"),
            ],
        };

        static KafkaPrincipal PrincipalOf(string user) => KafkaPrincipal.Parse(user) ?? KafkaPrincipal.User(user);
    }

    /// <summary>Whether a config of all brokers may go to another cluster. Controllers store a minimum of 1 by
    /// themselves. Set by a client, it would count as a choice, and lower all topics that have the default.</summary>
    public static bool IsChosen(KeyValuePair<string, string> config) =>
        config is not { Key: "min.insync.replicas", Value: "1" };

    private static Dictionary<string, string> WithoutMoves(IEnumerable<KeyValuePair<string, string>> configs) =>
        configs.Where(config => !TeamPlan.IsOfMoves(config.Key)).ToDictionary();
}
