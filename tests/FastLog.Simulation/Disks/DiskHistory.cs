using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Disks;

/// <summary>One history of brokers whose disks lie, one disk at a time, among all else that goes wrong.</summary>
internal sealed class DiskHistory
{
    private const int EpisodeMsMax = 60_000;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly DiskWatch _disks;

    private DiskHistory(int seed, BrokerMistake mistake, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, mistake);
        _cluster.Disks = _disks = new DiskWatch(_world, _cluster);
    }

    /// <summary>Runs one history and tells what failed in it, and after which damage; null when nothing did.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="mistake">What is planted in it.</param>
    /// <param name="tell">Gets the events as lines.</param>
    public static string? FindFailure(int seed, BrokerMistake mistake, Action<string>? tell = null)
    {
        var history = new DiskHistory(seed, mistake, tell);
        if (HistoryRuns.FindFailure(history.Run) is not { } failure)
        {
            return null;
        }

        var lines = failure.Split('\n');
        lines[0] += $" | {history._disks.Story} | {Describe(history._cluster.Plan)}";
        return string.Join('\n', lines);
    }

    private static BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var (controllersCount, isCombined) = world.Pick([(1, true), (1, false), (3, true), (3, false)]);
        var replicasCount = world.Pick([1, 2, 3, 3]);
        var plan = BrokerPlan.Draw(world);
        return plan with
        {
            HasRot = true,
            Replication = plan.Replication with { ScrubPeriodMs = world.Pick([2_000, 6_000]) },
            ControllersCount = controllersCount,
            IsCombined = isCombined,
            BrokersCount = controllersCount == 3 && isCombined ? 3 : world.Pick([replicasCount, 3, 3, 4]),
            ReplicasCount = replicasCount,
            InsyncReplicasMin = Math.Min(replicasCount, world.Pick([1, 1, 2, 2, 2, 3])),
            IsSynced = world.Happens(0.75),
            HasEligibleLeaders = world.Happens(0.5),
            CommitJournalBytes = world.Pick([0, 64 * 1024, 64 * 1024]),
            HasGroup = false,
            HasDenseIndexes = world.Happens(0.7),
            NoiseMs = world.Pick([3_000, 6_000, 12_000]),
            CalmMsMax = world.Pick([1_000, 4_000, 30_000]),
            ProduceMsMax = world.Pick([50, 150, 500]),
            CheckpointMs = world.Pick([500, 10_000]),
            CheckpointsRecoveryPoints = world.Happens(0.7),
        };
    }

    private static string Describe(BrokerPlan plan) =>
        $"{plan.BrokersCount} brokers, {plan.ControllersCount} controller(s) "
        + $"{(plan.IsCombined ? "combined" : "apart")}, {plan.ReplicasCount} replicas, "
        + $"min ISR {plan.InsyncReplicasMin}, ELR {(plan.HasEligibleLeaders ? "on" : "off")}, "
        + $"{(plan.IsSynced ? "synced" : "unsynced")}, journal {(plan.CommitJournalBytes > 0 ? "on" : "off")}";

    private void Run()
    {
        _cluster.SetUp();
        var misfortune = _cluster.NewMisfortune();
        var damage = new DiskMisfortune(_world, _cluster, _disks);
        misfortune.Begin();
        damage.Begin();
        _world.Wait(_cluster.Plan.NoiseMs);
        damage.End();
        _world.RunUntil(_world.NowMs + EpisodeMsMax, () => damage.IsOver);
        misfortune.End();
        new RecoveryCheck(_world, _cluster, _disks).Run();
    }
}
