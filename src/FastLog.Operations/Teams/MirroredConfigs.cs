using FastLog.Client;

namespace FastLog.Operations.Teams;

/// <summary>Tells those who change a mirror's copy by hand that the change would not last.</summary>
public static class MirroredConfigs
{
    /// <summary>A sentence for each change that a mirror sets back; none if that cannot be found out.</summary>
    public static async Task<IReadOnlyList<string>> FindUndoneAsync(
        AdminClient admin,
        ConfigResourceType type,
        string name,
        IEnumerable<ConfigChange> changes,
        CancellationToken cancellationToken)
    {
        var isCopy = type == ConfigResourceType.Topic
            && (await TopicMirrors.ReadNamesAsync(admin, cancellationToken).ConfigureAwait(false)).ContainsKey(name);
        var mirrors = !isCopy ? null : await BestEffort
            .ReadAsync(token => new TeamSurvey(admin, token).ReadMirrorsAsync(), cancellationToken)
            .ConfigureAwait(false);
        return
        [
            .. from change in changes
               from mirror in mirrors ?? []
               where mirror.Holds(name, change.Name)
               select mirror.WhyNot(TeamChange.Of("topic", name, change.Name, null, change.Value)),
        ];
    }
}
