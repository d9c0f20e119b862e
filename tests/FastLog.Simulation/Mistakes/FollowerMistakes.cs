using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>A follower does not say in which epoch its log ends, so that nobody can tell it where to cut.</summary>
internal class SkippedCut : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.IsolateLeader();

    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (request is FetchRequest { ReplicaState.ReplicaId: >= 0 } fetch)
        {
            foreach (var partition in fetch.Topics.SelectMany(topic => topic.Partitions))
            {
                partition.LastFetchedEpoch = -1;
            }
        }
    }
}

/// <summary>A follower of a new leader cuts its log at the high watermark that it knows, as before KIP-101.</summary>
internal sealed class CutAtHighWatermark : SkippedCut
{
    private readonly FirstTime _following = new();

    public override void OnMetadata(NodeMachine broker)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            if (replica.Following is { } following && _following.Is(broker, replica, following.LeaderEpoch))
            {
                using var access = replica.Log.Disk.Borrow();
                replica.Log.TruncateTo(replica.HighWatermark);
            }
        }
    }
}

/// <summary>A follower tells the leader the end that it has written, not the one that is on its disk.</summary>
internal sealed class WrittenEndOfFollower : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.LoseLeadersDisk();

    public override void OnMetadata(NodeMachine broker) => WrittenForDurable.Set(broker, isLeading: false);
}

/// <summary>A follower fetches during its sync and does not say so, as if its leader were Kafka.</summary>
internal sealed class FetchAheadUntold : BrokerMistake
{
    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (request is FetchRequest fetch)
        {
            foreach (var partition in fetch.Topics.SelectMany(topic => topic.Partitions))
            {
                partition.DurableOffset = -1;
            }
        }
    }
}

/// <summary>A leader counts the records that it has sent to a follower as synced there.</summary>
internal sealed class SentForSynced : BrokerMistake
{
    private readonly List<(NodeMachine Leader, Guid TopicId, int Index, FollowerFetch Fetch)> _sent = [];

    public void OnAnswer(NodeMachine leader, int followerId, FetchResponse response) => _sent.AddRange(
        from topic in response.Responses
        from data in topic.Partitions
        where data.StreamEndOffset > data.StreamStartOffset
        let fetch = new FollowerFetch(followerId, -1, data.StreamEndOffset, 0)
        select (leader, topic.TopicId, data.PartitionIndex, fetch));

    public override void OnDone(NodeMachine broker)
    {
        var own = _sent.FindAll(sent => sent.Leader == broker);
        _sent.RemoveAll(sent => sent.Leader == broker);
        own.ForEach(sent => broker.Replicas!.Find(sent.TopicId, sent.Index)?.OnFollowerFetch(sent.Fetch));
    }
}

/// <summary>A follower serves consumers all that it has.</summary>
internal sealed class ReadAboveHighWatermark : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { BrokersCount = 3, ReplicasCount = 3 };

    public override void Provoke(Provocations faults) => faults.ElectLaggard();

    public override void OnDone(NodeMachine broker)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            replica.Following?.Partition.AdvanceHighWatermark(replica.Log.LogEndOffset);
        }
    }
}

/// <summary>A broker that comes back with an empty disk says that nothing is missing, and the disk that it is the old
/// one.</summary>
internal sealed class TrustedEmptyDisk : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) =>
        base.Suit(plan) with { InsyncReplicasMin = 2, HasEligibleLeaders = true, CalmMsMax = 1_000 };

    public override bool LosesEligibleDisks => true;

    public override Guid? DirectoryIdOfEmptied(Guid before) => before == Guid.Empty ? null : before;

    public override void Ask(SimulatedMachine caller, IRequest request) => new TrustedAfterCrash().Ask(caller, request);
}

/// <summary>Has what is written count as durable, as flush.messages can, in the logs of one role only.</summary>
internal static class WrittenForDurable
{
    public static void Set(NodeMachine broker, bool isLeading)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            var isWrong = replica.Leading is not null == isLeading;
            replica.Log.Config = replica.Log.Config with { FlushMessages = isWrong ? long.MaxValue : 1 };
        }
    }
}

/// <summary>Tells whether a broker meets an epoch of a partition for the first time in its run.</summary>
internal sealed class FirstTime
{
    private readonly HashSet<(int BrokerId, int Boot, Guid TopicId, int Index, int Epoch)> _known = [];

    public bool Is(NodeMachine broker, Replica replica, int epoch) =>
        _known.Add((broker.Id, broker.BootsCount, replica.TopicId, replica.Index, epoch));
}
