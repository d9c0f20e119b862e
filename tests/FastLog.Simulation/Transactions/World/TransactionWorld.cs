using FastLog.Broker.Coordinators;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Storage;
using FastLog.Testing.Transactions;

namespace FastLog.Simulation.Transactions.World;

/// <summary>
/// One history of brokers and transactional clients: a time in which things go wrong, then one in which nothing does,
/// at whose end no transaction is open and everything is where it belongs.
/// </summary>
internal sealed class TransactionWorld
{
    public const int DataPartitionsCount = 5;

    private const string Topic = BrokerCluster.Topic;
    private const int RestartMsMax = 1_000;

    // Far above those that brokers give out.
    private const long FirstWornProducerId = 1_000_000;

    private readonly SimulatedWorld _world;
    private readonly List<TransactionClient> _clients = [];

    public TransactionWorld(int seed, PlantedMistake mistake, Action<string>? tell = null)
    {
        Mistake = mistake;
        _world = new SimulatedWorld(seed, tell);
        Cluster = new BrokerCluster(seed, _world, DrawCluster, BrokerMistake.None);
        Cluster.Connecting += connection => new TransactionWire(this).Attach(connection);
        Book = new TransactionBook(Cluster, TransactionPlan.Draw(_world));
        _world.History.Note($"{Plan}");
        for (var i = 0; i < Plan.WritersCount; i++)
        {
            var own = Plan.SharesPartitions ? DataPartitions : [DataPartitions[i]];
            // Two machines take each id from each other.
            for (var machine = 0; machine < 2; machine++)
            {
                AddClient(id => new Writer(Book, _world, id, $"w{i}", own));
            }
        }

        for (var machine = 0; machine < 2; machine++)
        {
            AddClient(id => new Processor(Book, _world, id, "p", [.. DataPartitions.Skip(Plan.WritersCount)]));
        }

        AddClient(id => new LogReader(Book, _world, id));
    }

    public static TopicPartition Transactions { get; } = new("__transaction_state", 0);

    public static TopicPartition Offsets { get; } = new("__consumer_offsets", 0);

    /// <summary>What the processors consume.</summary>
    public static TopicPartition Input { get; } = new(Topic, 0);

    public static IReadOnlyList<TopicPartition> DataPartitions { get; } =
        [.. Enumerable.Range(0, DataPartitionsCount).Select(index => new TopicPartition(Topic, index))];

    public BrokerCluster Cluster { get; }

    public TransactionBook Book { get; }

    public PlantedMistake Mistake { get; }

    private TransactionPlan Plan => Book.Plan;

    /// <summary>Runs the history to its end.</summary>
    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public TransactionHistory Run()
    {
        SetUp();
        List<SimulatedMachine> machines = [.. Cluster.Nodes, .. _clients];
        foreach (var machine in machines)
        {
            machine.Ended += () => _world.After(_world.Random.Next(RestartMsMax), machine.Start);
            machine.Start();
        }

        var misfortune = new Misfortune(_world, Cluster.Network, machines, Cluster.Plan.CalmMsMax)
        {
            Others = [Trouble, Trouble, HangDisk, HangDisk, .. new BrokerOperator(_world, Cluster).PlannedDeeds],
            DrawsFaults = true,
        };
        Cluster.Network.Weather = NetworkWeather.Draw(_world);
        misfortune.Begin();
        _world.Wait(Cluster.Plan.NoiseMs);
        misfortune.End();
        Cluster.IsEnding = true;
        Cluster.RunUntilNothingLacks(() => Cluster.FindDifference() ?? FindLack());
        var history = Collect();
        Check(history);

        // Whoever reads the logs again comes to the same.
        machines.ForEach(machine => machine.LosePower());
        Cluster.RunUntilNothingLacks(FindLack);
        Check(Collect());
        return history;
    }

    private static void Check(TransactionHistory history)
    {
        if (HistoryChecker.Check(history).FirstOrDefault(anomaly => anomaly.IsRuledOut) is { } anomaly)
        {
            throw new SimulationFailure(anomaly.ToString());
        }
    }

    // Other replicas would make up for most early acknowledgements.
    private BrokerPlan DrawCluster(SimulatedWorld world) => Mistake == PlantedMistake.EarlyAcknowledgements
        ? TransactionPlan.DrawCluster(world) with { ReplicasCount = 1, InsyncReplicasMin = 1 }
        : TransactionPlan.DrawCluster(world);

    private void HangDisk() => DeviceHang.StrikeAny(_world, Cluster);

    private void AddClient(Func<int, TransactionClient> create) =>
        _clients.Add(Cluster.AddClient((_, id) => create(id)));

    private void SetUp()
    {
        Cluster.StartNodes();
        Cluster.CreateTopic(
            Topic,
            DataPartitionsCount,
            Mistake == PlantedMistake.EarlyAcknowledgements ? [new("flush.messages", $"{long.MaxValue}")] : []);
        Cluster.CreateTopic(Transactions.Topic, 1, [new("cleanup.policy", "compact")]);
        Cluster.CreateTopic(Offsets.Topic, 1, [new("cleanup.policy", "compact")]);
        Cluster.RunUntilNothingLacks(FindLack);
        if (Plan.EpochsLeft is { } epochsLeft)
        {
            LeaderOf(Transactions)!.After(0, () => UseUpEpochs(epochsLeft));
        }
    }

    /// <summary>The transactional ids look as if their producers had used nearly all epochs.</summary>
    private void UseUpEpochs(int epochsLeft)
    {
        var shards = CoordinatorsOf(Transactions)!.Transactions.Coordinator.Shards;
        foreach (var (index, id) in Enumerable.Range(0, Plan.WritersCount).Select(i => $"w{i}").Append("p").Index())
        {
            shards.Run(id, Write, error => _world.Fail($"the epochs of {id} cannot be used up: {error}"));

            void Write(TransactionShard shard, Turn turn)
            {
                var value = new TransactionLogValue
                {
                    ProducerId = FirstWornProducerId + index,
                    ProducerEpoch = (short)(Transaction.EpochMax - epochsLeft),
                    TransactionTimeoutMs = Plan.TransactionTimeoutMs,
                    TransactionLastUpdateTimestampMs = turn.NowMs,
                };
                turn.Write(CoordinatorRecord.Of(new TransactionLogKey { TransactionalId = id }, value, 0));
            }
        }
    }

    private NodeMachine? LeaderOf(TopicPartition partition) =>
        Cluster.LeaderOf(partition.Topic, partition.Partition) is var (id, _) ? Cluster.Brokers[id - 1] : null;

    private CoordinatorHost? CoordinatorsOf(TopicPartition partition) => LeaderOf(partition)?.Server?.Coordinators;

    private IEnumerable<Partition?> ReplicasOf(TopicPartition partition) =>
        Cluster.Image.FindTopic(partition.Topic)!.FindPartition(partition.Partition)!.Replicas
            .Select(id => Cluster.Brokers[id - 1].Replicas?.FindReadable(partition.Topic, partition.Partition));

    // Any replica may lead next, so all of them are read.
    private TransactionHistory Collect()
    {
        var last = DataPartitions.SelectMany(ReplicasOf).SelectMany(replica => replica!.ReadAllCommitted());
        var offset = 0L;
        CoordinatorsOf(Offsets)!.Groups.Shards.Runners.Single().Look(shard =>
            offset = shard.Offsets.Find(Processor.Group, Input.Topic, Input.Partition)?.Offset ?? 0);
        return new TransactionHistory
        {
            Transactions = Book.Transactions,
            Reads = [.. Book.Reads, .. last],
            Offsets = [new GroupOffset(Processor.Group, Input.ToString(), offset)],
        };
    }

    private string? FindLack()
    {
        if (Cluster.Nodes.FirstOrDefault(node => !node.IsServing || node.IsPaused) is { } absent)
        {
            return $"node {absent.Id} does not serve";
        }

        if (CoordinatorsOf(Offsets)?.Groups.Shards.Runners.Any(one => one.IsActive) != true
            || CoordinatorsOf(Transactions)?.Transactions.Coordinator.Shards.Runners.Any(one => one.IsActive) != true)
        {
            return "the coordinators are not loaded";
        }

        foreach (var partition in DataPartitions.Append(Transactions).Append(Offsets))
        {
            var endOffset = ReplicasOf(partition).Max(replica => replica?.Log.LogEndOffset) ?? 0;
            var stableOffset = ReplicasOf(partition).Min(replica => replica?.LastStableOffset ?? -1);
            if (stableOffset < endOffset)
            {
                return $"{partition} ends at {endOffset} and is stable up to {stableOffset} only";
            }
        }

        return null;
    }

    // Brokers are few among all the machines, and worth more trouble than the rest.
    private void Trouble()
    {
        var broker = _world.Pick(Cluster.Brokers);
        switch (_world.Random.Next(3))
        {
            case 0:
                broker.LosePower();
                break;
            case 1:
                broker.Kill();
                break;
            default:
                broker.Disk.StepsToCrash = _world.Random.Next(30);
                break;
        }
    }
}
