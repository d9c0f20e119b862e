using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Transactions.World;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// One history with all at once: producers, transactions and groups on three replicas, while machines and links fail,
/// disks rot and slow down, and the active controller loses its power.
/// </summary>
internal sealed class MixedHistory
{
    private const string Topic = "x";
    private const int PartitionsCount = 3;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly TransactionBook _book;
    private readonly List<GroupMember> _members = [];

    private MixedHistory(int seed, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, BrokerMistake.None);
        _book = new(_cluster, TransactionPlan.Draw(_world) with { ComebackMsMax = 3_000, SendMsMax = 100 });
        Dictionary<(int Epoch, int Partition), int> owners = [];
        for (var i = 0; i < 2; i++)
        {
            _members.Add(_cluster.AddClient((world, id) => new GroupMember(world, _cluster, id, Topic, owners)));
        }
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
        var (misfortune, rot) = (_cluster.NewMisfortune(SlowDown, Leave), new Rot(_world, _cluster));
        _cluster.SetUp();
        _cluster.CreateTopic(InternalTopics.TransactionState, 1);
        _cluster.CreateTopic(Topic, PartitionsCount);
        StartWriters();
        rot.Begin();
        _world.Wait(_world.Random.Next(1_000, 4_000));
        FailOver();
        misfortune.Begin();
        _world.Wait(_cluster.Plan.NoiseMs);
        misfortune.End();
        rot.End();

        var committedCount = CountCommitted();
        _cluster.RunUntilNothingLacks(() => CountCommitted() > committedCount ? null : "no transaction commits");
        _cluster.RunUntilNothingLacks(FindUnassigned);
        _cluster.IsEnding = true;
        _cluster.RunUntilNothingLacks(_cluster.FindDifference);
        rot.AwaitRepairs();
        _cluster.RunUntilNothingLacks(FindOpenTransaction);
        CheckTransactions();
    }

    // They take one id from each other.
    private void StartWriters()
    {
        _cluster.RunUntilNothingLacks(
            () => _cluster.Brokers.SelectMany(ReplicasOn).Contains(null) ? $"a broker lacks {Topic}" : null);
        var partitions = Enumerable.Range(0, PartitionsCount).Select(i => new TopicPartition(Topic, i)).ToList();
        for (var i = 0; i < 2; i++)
        {
            _cluster.AddClient((world, id) => new Writer(_book, world, id, "writer", partitions)).Start();
        }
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

    private int CountCommitted() => _book.Transactions.Count(transaction => transaction.Outcome == Outcome.Committed);

    private string? FindUnassigned() =>
        _members.TrueForAll(member => member.Partitions.Length > 0)
        && _members.SelectMany(member => member.Partitions).Order().SequenceEqual(Enumerable.Range(0, PartitionsCount))
            ? null
            : "the members do not share the partitions";

    private static IEnumerable<Partition?> ReplicasOn(NodeMachine broker) =>
        Enumerable.Range(0, PartitionsCount).Select(index => broker.Replicas?.FindReadable(Topic, index));

    private string? FindOpenTransaction() => _cluster.Brokers.SelectMany(ReplicasOn)
        .All(one => one is not null && one.LastStableOffset == one.Log.LogEndOffset)
            ? null
            : "a transaction stays open";

    // Any replica may lead next, so each has to show the same to a read_committed consumer.
    private void CheckTransactions()
    {
        foreach (var broker in _cluster.Brokers)
        {
            var history = new TransactionHistory
            {
                Transactions = _book.Transactions,
                Reads = [.. ReplicasOn(broker).SelectMany(replica => replica!.ReadAllCommitted())],
            };
            if (HistoryChecker.Check(history).FirstOrDefault(found => found.IsRuledOut) is { } anomaly)
            {
                throw new SimulationFailure($"broker {broker.Id}: {anomaly}");
            }
        }
    }
}
