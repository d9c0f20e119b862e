using FastLog.Simulation.Brokers;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;

namespace FastLog.Simulation.Tiering;

/// <summary>
/// One history of a tiered topic: all goes wrong that can for brokers, and the store fails too. Then only the store is
/// down, then nothing is, and at the end the store holds every record once and nothing else.
/// </summary>
internal sealed class TieredHistory
{
    // Enough to close a segment, so that there is something to upload.
    private const int OutageBatchesCount = 10;

    private readonly SimulatedWorld _world;
    private readonly BrokerCluster _cluster;
    private readonly TierWatch _watch;
    private readonly TieringOperator _operator;

    private TieredHistory(int seed, BrokerMistake mistake, Action<string>? tell)
    {
        _world = new SimulatedWorld(seed, tell);
        _cluster = new BrokerCluster(seed, _world, DrawPlan, mistake);
        _cluster.Tiers = _watch = new TierWatch(_world, _cluster);
        _operator = new TieringOperator(_world, _cluster);
    }

    private bool HasTopic => _cluster.Image.FindTopic(BrokerCluster.Topic) is not null;

    /// <summary>Runs one history and tells what failed in it; null when nothing did.</summary>
    /// <param name="seed">The seed.</param>
    /// <param name="mistake">What is planted in it.</param>
    /// <param name="tell">Gets the events as lines.</param>
    public static string? FindFailure(int seed, BrokerMistake mistake, Action<string>? tell = null) =>
        HistoryRuns.FindFailure(new TieredHistory(seed, mistake, tell).Run);

    public static BrokerPlan DrawPlan(SimulatedWorld world)
    {
        var plan = BrokerPlan.Draw(world);
        return plan with
        {
            Tiering = TieringPlan.Draw(world),
            // A follower that copies more slowly than producers write would never be in sync.
            Replication = plan.Replication with { FetchPartitionBytesMax = world.Pick([1_000, 1024 * 1024]) },
            BrokersCount = world.Pick([3, 4]),
            ReplicasCount = world.Pick([2, 3, 3]),
            InsyncReplicasMin = world.Pick([1, 2]),
            HasGroup = false,
            HasDenseIndexes = world.Happens(0.5),
            SegmentBytes = 1_000,
            AppendBufferBytes = world.Pick([0, 32 * 1024]),
            NoiseMs = world.Pick([5_000, 10_000]),
            CalmMsMax = world.Pick([1_000, 3_000, 6_000]),
            ProduceMsMax = world.Pick([50, 150]),
            SyncMsMax = world.Pick([1, 5, 30]),
            CheckpointMs = world.Pick([500, 10_000]),
            CheckpointsRecoveryPoints = world.Happens(0.5),
        };
    }

    // After an unclean election the store may have a log's next offsets. Nobody may give them out again.
    private static bool MustAdopt(NodeMachine broker) =>
        broker.Replicas!.Replicas.Any(replica => replica is { Probe.IsAnswered: true, AwaitsStore: true });

    private void Run()
    {
        foreach (var index in Enumerable.Range(0, _cluster.Plan.PartitionsCount))
        {
            _cluster.CheckOf(BrokerCluster.Topic, index);
            _cluster.AddClient((world, id) => new HistoryReader(world, _cluster, id, index, restartChance: 0));
            _cluster.AddClient((world, id) => new HistoryReader(world, _cluster, id, index, restartChance: 0.15));
            _cluster.AddClient((world, id) =>
                new IdempotentProducer(world, _cluster, id, BrokerCluster.Topic, index, isAcksAll: true)
                {
                    RepeatChance = 0.98,
                });
        }

        _cluster.SetUp();
        _operator.Begin();
        _cluster.RunNoise([], _operator.End);
        foreach (var broker in _cluster.Brokers)
        {
            broker.ClockErrorMs = 0;
        }

        _cluster.RunUntilNothingLacks(FindStraggler);
        if (HasTopic)
        {
            WriteThroughOutage();
            _cluster.IsEnding = true;
            _cluster.RunUntilNothingLacks(_cluster.FindDifference);
            _watch.CheckReplicas();
        }

        _cluster.IsEnding = true;
        _world.Wait(TieringPlan.LateMsMax);
        _cluster.RunUntilNothingLacks(_watch.FindLeak);
        _watch.CheckReplicas();
    }

    private string? FindStraggler()
    {
        _operator.ElectUncleanly();
        var partitions = _cluster.Image.FindTopic(BrokerCluster.Topic)?.Partitions.ToArray() ?? [];
        return _cluster.Brokers.FirstOrDefault(broker => !broker.IsServing || broker.IsPaused) is { } absent
                ? $"broker {absent.Id} does not serve"
            : _cluster.Brokers.FirstOrDefault(MustAdopt) is { } behind
                ? $"broker {behind.Id} has not adopted what it found in the store"
            : Array.Find(partitions, one => one.Leader < 0 || one.Isr.Length < one.Replicas.Length) is { } partition
                ? $"a partition is {BrokerCluster.Describe(partition)}"
            : null;
    }

    private void WriteThroughOutage()
    {
        _operator.SetWeather(_world.Pick([StoreWeather.Refusing, StoreWeather.Hanging]));
        if (_world.Happens(0.3))
        {
            _world.Pick(_cluster.Brokers).Leave();
        }

        var wantedCounts = _cluster.AcknowledgedCounts.ConvertAll(count => count + OutageBatchesCount);
        _cluster.RunUntilNothingLacks(() =>
            _cluster.AcknowledgedCounts.Zip(wantedCounts).Any(counts => counts.First < counts.Second)
                ? "the store is down, and producers are not served"
            : _cluster.Image.FindTopic(BrokerCluster.Topic)?.Remote is not null && !_cluster.Brokers.Any(Lags)
                ? "the store is down, and no broker tells of a problem and a lag"
            : null);
        _operator.SetWeather(StoreWeather.Calm);

        static bool Lags(NodeMachine broker) => broker.Tiering is { Problem: not null } tiering
            && broker.Replicas!.Replicas.Any(replica => tiering.LagOf(replica).SegmentsCount > 0);
    }
}
