using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Context;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Mistakes;

/// <summary>A broker that crashed is trusted like one that stopped cleanly.</summary>
internal class TrustedAfterCrash : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { InsyncReplicasMin = 2 };

    public override void Provoke(Provocations faults) => faults.PutLeaderBack();

    public override void Ask(SimulatedMachine caller, IRequest request) =>
        (request as BrokerRegistrationRequest)?.PreviousBrokerEpoch = ((NodeMachine)caller).LastEpoch;
}

/// <summary>A follower cuts committed records whenever its leader lacks them, which such a leader does.</summary>
internal sealed class CommittedRecordsCut : TrustedAfterCrash
{
    public override void OnMetadata(NodeMachine broker)
    {
        foreach (var replica in broker.Replicas!.Replicas)
        {
            replica.Update(replica.Settings with { IsUncleanElectionEnabled = true }, replica.Log.Config);
        }
    }
}

/// <summary>A broker keeps it to itself that a replica is damaged.</summary>
internal sealed class DamageNotTold : BrokerMistake
{
    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        foreach (var directory in (request as AssignReplicasToDirsRequest)?.Directories ?? [])
        {
            if (directory.Id == DirectoryIds.Lost)
            {
                directory.Topics.Clear();
            }
        }
    }
}

/// <summary>All who come back from an outage are said to have the same log, so the first of them leads.</summary>
internal class LogsNotCompared : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { InsyncReplicasMin = 2 };

    public override void Provoke(Provocations faults) => faults.PutLeaderBack();

    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        foreach (var report in (request as BrokerHeartbeatRequest)?.Replicas ?? [])
        {
            (report.LastEpoch, report.EndOffset) = (int.MaxValue, int.MaxValue);
        }
    }
}

/// <summary>The same where the leader was alone in sync, and another replica has copied what it loses.</summary>
internal sealed class LoneLogNotCompared : LogsNotCompared
{
    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { InsyncReplicasMin = 1 };

    public override void Provoke(Provocations faults)
    {
        faults.FenceFollower();
        faults.PutLeaderBack();
    }
}

/// <summary>The controller elects as Kafka's does: who was fenced last leads when it is back.</summary>
internal sealed class LastFencedLeads : BrokerMistake
{
    public override BrokerPlan Suit(BrokerPlan plan) => base.Suit(plan) with { InsyncReplicasMin = 2 };

    public override void Provoke(Provocations faults) => faults.PutLeaderBack();

    public override void Ask(SimulatedMachine caller, IRequest request)
    {
        foreach (var feature in (request as BrokerRegistrationRequest)?.Features ?? [])
        {
            feature.Name = feature.Name == FeatureLevels.ReplicaReports.Name ? "unknown" : feature.Name;
        }
    }
}

/// <summary>A leader commits without replicas that the controller still counts on, as one does that has a lower
/// min.insync.replicas.</summary>
internal sealed class GoesOnUntold : BrokerMistake
{
    public override void Provoke(Provocations faults) => faults.ReturnFollowerFirst();

    public override IIsrChanges Meddle(IIsrChanges changes) => new Silent(changes);

    private sealed class Silent(IIsrChanges changes) : IIsrChanges
    {
        public void Submit(IIsrProposer partition, IsrChange change)
        {
            if (!change.KeepsMembers)
            {
                changes.Submit(partition, change);
                return;
            }

            int[] isr = [.. change.Isr.Select(member => member.BrokerId)];
            partition.OnAnswer(
                change, new IsrAnswer(ErrorCode.None, change.LeaderEpoch, change.PartitionEpoch + 1, isr));
        }
    }
}
