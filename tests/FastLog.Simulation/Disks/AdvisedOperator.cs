using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Disks;

/// <summary>An operator who has brought all brokers back, has no backup, and does only what health advises.</summary>
internal sealed class AdvisedOperator(SimulatedWorld world, BrokerCluster cluster, DiskWatch disks)
{
    // Longer than any pause, and than any message that is still on its way.
    private const int PatienceMs = 10_000;
    private const int LookMs = 2_000;

    private readonly Dictionary<PartitionCopies, long> _ledMs = [];

    public void Begin()
    {
        foreach (var partition in disks.Partitions)
        {
            if (partition.Image.Leader >= 0 || !_ledMs.ContainsKey(partition))
            {
                _ledMs[partition] = world.NowMs;
            }

            foreach (var broker in cluster.Brokers.Where(broker => broker is { IsServing: true, IsPaused: false }))
            {
                Follow(broker, partition);
            }
        }

        world.After(LookMs, Begin);
    }

    private void Follow(NodeMachine broker, PartitionCopies partition)
    {
        var facts = broker.ReadFacts();
        var damage = facts.Damage.Where(fact => fact.Partition == partition.Folder.Name).ToList();
        foreach (var check in HealthReport.Of(facts).Checks.Where(check => check.Status != HealthStatus.Ok))
        {
            switch (check.Name)
            {
                case "leaders" when world.NowMs - _ledMs[partition] >= PatienceMs:
                    ElectUncleanly(partition);
                    break;
                case "lost-records" when partition.Image.Leader == broker.Id:
                    damage.FindAll(fact => fact.State == DamageState.Lost).ForEach(lost => Skip(partition, lost));
                    break;
                case "differing-replicas" when damage.Exists(fact => fact.State == DamageState.Differing):
                    RemoveWrongFolder(partition);
                    break;
                default:
                    break;
            }
        }
    }

    private void ElectUncleanly(PartitionCopies partition)
    {
        // A partition may wait for a person only when records are lost, or when no holder but the bad disk could prove
        // what was acknowledged. One that crashed without syncs proves nothing.
        var image = partition.Image;
        var witnesses = image.Holders.Where(id => cluster.Plan.IsSynced || !image.Succession.Doubted.Contains(id));
        if (!partition.HasLoss && (disks.Damage is not { } damage || witnesses.Any(id => id != damage.Broker.Id)))
        {
            return;
        }

        world.History.Note($"the operator asks for an unclean election in {partition.Folder.Name}");
        partition.IsUncleanAsked = true;
        _ledMs[partition] = world.NowMs;
        cluster.Decide(
            controller => controller.ElectLeadersAsync(ElectionType.Unclean, [partition.Folder.Partition]).AsTask());
    }

    private void Skip(PartitionCopies partition, DamageFact lost)
    {
        world.History.Note($"the operator skips {lost.Offsets}");
        partition.OnSkipped(lost.FirstOffset, lost.EndOffset);
        cluster.Brokers[lost.BrokerId - 1].SkipDamage(partition.Folder.Partition, lost.FirstOffset, lost.EndOffset);
    }

    // A dump of both replicas shows which one has an epoch that does not fit.
    private void RemoveWrongFolder(PartitionCopies partition)
    {
        if (partition.HasWrongEpoch && disks.Damage is { Flipped: not null, Broker: { IsServing: true } wrong })
        {
            wrong.Stop(whenDown: () =>
            {
                disks.Strike(wrong, broker => DiskVandal.LoseFolder(broker, partition), "by the operator");
                wrong.Start();
            });
        }
    }
}
