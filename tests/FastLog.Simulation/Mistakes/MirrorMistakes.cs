using System.Runtime.CompilerServices;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Mirroring;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>A mistake in one mirrored partition. It needs no faults, so the clusters are small and calm.</summary>
internal abstract class MirrorMistake : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) =>
        base.Suit(plan) with { ReplicasCount = 1, NoiseMs = 1, CalmMsMax = 60_000, ProduceMsMax = 1_500 };

    public override void OnMetadata(NodeMachine broker)
    {
        if (broker.Replicas?.Find(BrokerCluster.Topic, 0) is { Replica.Mirror: { } topic } partition
            && broker.Node?.Mirrors?.Find(partition) is { } mirrored
            && !topic.IsCopying && topic.Find(0)!.SwitchOffset < 0)
        {
            OnSwitching(mirrored);
        }
    }

    protected abstract void OnSwitching(MirroredPartition mirrored);
}

/// <summary>A partition opens with the source's producers, so a new one with the same id seems to repeat itself.
/// </summary>
internal sealed class ProducersNotReset : MirrorMistake
{
    protected override void OnSwitching(MirroredPartition mirrored) => IsSealed(mirrored) = true;

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_isSealed")]
    private static extern ref bool IsSealed(MirroredPartition mirrored);
}

/// <summary>A write gets in among the source's records.</summary>
internal sealed class WriteBeforeSwitch : MirrorMistake
{
    protected override void OnSwitching(MirroredPartition mirrored)
    {
        var log = mirrored.Replica.Log;
        _ = log.Writes.RunAsync(DiskClass.Commit, () =>
        {
            using var gate = mirrored.Gate.Enter();
            mirrored.Append(new(TestBatches.Make(baseOffset: log.LogEndOffset)));
        });
    }
}

/// <summary>The sync takes a revocation for done that has deleted nothing.</summary>
internal sealed class RevocationDropped : BrokerMistake
{
    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        if (caller is NodeMachine && request is DeleteAclsRequest deletion)
        {
            deletion.Filters[0].PrincipalFilter = "User:nobody";
        }
    }
}
