using System.Globalization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Moves;

/// <summary>
/// Bounds what moves may take of the network, in the way of kafka-reassign-partitions (KIP-73): each broker has a rate,
/// and each topic says for which of its replicas it holds. Replicas that are in sync are never held back.
/// </summary>
internal static class ReplicationThrottle
{
    private const string LeaderReplicas = "leader.replication.throttled.replicas";
    private const string FollowerReplicas = "follower.replication.throttled.replicas";
    private const string LeaderRate = "leader.replication.throttled.rate";
    private const string FollowerRate = "follower.replication.throttled.rate";

    /// <summary>Sets the throttle; to be called before the moves begin.</summary>
    public static async Task SetAsync(
        AdminClient admin,
        IReadOnlyCollection<PartitionMove> moves,
        long bytesPerSecond,
        CancellationToken cancellationToken)
    {
        foreach (var topic in moves.GroupBy(move => move.Topic))
        {
            await admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Topic,
                topic.Key,
                [
                    new(LeaderReplicas, ConfigChangeKind.Append, Pairs(topic, move => move.Replicas)),
                    new(FollowerReplicas, ConfigChangeKind.Append, Pairs(topic, move => move.NewReplicas)),
                ],
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }

        var rate = bytesPerSecond.ToString(CultureInfo.InvariantCulture);
        var concerned = moves.SelectMany(move => move.Replicas.Concat(move.NewReplicas)).ToHashSet();
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        foreach (var broker in cluster.Brokers.Where(broker => concerned.Contains(broker.NodeId)))
        {
            await admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Broker,
                NameOf(broker.NodeId),
                [new(LeaderRate, ConfigChangeKind.Set, rate), new(FollowerRate, ConfigChangeKind.Set, rate)],
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Removes every throttle when no partition is on its way any more; else the last one to be done
    /// does.</summary>
    public static async Task RemoveAsync(AdminClient admin, CancellationToken cancellationToken)
    {
        if ((await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false)).Count > 0)
        {
            return;
        }

        var wasSet = false;
        foreach (var broker in await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false))
        {
            var name = NameOf(broker.NodeId);
            try
            {
                wasSet |= await TryClearAsync(ConfigResourceType.Broker, name, LeaderRate, FollowerRate)
                    .ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode is ErrorCode.BrokerNotAvailable or ErrorCode.NetworkException)
            {
                await ClearAbsentAsync(admin, name, cancellationToken).ConfigureAwait(false);
                wasSet = true;
            }
        }

        if (!wasSet)
        {
            return;
        }

        foreach (var topic in await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
        {
            await TryClearAsync(ConfigResourceType.Topic, topic.Name, LeaderReplicas, FollowerReplicas)
                .ConfigureAwait(false);
        }

        async Task<bool> TryClearAsync(ConfigResourceType type, string name, params string[] keys)
        {
            var configs = await admin.DescribeConfigsAsync(type, name, cancellationToken).ConfigureAwait(false);
            ConfigChange[] changes =
            [
                .. configs
                    .Where(config => keys.Contains(config.Name)
                        && config.Source is ConfigSource.DynamicBroker or ConfigSource.DynamicTopic)
                    .Select(config => new ConfigChange(config.Name, ConfigChangeKind.Delete, null)),
            ];
            if (changes.Length > 0)
            {
                await admin.IncrementalAlterConfigsAsync(type, name, changes, cancellationToken: cancellationToken)
                    .ConfigureAwait(false);
            }

            return changes.Length > 0;
        }
    }

    /// <summary>A broker that is down cannot say whether it has a rate, and would come back with it.</summary>
    private static async Task ClearAbsentAsync(AdminClient admin, string broker, CancellationToken cancellationToken)
    {
        try
        {
            await admin.IncrementalAlterConfigsAsync(
                ConfigResourceType.Broker,
                broker,
                [new(LeaderRate, ConfigChangeKind.Delete, null), new(FollowerRate, ConfigChangeKind.Delete, null)],
                cancellationToken: cancellationToken).ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode is ErrorCode.InvalidRequest or ErrorCode.ClusterAuthorizationFailed)
        {
            // Kafka's brokers change only their own configs, and a user may move replicas without that right. A rate
            // that stays holds nothing back once no topic names throttled replicas.
        }
    }

    private static string NameOf(int brokerId) => brokerId.ToString(CultureInfo.InvariantCulture);

    private static string Pairs(IEnumerable<PartitionMove> moves, Func<PartitionMove, IEnumerable<int>> replicasOf) =>
        string.Join(',', moves.SelectMany(move => replicasOf(move).Select(id =>
            string.Create(CultureInfo.InvariantCulture, $"{move.Partition}:{id}"))));
}
