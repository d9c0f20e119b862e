using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Context;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>A leader counts its own records as soon as they are written, not when they are on its disk.</summary>
internal sealed class WrittenEndOfLeader : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) =>
        base.Suit(plan) with { BrokersCount = 1, ReplicasCount = 1, SyncMsMax = 300 };

    public override void OnMetadata(NodeMachine broker) => WrittenForDurable.Set(broker, isLeading: true);
}

/// <summary>A producer with acks=all hears of success when the leader has its records.</summary>
internal sealed class AcknowledgedByLeaderAlone : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.IsolateLeader();

    public override void Ask(SimulatedMachine caller, IRequest request) => (request as ProduceRequest)?.Acks = 1;
}

/// <summary>A leader that takes a follower out of the in-sync replicas does not wait for the controller.</summary>
internal sealed class ShrinkNotAwaited : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.IsolateLeader();

    public override IIsrChanges Meddle(IIsrChanges changes) => new Hasty(changes);

    private sealed class Hasty(IIsrChanges changes) : IIsrChanges
    {
        public void Submit(IIsrProposer partition, IsrChange change)
        {
            changes.Submit(partition, change);
            if (!change.IsExpansion)
            {
                int[] isr = [.. change.Isr.Select(member => member.BrokerId)];
                partition.OnAnswer(
                    change, new IsrAnswer(ErrorCode.None, change.LeaderEpoch, change.PartitionEpoch + 1, isr));
            }
        }
    }
}

/// <summary>Readers do not say which epoch they know, so a leader of before answers them as if it still led.</summary>
internal sealed class StaleLeaderAnswers : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.IsolateLeader();

    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (request is FetchRequest { ReplicaState.ReplicaId: < 0 } fetch)
        {
            foreach (var partition in fetch.Topics.SelectMany(topic => topic.Partitions))
            {
                partition.CurrentLeaderEpoch = -1;
            }
        }
    }
}

/// <summary>A new leader knows no idempotent producer.</summary>
internal sealed class ForgottenProducers : BrokerMistake
{
    private readonly FirstTime _leading = new();

    public override void OnMetadata(NodeMachine broker)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            if (replica.Leading is { } leading && _leading.Is(broker, replica, leading.LeaderEpoch))
            {
                replica.Log.ExpireProducers(long.MinValue / 2);
            }
        }
    }
}
