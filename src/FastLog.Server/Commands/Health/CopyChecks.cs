using System.Globalization;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations;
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
    /// <param name="brokers">The configs of brokers, by their ids.</param>
    /// <param name="activeId">The active controller, if it is known.</param>
    public static IEnumerable<HealthCheck> OfNewTopics(
        int replicasCount, IReadOnlyDictionary<int, IReadOnlyList<ConfigEntry>> brokers, int? activeId)
    {
        // Kafka's controller goes by its own file. FastLog's does if that has a value, and otherwise by the highest in
        // the files of FastLog's brokers. A broker of Kafka has a say only in the topics that it creates itself.
        var active = activeId is { } id ? brokers.GetValueOrDefault(id) : null;
        var chosen = (active is null ? null : FactorOf(active))
            ?? brokers.Values.Where(RulesInForce.AreKnownTo).Max(FactorOf);
        var others = brokers.Where(one => !RulesInForce.AreKnownTo(one.Value) && FactorOf(one.Value) == 1)
            .Select(one => one.Key).Order().ToList();
        var which = chosen == 1 ? "new topics"
            : others.Count == 0 ? null
            : $"topics that broker(s) {string.Join(", ", others)} create automatically"
                + (active is null ? ", and all new ones if the active controller runs Kafka," : "");
        if (which is not null && replicasCount >= MoreCopies.UsualReplicasCount)
        {
            yield return new HealthCheck(
                "new-topics",
                HealthStatus.Ok,
                $"{which} get one replica although the brokers could keep {replicasCount}, so one stopped broker "
                    + "takes them offline",
                $"Set default.replication.factor={replicasCount} on all nodes, or create topics with "
                    + $"--replication-factor {replicasCount}.");
        }
    }

    /// <summary>The replication factor that a broker gives new topics; null if it leaves that to the controller.
    /// </summary>
    private static int? FactorOf(IReadOnlyList<ConfigEntry> configs) =>
        configs.FirstOrDefault(config => config.Name == "default.replication.factor") is { } factor
        && (factor.Source != ConfigSource.Default || !RulesInForce.AreKnownTo(configs))
        && int.TryParse(factor.Value, CultureInfo.InvariantCulture, out var count)
            ? count
            : null;

    private static int CopiesOf(PartitionState state) => state.Partition.Replicas.Count - state.AddingReplicas.Count;
}
