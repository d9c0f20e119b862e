using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations;
using FastLog.Operations.Presence;

namespace FastLog.Server.Commands.Health;

/// <summary>Judges partitions by the metadata, and by the brokers that are gone without the metadata saying so; asks
/// nobody.</summary>
internal sealed class PartitionChecks
{
    private const int OutagesShownMax = 5;

    private readonly IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> _topics;
    private readonly IReadOnlyList<int> _silent;
    private readonly Causes _causes;

    private PartitionChecks(
        IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics, IReadOnlyList<int> silent, Causes causes) =>
        (_topics, _silent, _causes) = (topics, silent, causes);

    /// <summary>Whether all partitions have leaders and replicas. No check passes on metadata that is out of date.
    /// </summary>
    public static IEnumerable<HealthCheck> Of(
        IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics, Attendance attendance, Causes causes)
    {
        var checks = new PartitionChecks(topics, attendance.BrokersThatAre(BrokerStatus.Silent), causes).Judge();
        if (attendance.QuorumFailure is { } failure && Unanswered.IsRefusal(failure))
        {
            // The brokers hide the topics that a user may not describe.
            checks = checks.ConvertAll(check => check.Status == HealthStatus.Ok
                ? check with { Reason = $"{check.Reason}, as far as this user may see topics" }
                : check);
        }

        if (!attendance.IsStale)
        {
            return checks;
        }

        var age = attendance.Informant.Contact is { ControllerSilenceMs: >= 1000 and var ms }
            ? $" by at least {ms / 1000} s"
            : "";
        var unknown = HealthCheck.Warning(
            "metadata",
            $"the metadata is out of date{age}, so the present leaders and in-sync replicas are unknown. Mirrors, "
                + "tables, groups and balancing were not checked",
            "Check again when a controller is active.");
        return checks.Where(check => check.Status != HealthStatus.Ok).Append(unknown)
            .Select(check => check with { CausedBy = PresenceChecks.QuorumName });
    }

    private static HealthCheck Explain(string topic, Outage outage)
    {
        var index = outage.Partition.Index;
        var remedy = outage.Awaited.Count > 0
            ? $"Bring back broker {string.Join(" or ", outage.Awaited)}."
            : outage.PassedOver.Count > 0
            ? $"Start broker {string.Join(" and ", outage.PassedOver)}, and check again."
            : "Stop a broker that had a replica, restore an intact copy of the partition's folder, and start the "
                + "broker.";
        var lastResort = outage.Loss is { } loss
            ? $" If you cannot, 'fastlog cluster elect --unclean --topic {topic}:{index} --execute' {loss}."
            : "";
        return HealthCheck.Failed("no-leader", $"{topic}-{index} {outage.Cause}", remedy + lastResort);
    }

    private List<HealthCheck> Judge()
    {
        var (have, refuse) = _topics.Values.Sum(partitions => partitions.Count) == 1
            ? ("has", "refuses")
            : ("have", "refuse");
        return
        [
            Check("offline", PartitionTrouble.Offline, $"{have} no leader", $"{have} no leader that answers"),
            .. _topics.SelectMany(topic => topic.Value.Select(state => state.Outage).OfType<Outage>()
                .Select(outage => _causes.Explain(Explain(topic.Key, outage), outage.Awaited))).Take(OutagesShownMax),
            Check(
                "under-min-isr",
                PartitionTrouble.UnderMinIsr,
                $"{refuse} writes with acks=all",
                "cannot finish writes with acks=all"),
            Check(
                "under-replicated",
                PartitionTrouble.UnderReplicated,
                $"{have} a replica that is out of sync",
                $"{have} a replica that is out of sync or does not answer"),
        ];
    }

    /// <param name="name">The check.</param>
    /// <param name="trouble">What it looks for.</param>
    /// <param name="what">The trouble in words, if the metadata shows all of it.</param>
    /// <param name="whatUnshown">The same if silent brokers add to it.</param>
    private HealthCheck Check(string name, PartitionTrouble trouble, string what, string whatUnshown)
    {
        var found = (
            from topic in _topics
            orderby InternalTopics.Contains(topic.Key)
            from state in topic.Value
            where state.Has(trouble) || DependsOnSilent(state.Partition, trouble)
            select (Name: $"{topic.Key}-{state.Partition.Index}", State: state)).ToList();
        var total = Plural.Partitions(_topics.Values.Sum(partitions => partitions.Count));
        var counted = _topics.Keys.Any(InternalTopics.Contains) ? " (internal topics included)" : "";
        var isShown = found.TrueForAll(one => one.State.Has(trouble));
        var reason = $"{found.Count} of {total}{counted} {(isShown ? what : whatUnshown)}";
        var check = found.Count == 0
            ? HealthCheck.Ok(name, reason)
            : new HealthCheck(
                name,
                trouble == PartitionTrouble.UnderReplicated ? HealthStatus.Warning : HealthStatus.Failed,
                $"{reason}: {HealthCheck.Some(found.ConvertAll(one => one.Name))}",
                isShown
                    ? $"'fastlog topic describe --{name}' shows which brokers are missing."
                    : $"Bring back {LostQuorum.NameOf(_silent)}. The metadata does not show this trouble yet.");
        return _causes.Explain(check, found.SelectMany(one => MissingFrom(one.State)));
    }

    // A write with acks=all waits for every in-sync replica, and only the controller can take one out.
    private bool DependsOnSilent(PartitionMetadata partition, PartitionTrouble trouble) =>
        trouble == PartitionTrouble.Offline
            ? _silent.Contains(partition.LeaderId)
            : partition.Isr.Any(_silent.Contains);

    // No node's return ends an outage that awaits nobody, and -1 is no node.
    private IEnumerable<int> MissingFrom(PartitionState state) => state.Outage?.Awaited.DefaultIfEmpty(-1)
        ?? state.Partition.Replicas.Except(state.Partition.Isr.Except(_silent)).Except(state.AddingReplicas);
}
