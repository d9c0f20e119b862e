using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations.Moves;

namespace FastLog.Server.Commands.Health;

/// <summary>
/// Names the topics that have fewer copies than the cluster could keep; asks nobody. These are remarks and no warnings:
/// somebody may have chosen so, and scripts wait until there is no warning.
/// </summary>
internal static class CopyChecks
{
    private const string Remedy = "'fastlog topic replicate --execute'";

    /// <param name="replicasCount">How many replicas the cluster would give a topic if nobody chose.</param>
    /// <param name="topics">The partitions of all topics.</param>
    public static IEnumerable<HealthCheck> OfTopics(
        int replicasCount, IReadOnlyDictionary<string, IReadOnlyList<PartitionState>> topics)
    {
        var few = NamesOf(state => CopiesOf(state) < replicasCount);
        if (few.Count > 0)
        {
            yield return new HealthCheck(
                "few-replicas",
                HealthStatus.Ok,
                $"{few.Count} topic(s) have fewer than {replicasCount} replicas: {HealthCheck.Some(few)}",
                $"A lost disk can take their records with it. {Remedy} adds the replicas.");
        }

        var low = NamesOf(state =>
            CopiesOf(state) >= MoreCopies.UsualReplicasCount && state.InSyncReplicasMin < MoreCopies.UsualInSyncMin);
        if (low.Count > 0)
        {
            yield return new HealthCheck(
                "low-min-isr",
                HealthStatus.Ok,
                $"{low.Count} topic(s) accept a write that only one replica holds: {HealthCheck.Some(low)}",
                $"{Remedy} sets {MoreCopies.InSyncKey}={MoreCopies.UsualInSyncMin}.");
        }

        List<string> NamesOf(Func<PartitionState, bool> isMeant) =>
            [.. topics.Where(topic => topic.Value.Any(isMeant)).Select(topic => topic.Key)];
    }

    /// <param name="replicasCount">How many replicas the cluster would give a topic if nobody chose.</param>
    /// <param name="configs">The configs of one broker.</param>
    public static IEnumerable<HealthCheck> OfNewTopics(int replicasCount, IEnumerable<ConfigEntry> configs) =>
        replicasCount >= MoreCopies.UsualReplicasCount
        && configs.Any(config => config is { Name: "default.replication.factor", Value: "1" })
            ?
            [
                new HealthCheck(
                    "new-topics",
                    HealthStatus.Ok,
                    $"new topics get one replica although the brokers could keep {replicasCount}, so one stopped "
                        + "broker takes them offline",
                    $"Set default.replication.factor={replicasCount} on all nodes, or create topics with "
                        + $"--replication-factor {replicasCount}."),
            ]
            : [];

    private static int CopiesOf(PartitionState state) => state.Partition.Replicas.Count - state.AddingReplicas.Count;
}
