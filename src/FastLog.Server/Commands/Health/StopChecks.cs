using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Presence;

namespace FastLog.Server.Commands.Health;

/// <summary>
/// Judges whether a node may stop; asks nobody. A check fails when waiting can help. It warns when the stop interrupts
/// something that has no redundancy even with all other nodes well.
/// </summary>
/// <param name="nodeId">The node.</param>
/// <param name="away">The nodes that are fenced, are cut off or do not answer.</param>
internal sealed class StopChecks(int nodeId, IReadOnlyCollection<int> away)
{
    // A voter that follows fetches twice a second. One that has just died must not count.
    private const long VoterSilenceMsMax = 2_000;

    /// <summary>The checks for a node after a roll call.</summary>
    public static StopChecks Of(int nodeId, Attendance attendance)
    {
        // A node that has just died is still listed as in sync.
        var away = attendance.Brokers.Where(broker => attendance.StatusOf(broker) != BrokerStatus.Running)
            .Select(broker => broker.NodeId);
        return new(nodeId, [.. away.Union(attendance.MissingVoters).Except([nodeId])]);
    }

    /// <summary>Whether a time of a voter is as recent as that of one that follows. The leader's own time is its
    /// present, whatever the clock says here.</summary>
    public static bool IsRecent(QuorumDescription quorum, QuorumReplica voter, long timeMs) =>
        voter.NodeId == quorum.LeaderId || quorum.Voters.Max(one => one.LastFetchMs) - timeMs <= VoterSilenceMsMax;

    /// <summary>Whether a majority of the voters is left that has caught up.</summary>
    public HealthCheck Quorum(QuorumDescription quorum)
    {
        const string Name = "quorum";
        if (quorum.Voters.All(voter => voter.NodeId != nodeId))
        {
            return HealthCheck.Ok(Name, $"node {nodeId} is not a voter");
        }

        var others = quorum.Voters.Where(voter => voter.NodeId != nodeId).ToList();
        var behind = others
            .Where(voter => voter.NodeId != quorum.LeaderId
                && (away.Contains(voter.NodeId) || !IsRecent(quorum, voter, voter.LastCaughtUpMs)))
            .Select(voter => voter.NodeId).ToList();
        var (left, majority) = (others.Count - behind.Count, (quorum.Voters.Count / 2) + 1);
        var reason = $"{left} of {quorum.Voters.Count} controllers would be left in sync, and {majority} are needed";
        return left >= majority ? HealthCheck.Ok(Name, reason)
            : behind.Count > 0 ? HealthCheck.Failed(
                Name, reason, $"Start these if they are down, and let them catch up: {HealthCheck.Some(behind)}.")
            : HealthCheck.Warning(Name, reason, "Metadata cannot change while the node is down. Run three voters.");
    }

    /// <summary>Whether the node's partitions keep a leader, and enough in-sync replicas for acks=all.</summary>
    public IEnumerable<HealthCheck> Partitions(IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics)
    {
        var held = topics
            .SelectMany(topic => topic.Value, (topic, state) => (Name: $"{topic.Key}-{state.Partition.Index}", state))
            .Where(one => one.state.Partition.Replicas.Contains(nodeId))
            .Select(one => Judge(one.Name, one.state))
            .ToList();
        return
        [
            Check("offline", one => one.Left == 0, "would have no leader"),
            Check("under-min-isr", one => one.Left > 0 && one.Left < one.Min, "would refuse acks=all"),
        ];

        HealthCheck Check(string name, Func<Verdict, bool> isHurt, string what)
        {
            var hurt = held.Where(isHurt).ToList();
            var lagging = hurt.FindAll(one => one.CanImprove);
            var shown = (lagging.Count > 0 ? lagging : hurt).ConvertAll(one => one.Name);
            var reason = $"{shown.Count} of its {Plural.Partitions(held.Count)} {what}";
            return hurt.Count == 0 ? HealthCheck.Ok(name, reason)
                : lagging.Count > 0 ? HealthCheck.Failed(
                    name, $"{reason}: {HealthCheck.Some(shown)}", "Wait until their other replicas are in sync.")
                : HealthCheck.Warning(
                    name,
                    $"{reason}: {HealthCheck.Some(shown)}",
                    "These partitions have no replica to spare. Give them more.");
        }
    }

    private Verdict Judge(string name, PartitionState state)
    {
        var partition = state.Partition;
        var left = partition.LeaderId < 0 ? 0 : partition.Isr.Count(id => id != nodeId && !away.Contains(id));
        return new(
            name,
            left,
            Math.Min(state.InSyncReplicasMin, partition.Replicas.Count),
            CanImprove: left < partition.Replicas.Count - 1);
    }

    private sealed record Verdict(string Name, int Left, int Min, bool CanImprove);
}
