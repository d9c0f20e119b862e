using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Mistakes;

/// <summary>A start does not hold its logs against their checkpoints, and so takes a short one for whole.</summary>
internal sealed class CheckpointsIgnored : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) =>
        base.Suit(plan) with { BrokersCount = 1, ReplicasCount = 1, CheckpointMs = 500 };

    public override void BeforeStart(NodeMachine broker)
    {
        if (broker.Disk.DirectoryExists(NodeMachine.Root))
        {
            broker.Disk.Lose($"{NodeMachine.Root}/{OffsetCheckpointFile.RecoveryPoint}");
            broker.Disk.Lose($"{NodeMachine.Root}/{OffsetCheckpointFile.HighWatermark}");
        }
    }
}

/// <summary>A broker gives up lost records without waiting for an operator.</summary>
internal sealed class LossSkippedUnasked : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) =>
        base.Suit(plan) with { BrokersCount = 1, ReplicasCount = 1, CheckpointMs = 500 };

    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (request is BrokerHeartbeatRequest && caller is NodeMachine { IsServing: true } broker)
        {
            broker.After(0, () =>
            {
                foreach (var lost in broker.ReadFacts().Damage)
                {
                    broker.SkipDamage(new TopicPartition(BrokerCluster.Topic, 0), lost.FirstOffset, lost.EndOffset);
                }
            });
        }
    }
}
