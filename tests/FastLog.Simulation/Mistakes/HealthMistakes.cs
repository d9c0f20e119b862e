using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Storage;

namespace FastLog.Simulation.Mistakes;

/// <summary>A start does not hold its logs against their checkpoints, and so takes a short one for whole.</summary>
internal sealed class CheckpointsIgnored : BrokerMistake
{
    public override void BeforeStart(BrokerMachine broker)
    {
        if (broker.Disk.DirectoryExists(BrokerMachine.Root))
        {
            broker.Disk.Lose($"{BrokerMachine.Root}/{OffsetCheckpointFile.RecoveryPoint}");
            broker.Disk.Lose($"{BrokerMachine.Root}/{OffsetCheckpointFile.HighWatermark}");
        }
    }
}

/// <summary>A broker gives up lost records without waiting for an operator.</summary>
internal sealed class LossSkippedUnasked : BrokerMistake
{
    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (request is BrokerHeartbeatRequest && caller is BrokerMachine { IsServing: true } broker)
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
