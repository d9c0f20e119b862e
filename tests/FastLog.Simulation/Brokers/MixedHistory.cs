using FastLog.Metadata.Images;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Transactions.World;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// One history with all at once: producers, transactions and groups on three replicas, while machines and links fail,
/// disks rot, slow down and hang, and the active controller loses its power.
/// </summary>
internal sealed class MixedHistory
{
    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly MixedLoad _load;

    private MixedHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
        _load = new(_cluster, TransactionPlan.Draw(_world) with { ComebackMsMax = 3_000, SendMsMax = 100 });
    }

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    public static string? FindFailure(int seed, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(() => new MixedHistory(seed, tell).Run());

    private static BrokerPlan DrawPlan(SimulatedWorld world) => RotHistory.DrawPlan(world) with
    {
        BrokersCount = 3,
        ReplicasCount = 3,
        ControllersCount = 3,
        IsCombined = world.Happens(0.7),
        HasMetadataApart = world.Happens(0.5),
        HasDefaultTimeouts = world.Happens(0.3),
        HasGroup = true,
        HasPipelines = true,
        CalmMsMax = world.Pick([1_000, 3_000]),
        Properties = "transaction.abort.timed.out.transaction.cleanup.interval.ms=500",
    };

    private void Run()
    {
        var (misfortune, rot) = (_cluster.NewMisfortune(SlowDown, Leave, HangDisk), new Rot(_world, _cluster));
        _cluster.SetUp();
        _cluster.CreateTopic(InternalTopics.TransactionState, 1);
        _load.Start("writer", "writer");
        rot.Begin();
        _world.Wait(_world.Random.Next(1_000, 4_000));
        FailOver();
        misfortune.Begin();
        _world.Wait(_cluster.Plan.NoiseMs);
        misfortune.End();
        rot.End();

        _load.AwaitProgress();
        _cluster.IsEnding = true;
        _cluster.RunUntilNothingLacks(_cluster.FindDifference);
        rot.AwaitRepairs();
        _load.Check();
    }

    private void FailOver()
    {
        _cluster.RunUntilNothingLacks(() => _cluster.ActiveController is null ? "no controller is active" : null);
        var before = _cluster.ActiveController!;
        before.LosePower();
        _cluster.RunUntilNothingLacks(() => _cluster.ActiveController is null ? "no controller takes over" : null);
        before.Start();
    }

    private void SlowDown()
    {
        var node = _world.Pick(_cluster.Nodes);
        node.SlowSyncMs = _world.Random.Next(2_000);
        _world.History.Note($"the disk of node {node.Id} takes {node.SlowSyncMs} ms for a sync");
        _world.After(_world.Random.Next(4_000), () => node.SlowSyncMs = 0);
    }

    private void Leave() => _world.Pick(_cluster.Nodes).Leave();

    private void HangDisk() => DeviceHang.StrikeAny(_world, _cluster);
}
