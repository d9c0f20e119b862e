using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Mistakes;

/// <summary>A coordinator answers before what it tells of is on all in-sync replicas.</summary>
internal sealed class CommitNotAwaited : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.IsolateLeader();

    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { HasGroup = true };

    public override void OnDone(NodeMachine broker)
    {
        var partition = broker.Replicas!.Find(InternalTopics.ConsumerOffsets, 0);
        partition?.AdvanceHighWatermark(partition.Log.DurableEndOffset);
    }
}
