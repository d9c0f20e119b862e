using System.Globalization;
using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Controllers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Healing;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Simulation.Tiering;

namespace FastLog.Simulation.Brokers;

/// <summary>
/// One history of a cluster of brokers: a time in which things go wrong, then one in which nothing does, at whose end
/// clients are served, all replicas are in sync, and all that was promised is there.
/// </summary>
internal sealed class BrokerCluster
{
    public const string ClusterId = "simulated-cluster";
    public const string Topic = "t";

    private const int FirstControllerId = 101;
    private const int FirstClientId = 201;
    private const int SetUpMsMax = 60_000;
    private const int QuietMsMax = 120_000;

    private readonly SimulatedWorld _world;
    private readonly List<SimulatedClient> _clients = [];
    private readonly List<IdempotentProducer> _producers = [];
    private readonly Dictionary<(string Topic, int Partition), PartitionRecordsCheck> _checks = [];
    private readonly Dictionary<(string Topic, int Partition), PartitionImage> _noted = [];
    private long _producersCount;

    /// <param name="seed">Decides everything.</param>
    /// <param name="mistake">What is planted; <see cref="BrokerMistake.None"/> for nothing.</param>
    /// <param name="tell">Gets the events as lines; null when nobody reads them.</param>
    public BrokerCluster(int seed, BrokerMistake mistake, Action<string>? tell = null)
        : this(seed, new SimulatedWorld(seed, tell), world => BrokerPlan.Draw(world).Vary(world), mistake)
    {
    }

    /// <param name="seed">What the world was made with.</param>
    /// <param name="world">Time and chance.</param>
    /// <param name="drawPlan">Says what the cluster is like.</param>
    /// <param name="mistake">What is planted.</param>
    public BrokerCluster(
        int seed, SimulatedWorld world, Func<SimulatedWorld, BrokerPlan> drawPlan, BrokerMistake mistake)
    {
        Mistake = mistake;
        _world = world;
        Network = new SimulatedNetwork(_world);
        Wire = new KafkaWire(Network, mistake);
        Plan = drawPlan(_world);
        Pulses = Plan.HasPulses ? new PulseWire(_world, this) : null;
        _world.History.Note($"seed {seed}: {Plan}");
        Controllers = [.. Enumerable.Range(FirstControllerId, Plan.ControllersCount)
            .Select(id => new ControllerMachine(_world, this, id))];
        Brokers = [.. Enumerable.Range(1, Plan.BrokersCount).Select(id => new BrokerMachine(_world, this, id))];
        if (Plan.IsCombined)
        {
            foreach (var (controller, broker) in Controllers.Zip(Brokers))
            {
                (controller.Twin, broker.Twin) = (broker, controller);
            }
        }
    }

    public BrokerPlan Plan { get; }

    public BrokerMistake Mistake { get; }

    public SimulatedNetwork Network { get; }

    public KafkaWire Wire { get; }

    public MetadataJournal Journal { get; } = new(ClusterId);

    public SyncedRecordsCheck Synced { get; } = new();

    public IReadOnlyList<ControllerMachine> Controllers { get; }

    public IReadOnlyList<BrokerMachine> Brokers { get; }

    /// <summary>Who knows what lies on the disks; null where none is damaged.</summary>
    public DiskWatch? Disks { get; set; }

    /// <summary>Who knows what lies in the object store; null where no topic is tiered.</summary>
    public TierWatch? Tiers { get; set; }

    /// <summary>Carries the nodes' pulses; null where they send none.</summary>
    public PulseWire? Pulses { get; }

    /// <summary>How many batches of each producer are acknowledged.</summary>
    public List<int> AcknowledgedCounts => _producers.ConvertAll(producer => producer.AcknowledgedCount);

    public History History => _world.History;

    /// <summary>Whether clients are to end what they do.</summary>
    public bool IsEnding { get; set; }

    /// <summary>The controller that decides now; null when there is none.</summary>
    public ControllerMachine? ActiveController => Controllers.FirstOrDefault(controller =>
        controller.Id == Journal.Leader.LeaderId && controller.Controller is { IsActive: true });

    /// <summary>A partition in words.</summary>
    public static string Describe(PartitionImage partition) =>
        $"led by {partition.Leader} in epoch {partition.LeaderEpoch}, on {string.Join(' ', partition.Replicas)}, "
        + $"in sync {string.Join(' ', partition.Isr)}, eligible {string.Join(' ', partition.EligibleLeaderReplicas)}, "
        + $"last known {string.Join(' ', partition.LastKnownElr)}, "
        + $"former {string.Join(' ', partition.Succession.FormerIsr)}, "
        + $"doubted {string.Join(' ', partition.Succession.Doubted)}, floor {partition.Succession.Floor.Offset}";

    /// <summary>Who leads a partition, and in which epoch, whoever knows it yet.</summary>
    public (int Leader, int Epoch)? LeaderOf(string topic, int partition) =>
        Journal.Image.FindTopic(topic)?.FindPartition(partition) is { Leader: >= 0 } found
            ? (found.Leader, found.LeaderEpoch)
            : null;

    /// <summary>What must hold in a partition.</summary>
    public PartitionRecordsCheck CheckOf(string topic, int partition)
    {
        if (!_checks.TryGetValue((topic, partition), out var check))
        {
            check = new PartitionRecordsCheck($"{topic}-{partition}");
            _checks.Add((topic, partition), check);
        }

        return check;
    }

    public IEnumerable<PartitionImage> PartitionsOn(int brokerId) =>
        Journal.Image.Topics.SelectMany(topic => topic.Partitions.ToArray()).Where(found => found.HasReplica(brokerId));

    /// <summary>Whether each partition of a broker has another replica that serves and is in sync.</summary>
    public bool CanDoWithout(int brokerId) =>
        PartitionsOn(brokerId).All(partition => partition.Isr.Any(id => id != brokerId && Brokers[id - 1].IsServing));

    public long NewProducerId() => ++_producersCount;

    /// <summary>Whom a broker takes for the active controller: most often it is.</summary>
    public ControllerMachine AnyController() =>
        !_world.Happens(0.1) && Controllers.FirstOrDefault(one => one.Id == Journal.Leader.LeaderId) is { } leader
            ? leader
            : _world.Pick(Controllers);

    /// <summary>Controllers read what is new in the journal, each in its time.</summary>
    public void TellJournal()
    {
        NotePartitions();
        Disks?.OnMetadata();
        Tiers?.OnMetadata();
        foreach (var controller in Controllers)
        {
            controller.After(_world.Random.Next(10), controller.CatchUp);
        }
    }

    /// <summary>Asks a broker.</summary>
    /// <returns>The answer; null when none came.</returns>
    public Task<TResponse?> AskAsync<TResponse>(
        SimulatedMachine caller, int brokerId, IRequest<TResponse> request, int timeoutMs)
        where TResponse : class, IResponse, new()
    {
        var broker = Brokers[brokerId - 1];
        return Wire.AskAsync(caller, broker, broker.OnAsked, request, timeoutMs);
    }

    /// <summary>Has one more client; to be called before <see cref="Run"/>.</summary>
    /// <param name="create">Makes it; gets the number of its machine too.</param>
    public TClient AddClient<TClient>(Func<SimulatedWorld, int, TClient> create)
        where TClient : SimulatedClient
    {
        var client = create(_world, FirstClientId + _clients.Count);
        _clients.Add(client);
        return client;
    }

    /// <summary>Runs the history to its end.</summary>
    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public void Run() => Run([], static () => { });

    /// <summary>The same, with more that may go wrong, and what puts an end to that.</summary>
    public void Run(IReadOnlyList<Action> deeds, Action endDeeds)
    {
        SetUp();
        RunNoise(deeds, endDeeds);
        Settle();
    }

    /// <summary>The time in which things go wrong.</summary>
    public void RunNoise(IReadOnlyList<Action> deeds, Action endDeeds)
    {
        var machines = Brokers.Concat<SimulatedMachine>(Controllers).ToList();
        var operations = new BrokerOperator(_world, this);
        var misfortune = new Misfortune(_world, Network, machines, Plan.CalmMsMax)
        {
            Others = [.. operations.Deeds, .. deeds],
        };
        operations.Watch();
        misfortune.Begin();
        _world.RunUntil(_world.NowMs + Plan.NoiseMs, static () => false);
        endDeeds();
        misfortune.End();
        operations.End();
    }

    /// <summary>Nothing goes wrong any more: everybody must be served, and all replicas must become equal.</summary>
    public void Settle()
    {
        var acknowledgedCounts = AcknowledgedCounts;
        RunUntilNothingLacks(() => FindLack(acknowledgedCounts));
        IsEnding = true;
        RunUntilNothingLacks(() => FindDifference() ?? FindComplaint());
        CheckLogs();
    }

    /// <summary>Starts all machines, makes the topics, and lets the clients begin.</summary>
    public void SetUp()
    {
        Journal.Elect(FirstControllerId);
        foreach (var machine in Controllers.Concat<SimulatedMachine>(Brokers))
        {
            machine.Start();
        }

        RunUntilNothingLacks(
            () => Brokers.All(broker => broker.IsServing) ? null : "not all brokers serve", SetUpMsMax);
        List<NewTopic> topics = [NewTopic(Topic, Plan.PartitionsCount)];
        if (Plan.HasGroup)
        {
            topics.Add(NewTopic(InternalTopics.ConsumerOffsets, 1));
        }

        var controller = ActiveController!;
        controller.Begin(async () =>
        {
            var results = await controller.Controller!.CreateTopicsAsync(topics, validateOnly: false);
            foreach (var result in results.Where(result => result.Error != ErrorCode.None))
            {
                throw new SimulationFailure($"topic {result.Name} cannot be made: {result.Error} {result.Message}");
            }
        });
        RunUntilNothingLacks(() => LeaderOf(topics[^1].Name, 0) is null ? "no topics are made" : null);
        for (var partition = 0; partition < Plan.PartitionsCount; partition++)
        {
            var index = partition;
            AddProducer(index, isAcksAll: true);
            AddProducer(index, isAcksAll: _world.Happens(0.5));
            if (Tiers is null)
            {
                AddClient((world, id) => new LogReader(world, this, id, Topic, index));
            }
        }

        if (Plan.HasGroup)
        {
            AddClient((world, id) => new OffsetCommitter(world, this, id));
        }

        _clients.ForEach(client => client.Start());
    }

    /// <summary>Lets time pass until nothing lacks, and fails when that takes too long.</summary>
    public void RunUntilNothingLacks(Func<string?> findLack, int durationMs = QuietMsMax)
    {
        string? lack = null;
        _world.RunUntil(_world.NowMs + durationMs, () => (lack = findLack()) is null);
        if (lack is not null)
        {
            throw new SimulationFailure($"after {durationMs} ms in which nothing went wrong: {lack}");
        }
    }

    /// <summary>Null when everybody has read everything, is in sync, and has the same.</summary>
    public string? FindDifference()
    {
        if (_clients.Find(client => !client.IsDone) is { } waiting)
        {
            return $"client {waiting.Id} does not end; {Describe()}";
        }

        foreach (var (topic, index) in _checks.Keys)
        {
            foreach (var broker in Brokers)
            {
                var partition = broker.Image.FindTopic(topic)?.FindPartition(index);
                if (partition is not { Leader: >= 0 } || partition.Isr.Length < partition.Replicas.Length
                    || partition.AddingReplicas.Length + partition.RemovingReplicas.Length > 0)
                {
                    return $"not all replicas of {topic}-{index} are in sync to broker {broker.Id}; {Describe()}";
                }

                var leader = Brokers[partition.Leader - 1].Replicas?.FindReadable(topic, index);
                var found = broker.Replicas?.FindReadable(topic, index);
                if (partition.HasReplica(broker.Id)
                    && (found is null || found.HighWatermark != leader?.Log.LogEndOffset))
                {
                    return $"broker {broker.Id} lacks records of {topic}-{index}; {Describe()}";
                }
            }
        }

        return null;
    }

    /// <summary>What production's health checks find first on any broker; null when health is ok.</summary>
    public string? FindComplaint() => Brokers.FirstOrDefault(one => !one.IsServing || one.IsPaused) is { } absent
        ? $"broker {absent.Id} does not answer"
        : Brokers.SelectMany(broker => HealthReport.Of(broker.ReadFacts()).Checks
            .Where(check => check.Status != HealthStatus.Ok)
            .Select(check => $"health of broker {broker.Id} says \"{check.Name}: {check.Reason}\"")).FirstOrDefault();

    private void NotePartitions()
    {
        foreach (var topic in Journal.Image.Topics)
        {
            for (var index = 0; index < topic.PartitionsCount; index++)
            {
                var partition = topic.FindPartition(index)!;
                if (_noted.GetValueOrDefault((topic.Name, index)) != partition)
                {
                    _noted[(topic.Name, index)] = partition;
                    _world.History.Note($"{topic.Name}-{index} is {Describe(partition)}");
                }
            }
        }
    }

    private void AddProducer(int partition, bool isAcksAll) => _producers.Add(
        AddClient((world, id) => new IdempotentProducer(world, this, id, Topic, partition, isAcksAll)));

    private NewTopic NewTopic(string name, int partitionsCount) => new()
    {
        Name = name,
        Assignments =
        [
            .. Enumerable.Range(0, partitionsCount).Select(index => new NewPartition(
                index,
                [.. Enumerable.Range(0, Plan.ReplicasCount).Select(n => ((index + n) % Plan.BrokersCount) + 1)])),
        ],
        Configs =
        [
            new("min.insync.replicas", Plan.InsyncReplicasMin.ToString(CultureInfo.InvariantCulture)),
            new("segment.bytes", Plan.SegmentBytes.ToString(CultureInfo.InvariantCulture)),
            .. Plan.HasDenseIndexes ? [new("index.interval.bytes", "200")] : (KeyValuePair<string, string?>[])[],
            new("flush.messages", Plan.IsSynced ? "1" : $"{long.MaxValue}"),
            .. Plan.Tiering?.TopicConfigs() ?? [],
        ],
    };

    private string? FindLack(List<int> acknowledgedCounts)
    {
        for (var i = 0; i < _producers.Count; i++)
        {
            if (_producers[i].AcknowledgedCount == acknowledgedCounts[i])
            {
                return $"producer {_producers[i].Id} was not served; {Describe()}";
            }
        }

        return null;
    }

    private string Describe() => string.Join("; ", _checks.Keys.Select(key =>
    {
        var (topic, index) = key;
        var partition = Brokers[0].Image.FindTopic(topic)?.FindPartition(index);
        var replicas = Brokers.Select(broker => broker.Replicas?.FindReadable(topic, index) is { } found
            ? $"{broker.Id}: {found.HighWatermark} of {found.Log.LogEndOffset} in epoch {found.LeaderEpoch}"
            : $"{broker.Id}: nothing");
        var state = partition is null ? "unknown" : Describe(partition);
        return $"{topic}-{index} is {state} ({string.Join(", ", replicas)})";
    }));

    private void CheckLogs()
    {
        foreach (var ((topic, index), check) in _checks)
        {
            var logs = new LogBytesCheck();
            foreach (var broker in Brokers)
            {
                if (broker.Replicas!.FindReadable(topic, index) is { } partition)
                {
                    logs.Add(broker.Id, partition.Log, partition.HighWatermark);
                    check.CheckAll(broker.Id, RecordText.Read(partition.Log));
                }
            }
        }
    }
}
