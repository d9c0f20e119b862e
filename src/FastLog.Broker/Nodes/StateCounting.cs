using FastLog.Broker.Lag;
using FastLog.Broker.Listeners;
using FastLog.Broker.Memory;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Platform.Memory;

namespace FastLog.Broker.Nodes;

/// <summary>Takes a <see cref="StateCensus"/>. It visits replicas, shards and sessions, but not their entries.
/// </summary>
internal sealed class StateCounting(ClientService broker)
{
    public void Count(StateCensus census)
    {
        foreach (var replica in broker.Node.Replicas.Replicas)
        {
            census.ReplicasCount++;
            census.Add(StateKind.Producers, replica.Topic, replica.Log.ProducersCount, StateCosts.ProducerBytes);
        }

        AddGroups(census);
        var (coordinators, shares) = (broker.Coordinators, broker.Coordinators.Shares);
        AddShards(census, InternalTopics.TransactionState, coordinators.Transactions.Coordinator.Shards, shard =>
            census.Add(StateKind.TransactionalIds, shard.IdsCount, shard.Tally));
        AddShards(census, InternalTopics.ShareGroupState, shares.Shards, shard =>
            census.Add(StateKind.SharePartitions, shard.Keys.Count, shard.Tally));
        foreach (var (groupId, count) in shares.Partitions.All.CountBy(led => led.Key.GroupId))
        {
            census.Add(StateKind.SharePartitions, groupId, count, StateCosts.LedSharePartitionBytes);
        }

        foreach (var session in shares.Sessions.ToArray())
        {
            census.Add(
                StateKind.ShareSessions, session.GroupId, session.AdmittedCount, StateCosts.ShareFetchedPartitionBytes);
        }

        foreach (var session in broker.Counts.Fetch.Sessions.ListAll())
        {
            census.Add(StateKind.FetchSessions, session.ClientId, session.Count, StateCosts.FetchedPartitionBytes);
        }
    }

    private void AddGroups(StateCensus census)
    {
        var (shards, offsetsCount) = (broker.Coordinators.Groups.Shards, 0L);
        foreach (var runner in shards.Runners)
        {
            runner.Look(shard => offsetsCount += shard.Offsets.Count);
        }

        // Lag is measured for a limited number of offsets, and all share the cost.
        census.MeasuresMoreLag = offsetsCount < UnreadRecords.PositionsMax;
        var measuredRatio = census.MeasuresMoreLag ? 1 : (double)UnreadRecords.PositionsMax / offsetsCount;
        AddShards(census, InternalTopics.ConsumerOffsets, shards, shard =>
        {
            var lagBytes = (long)(measuredRatio * shard.Offsets.Count * StateCensus.LagBytesPerOffset);
            census.Add(StateKind.Groups, shard.Groups.All.Count, shard.Groups.Tally);
            census.Add(StateKind.Offsets, shard.Offsets.Count, shard.Offsets.Tally, lagBytes);
        });
    }

    private void AddShards<TShard>(StateCensus census, string topic, ShardTable<TShard> shards, Action<TShard> add)
        where TShard : class, IShard
    {
        var (bytesBefore, ledCount, node) = (census.UsedBytes, 0, broker.Node);
        foreach (var runner in shards.Runners)
        {
            ledCount += runner.IsActive ? 1 : 0;
            runner.Look(add);
        }

        var image = node.Image;
        if (image.FindTopic(topic) is { } known)
        {
            census.FailoverBytes += StateBound.FailoverBytes(
                census.UsedBytes - bytesBefore,
                ledCount,
                known.Partitions.ToArray().Count(partition => partition.HasReplica(node.NodeId)),
                known.PartitionsCount,
                image.Brokers.Length);
        }
    }
}
