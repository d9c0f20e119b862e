using System.Text.Json.Serialization;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Operations.Teams;

/// <summary>How a cluster differs from a file, and what was done about it.</summary>
/// <param name="Changes">What would be changed. With 'executed', what was changed.</param>
/// <param name="Kept">What the file lacks, and pruning would remove.</param>
/// <param name="Left">What pruning leaves of the file's users, because it is outside the file's resources.</param>
/// <param name="Warnings">Where the run may do less than the file's writer expects.</param>
/// <param name="Notices">What is good to know about the changes. It is no fault of the file.</param>
/// <param name="Problems">Why the file cannot be applied. With 'executed', why that stopped partway.</param>
/// <param name="Executed">Whether changes were sent.</param>
public sealed record TeamApply(
    IReadOnlyList<TeamChange> Changes,
    IReadOnlyList<TeamChange> Kept,
    IReadOnlyList<TeamChange> Left,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<string> Notices,
    IReadOnlyList<string> Problems,
    bool Executed)
{
    private const int HostRangesLevel = 32;
    private const int LooksMax = 50;
    private const int LookPauseMs = 100;

    /// <summary>Names this difference, for a confirmation. Only the console's API has it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Preview { get; init; }

    /// <summary>Compares, and has the cluster validate each change. With <paramref name="execute"/> it then makes the
    /// changes, unless one of them was refused. It works against Kafka too.</summary>
    /// <exception cref="KafkaException">No broker answers; nothing was changed.</exception>
    public static Task<TeamApply> RunAsync(
        AdminClient admin, TeamFile file, Pruning pruning, bool execute, CancellationToken cancellationToken) =>
        RunAsync(admin, file, pruning, _ => execute, cancellationToken);

    /// <summary>The same, but it makes the changes only if <paramref name="accepts"/> returns true for their
    /// <see cref="PreviewId"/>.</summary>
    public static async Task<TeamApply> RunAsync(
        AdminClient admin,
        TeamFile file,
        Pruning pruning,
        Func<string, bool> accepts,
        CancellationToken cancellationToken)
    {
        var plan = await PlanAsync(admin, file, pruning, cancellationToken).ConfigureAwait(false);
        List<TeamChange> changes = [.. plan.Steps.SelectMany(step => step.Changes)];
        foreach (var step in plan.Steps)
        {
            try
            {
                await step.SendAsync(admin, true, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (!e.ErrorCode.IsRetriable())
            {
                plan.Problems.Add(e.Message);
            }
        }

        if (changes.Exists(change => change.Kind == "acl")
            && !await admin.MayOnClusterAsync(AclOperation.Alter, cancellationToken).ConfigureAwait(false))
        {
            plan.Problems.Add("changing ACLs takes Alter on the cluster, which your ACLs do not allow");
        }

        if (!accepts(plan.Preview) || plan.Problems.Count > 0 || changes.Count == 0)
        {
            return new(changes, plan.Kept, plan.Left, plan.Warnings, plan.Notices, plan.Problems, Executed: false);
        }

        changes.Clear();
        try
        {
            foreach (var step in plan.Steps)
            {
                await step.SendAsync(admin, false, cancellationToken).ConfigureAwait(false);
                changes.AddRange(step.Changes);
            }

            await WaitUntilShownAsync(admin, file, pruning, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is KafkaException or OperationCanceledException)
        {
            plan.Problems.Add(e is KafkaException ? e.Message : "the run was interrupted");
        }

        return new(changes, plan.Kept, plan.Left, plan.Warnings, plan.Notices, plan.Problems, Executed: true);
    }

    private static async Task<TeamPlan> PlanAsync(
        AdminClient admin, TeamFile file, Pruning pruning, CancellationToken cancellationToken)
    {
        // Only what the file speaks of is read, so that a team needs no rights beyond that.
        var survey = new TeamSurvey(admin, cancellationToken);
        var topics = file.Topics.ToDictionary(topic => topic.Name);
        var readsQuotas = file.Quotas.Count > 0 || (pruning.Quotas && file.Claims.Count > 0);
        var existing = await survey
            .ReadTopicsAsync(topics.ContainsKey, name => pruning.Configs || topics[name].Configs.Count > 0)
            .ConfigureAwait(false);
        var present = new TeamFile
        {
            Topics = existing,
            DeletedTopics =
                existing.Count < topics.Count ? await survey.ReadDeletedTopicsAsync().ConfigureAwait(false) : [],
            Mirrors = existing.Count > 0 || pruning.Acls ? await survey.ReadMirrorsAsync().ConfigureAwait(false) : [],
            BrokerConfigs =
                file.BrokerConfigs is null ? null : await survey.ReadBrokerConfigsAsync().ConfigureAwait(false),
            ConfigsInForce =
                file.BrokerConfigs is null ? [] : await survey.ReadConfigsInForceAsync().ConfigureAwait(false),
            ConfigTypes = survey.ConfigTypes,
            Acls = file.Claims.Count > 0 ? await survey.ReadAclsAsync().ConfigureAwait(false) : [],
            Quotas = readsQuotas ? await survey.ReadQuotasAsync().ConfigureAwait(false) : [],
        };
        var secrets = present.ConfigsInForce.Where(config => config.IsSensitive).Select(config => config.Name)
            .Intersect(file.BrokerConfigs?.Keys ?? []);
        List<string> problems =
        [
            .. survey.Refusals,
            .. secrets.Select(key => $"{key} is a secret, so it cannot be compared: set it with 'fastlog config set'"),
        ];
        if (survey.LacksAuthorizer && file.Acls.Count > 0)
        {
            problems.Add("the file has ACLs, but the cluster has no authorizer: set authorizer.class.name");
        }

        // CreateAcls cannot be asked to validate.
        if (file.Acls.Except(present.Acls).Any(acl => HostRange.IsMeant(acl.Host))
            && (await admin.DescribeFeaturesAsync(cancellationToken).ConfigureAwait(false)).Features
                .Any(feature => feature is { Name: "metadata.version", FinalizedLevel: < HostRangesLevel }))
        {
            problems.Add($"a range of hosts needs metadata.version {HostRangesLevel}: give single addresses");
        }

        // What could not be read would look as if it were missing, so nothing is compared then.
        var plan = new TeamPlan(problems.Count == 0 ? file : new(), present, pruning);
        plan.Problems.AddRange(problems);
        return plan;
    }

    // Brokers learn of a change a moment after the controller has answered. A second run must not find it missing.
    private static async Task WaitUntilShownAsync(
        AdminClient admin, TeamFile file, Pruning pruning, CancellationToken cancellationToken)
    {
        for (var look = 0; look < LooksMax; look++)
        {
            if (await PlanAsync(admin, file, pruning, cancellationToken).ConfigureAwait(false) is { Steps: [] })
            {
                return;
            }

            await Task.Delay(LookPauseMs, cancellationToken).ConfigureAwait(false);
        }

        throw new KafkaException(
            ErrorCode.RequestTimedOut, "all changes were accepted, but the brokers do not show all of them yet");
    }
}
