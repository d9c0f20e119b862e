using FastLog.Cluster.Health;
using FastLog.Operations.Moves;

namespace FastLog.Server.Commands.Health;

/// <summary>Turns the facts of a cluster into checks, in the order in which command and console show them; asks
/// nobody.</summary>
internal static class ClusterVerdict
{
    public static CheckReport Of(ClusterFacts facts)
    {
        var (attendance, brokers, causes) = (facts.Attendance, facts.Brokers, new Causes());
        var uploads = brokers.Where(broker => broker.Failure is null)
            .Select(broker => ClusterChecks.Uploads(broker.Id, broker.StoreProblem, broker.Directories)).ToList();
        var ailments = brokers.SelectMany(broker => broker.Ailments).Distinct().ToList();
        var replicasCount = MoreCopies.ReplicasCountFor(attendance.Brokers.Select(broker => broker.IsCordoned));

        // The first check that is about a node becomes the cause of the later ones. So the nodes are judged before
        // the quorum and the partitions that miss them.
        var lost = PresenceChecks.NoController(attendance, causes);
        List<HealthCheck> present = [.. PresenceChecks.Brokers(attendance, causes)];
        List<HealthCheck> ofNodes =
        [
            .. brokers.SelectMany(broker => Disks(broker, causes)),

            // Without a controller no silent follower leaves the ISR, so writes wait for it.
            .. ailments.Select(ailment => ClusterChecks.OfAilment(ailment, uploads, causes)).Distinct()
                .Select(check => check.Name == "write-stuck" ? check with { CausedBy = lost?.Name } : check),
            .. ClusterChecks.Replicas([.. brokers.SelectMany(broker => broker.Troubles)], causes),
        ];
        List<HealthCheck> checks =
        [
            .. present,
            lost ?? PresenceChecks.Quorum(attendance, causes),
            .. BalanceChecks.Of(attendance.Brokers, facts.Balancing),
            .. facts.Partitions is { } partitions ? PartitionChecks.Of(partitions, attendance, causes) : [],
            .. PreferenceChecks.Of(facts.UnmetPreferences, causes),
            .. ofNodes,
            .. ClusterChecks.Damage(brokers.SelectMany(broker => broker.Damage.Ranges)),
            .. CoordinatorHealth.Check([.. brokers.SelectMany(CoordinatorProblems)]),
            // The brokers that do not answer may lead tiered partitions too.
            .. UploadFacts.Check(uploads).Where(check => check.Status != HealthStatus.Ok || !attendance.IsStale),
            .. facts.Checks,
            .. brokers.SelectMany(broker => LimitChecks.Of(broker, ailments)),
            .. facts.Partitions is { } topics && !attendance.IsStale ? CopyChecks.OfTopics(replicasCount, topics) : [],
            .. CopyChecks.OfNewTopics(replicasCount, facts.Configs, attendance.Quorum?.LeaderId),
        ];
        return CheckReport.Of(InOrder([.. BacklogCheck.WithoutDenied(checks)], lost));
    }

    private static IEnumerable<HealthCheck> Disks(BrokerFacts broker, Causes causes)
    {
        if (broker.Failure is { } failure)
        {
            var reason = $"node {broker.Id} does not report its disks: {failure.Message}";
            return [causes.Add(Unanswered.Check("log-directories", failure) with { Reason = reason }, broker.Id)];
        }

        return broker.Directories.Select(ClusterChecks.Directory)
            .Append(ClusterChecks.Journal(broker.Id, broker.Directories))
            .OfType<HealthCheck>()
            .Select(check => check.Status == HealthStatus.Failed ? causes.Add(check, broker.Id) : check)
            .Concat(broker.Directories.SelectMany(
                one => JournalAdvice.Check($"{one.Path} of broker {one.BrokerId}", one.JournalGainPercent)));
    }

    private static IEnumerable<string> CoordinatorProblems(BrokerFacts broker) =>
        broker.Damage.CoordinatorProblems.Select(problem => $"on broker {broker.Id}, {problem}");

    /// <summary>Each finding before its consequences. A lost quorum leads, then what fails, then what explains most.
    /// </summary>
    private static List<HealthCheck> InOrder(List<HealthCheck> checks, HealthCheck? lost)
    {
        var findings = checks.Where(check => check is { Status: > HealthStatus.Ok, CausedBy: null })
            .OrderBy(check => check != lost).ToList();
        var ordered = findings
            .Select(cause => checks
                .Where(check => check.CausedBy == cause.Name
                    && ReferenceEquals(cause, findings.Find(first => first.Name == cause.Name)))
                .OrderByDescending(check => check.Status)
                .Prepend(cause)
                .ToList())
            .OrderByDescending(finding => (finding[0] == lost, finding.Max(check => check.Status), finding.Count))
            .SelectMany(finding => finding);
        return [.. ordered.Union(checks)];
    }
}
