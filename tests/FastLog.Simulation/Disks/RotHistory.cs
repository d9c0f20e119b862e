using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Disks;

/// <summary>
/// One history in which old segments rot on all disks at once, each in other places, among crashes and cut links. No
/// replica need be whole at any time. Yet no reader gets a wrong record, and all are whole and equal at the end.
/// </summary>
internal static class RotHistory
{
    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="tell">Gets the events as lines.</param>
    public static string? FindFailure(int seed, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => Run(seed, new SimulatedWorld(seed, tell)));

    public static BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var (plan, replicasCount) = (BrokerPlan.Draw(world), world.Pick([2, 3]));
        return plan with
        {
            HasRot = true,
            Replication = plan.Replication with { ScrubPeriodMs = world.Pick([2_000, 6_000]) },
            BrokersCount = replicasCount,
            ReplicasCount = replicasCount,
            InsyncReplicasMin = world.Pick([1, 2]),
            PartitionsCount = 1,
            HasGroup = false,
            HasDenseIndexes = world.Happens(0.7),
            SegmentBytes = 1_000,
            NoiseMs = 8_000,
            CalmMsMax = world.Pick([3_000, 30_000]),
            ProduceMsMax = world.Pick([50, 150]),
            SyncMsMax = world.Pick([1, 5]),
            CheckpointMs = 500,
            CheckpointsRecoveryPoints = true,
        };
    }

    private static void Run(int seed, SimulatedWorld world)
    {
        var cluster = new BrokerCluster(seed, world, DrawPlan, BrokerMistake.None);
        var (misfortune, rot) = (cluster.NewMisfortune(), new Rot(world, cluster));
        cluster.SetUp();
        misfortune.Begin();
        rot.Begin();
        world.Wait(cluster.Plan.NoiseMs);
        misfortune.End();
        rot.End();
        cluster.IsEnding = true;
        rot.AwaitRepairs();
    }
}
