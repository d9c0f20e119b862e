using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// What operators and failing hardware do to a cluster of brokers, beside what can happen to every machine. Fewer disks
/// than min.insync.replicas are without what they had at any time.
/// </summary>
internal sealed class BrokerOperator(SimulatedWorld world, BrokerCluster cluster)
{
    private const int LookMsMax = 1_000;
    private const int RepairMsMax = 5_000;

    private readonly HashSet<int> _emptied = [];

    /// <summary>What it does, as often as it is to be done.</summary>
    public IReadOnlyList<Action> Deeds =>
    [
        TroubleLeader, TroubleLeader, TroubleLeader, StopBroker, StopBroker, Reassign, Reassign, ElectPreferred,
        ElectController, LoseDisk, LoseDisk,
        .. Enumerable.Repeat(() => DeviceHang.StrikeAny(world, cluster), cluster.Mistake == BrokerMistake.None ? 4 : 0),
        .. Enumerable.Repeat(MoveReplica, cluster.Plan.HasTwoDirectories ? 6 : 0),
        .. Enumerable.Repeat(
            () => KillDevice(NodeMachine.SecondRoot),
            cluster.Plan is { HasTwoDirectories: true, IsSynced: true } ? 2 : 0),
        .. Enumerable.Repeat(() => KillDevice(NodeDevices.JournalRoot), cluster.Plan.HasJournalVolume ? 3 : 0),
    ];

    /// <summary>What it does on purpose to a cluster that is well.</summary>
    public IReadOnlyList<Action> PlannedDeeds => [StopBroker, Reassign, ElectPreferred];

    /// <summary>Looks now and then whether a broker has to be started once more.</summary>
    public void Watch()
    {
        foreach (var broker in cluster.Brokers.Where(HasLostReplica))
        {
            world.History.Note($"broker {broker.Id} is to make anew what it had on its old disk");
            broker.Leave();
        }

        world.After(world.Random.Next(LookMsMax), Watch);
    }

    // What a replaced disk had is made anew at a start that finds it led elsewhere, and only then.
    private static bool HasLostReplica(NodeMachine broker) => broker.IsServing && broker.Image.Topics.Any(topic =>
    {
        for (var index = 0; index < topic.PartitionsCount; index++)
        {
            var partition = topic.FindPartition(index)!;
            if (partition.HasReplica(broker.Id) && partition.Leader >= 0 && partition.Leader != broker.Id
                && broker.Replicas!.FindReadable(topic.Name, index) is null)
            {
                return true;
            }
        }

        return false;
    });

    private void ElectController()
    {
        if (cluster is { Controllers.Count: > 1, ActiveController: { Node.Quorum: var quorum } machine })
        {
            world.History.Note($"controller {machine.Id} resigns");
            machine.After(0, () => quorum.Resign(quorum.Leader.Epoch));
        }
    }

    // The operator repairs it after a while, and restarts the broker as health advises. A log directory dies only
    // while other replicas can take over, or the controller would rightly log that its partitions are offline.
    private void KillDevice(string path)
    {
        if (world.Pick(cluster.Brokers) is { IsServing: true, Devices.Dead: null } broker
            && (path == NodeDevices.JournalRoot
                || (cluster.CanDoWithout(broker.Id) && cluster.Brokers.All(other => other.Devices.Dead is null))))
        {
            var boot = broker.BootsCount;
            broker.Devices.Kill(path);
            world.After(world.Random.Next(RepairMsMax), () =>
            {
                if (broker.BootsCount == boot)
                {
                    broker.Leave();
                }
            });
        }
    }

    private void MoveReplica()
    {
        if (FindPartition() is ({ } index, { } partition)
            && cluster.Brokers[world.Pick(partition.Replicas) - 1] is { IsServing: true, Node: { } node } broker)
        {
            broker.Begin(() => node.MoveReplicaAsync(new(BrokerCluster.Topic, index), world.Pick(node.LogDirectories)));
        }
    }

    // Whoever leads has what others have not: it is worth more trouble than the rest.
    private void TroubleLeader()
    {
        if (FindPartition() is not (_, { Leader: >= 0 } partition))
        {
            return;
        }

        var leader = cluster.Brokers[partition.Leader - 1];
        switch (world.Random.Next(4))
        {
            case 0:
                leader.LosePower();
                break;
            case 1:
                leader.Pause(world.Random.Next(2 * BrokerPlan.SessionTimeoutMs));
                break;
            case 2:
                world.History.Note($"leader {leader.Id} is not heard by other brokers any more");
                foreach (var broker in cluster.Brokers)
                {
                    cluster.Network.Cut(leader.Id, broker.Id);
                }

                break;
            default:
                world.History.Note($"leader {leader.Id} hears no other brokers any more");
                foreach (var broker in cluster.Brokers)
                {
                    cluster.Network.Cut(broker.Id, leader.Id);
                }

                break;
        }
    }

    private void StopBroker() => world.Pick(cluster.Brokers).Leave();

    private void Reassign()
    {
        if (FindPartition() is not ({ } index, { } partition))
        {
            return;
        }

        int[] brokers = [.. cluster.Brokers.Select(broker => broker.Id)];
        world.Random.Shuffle(brokers);
        var target = brokers[..partition.Replicas.Length];
        world.History.Note($"{BrokerCluster.Topic}-{index} is to be on {string.Join(' ', target)}");
        cluster.Decide(controller => controller.AlterReassignmentsAsync(
            [new PartitionReassignment(BrokerCluster.Topic, index, world.Happens(0.1) ? null : target)]).AsTask());
    }

    private void ElectPreferred() =>
        cluster.Decide(controller => controller.ElectLeadersAsync(ElectionType.Preferred, null).AsTask());

    // The disk is lost with the machine, and the controller is told at once, as by the connection that it holds. A
    // replica that others can do without is all that may be lost, until it is whole again.
    private void LoseDisk()
    {
        _emptied.RemoveWhere(IsWhole);
        var broker = world.Pick(cluster.Brokers);
        if (broker.Config.IsController
            || !cluster.Plan.HasEligibleLeaders || _emptied.Contains(broker.Id)
            || _emptied.Count + 1 >= cluster.Plan.InsyncReplicasMin
            || cluster.ActiveController is not { } machine || !cluster.CanDoWithout(broker.Id))
        {
            return;
        }

        broker.LosePower();
        var epoch = broker.LastEpoch;
        machine.Begin(async () =>
        {
            await machine.Controller!.BrokerGoneAsync(broker.Id, epoch);
            if (!broker.IsUp && cluster.CanDoWithout(broker.Id) && !IsCountedOn(broker.Id))
            {
                _emptied.Add(broker.Id);
                broker.ReplaceDisk();
            }
        });
    }

    // One that may lead later is counted on too: if all others stop uncleanly, only an operator finds a leader.
    private bool IsCountedOn(int brokerId) => cluster.PartitionsOn(brokerId).Any(partition =>
        partition.Isr.Contains(brokerId)
        || (!cluster.Mistake.LosesEligibleDisks && partition.Holders.Contains(brokerId)));

    private bool IsWhole(int brokerId) =>
        cluster.PartitionsOn(brokerId).All(partition => partition.Isr.Contains(brokerId));

    private (int Index, PartitionImage Partition)? FindPartition()
    {
        var index = world.Random.Next(cluster.Plan.PartitionsCount);
        return cluster.Image.FindTopic(BrokerCluster.Topic)?.FindPartition(index) is { } partition
            ? (index, partition)
            : null;
    }
}
