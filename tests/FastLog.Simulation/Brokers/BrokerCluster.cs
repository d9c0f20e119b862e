using FastLog.Cluster.Health;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Raft;
using FastLog.Simulation.Checks;
using FastLog.Simulation.Clients;
using FastLog.Simulation.Disks;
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
    public const string Topic = "t";
    public const string FailoverNote = "takes over from controller";

    private const int FirstClientId = 201;
    private const int SetUpMsMax = 60_000;
    private const int QuietMsMax = 120_000;

    private readonly SimulatedWorld _world;
    private readonly List<SimulatedClient> _clients = [];
    private readonly List<IdempotentProducer> _producers = [];
    private readonly Dictionary<(string Topic, int Partition), PartitionRecordsCheck> _checks = [];
    private readonly Dictionary<(string Topic, int Partition), PartitionImage> _noted = [];
    private LeaderAndEpoch? _elected;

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
        Gateway = Network.NewRoute();
        Plan = mistake.Suit(drawPlan(_world));
        Image = MetadataImage.Empty(Plan.ClusterId);
        if (History.IsTold)
        {
            History.Note($"seed {seed}: {Plan}");
        }

        Nodes = [.. Enumerable.Range(1, Plan.BrokersCount).Union(Plan.ControllerIds())
            .Select(id => new NodeMachine(_world, this, id))];
        Brokers = [.. Nodes.Where(node => node.Config.IsBroker)];
        Controllers = [.. Nodes.Where(node => node.Config.IsController)];
    }

    /// <summary>Tells of the caller's end of each new connection.</summary>
    public event Action<SimulatedConnection>? Connecting;

    public BrokerPlan Plan { get; }

    public BrokerMistake Mistake { get; }

    public SimulatedNetwork Network { get; }

    /// <summary>The cluster at the other site, if there is one.</summary>
    public BrokerCluster? Remote { get; set; }

    /// <summary>How that cluster's nodes reach this one's.</summary>
    public SimulatedNetwork Gateway { get; }

    /// <summary>The newest metadata that any node has known to be committed.</summary>
    public MetadataImage Image { get; private set; }

    public SyncedRecordsCheck Synced { get; } = new();

    public LeavingReplicas Leaving { get; } = new();

    public IReadOnlyList<SimulatedClient> Clients => _clients;

    public IReadOnlyList<NodeMachine> Nodes { get; }

    public IReadOnlyList<NodeMachine> Controllers { get; }

    public IReadOnlyList<NodeMachine> Brokers { get; }

    /// <summary>Who knows what lies on the disks; null where none is damaged.</summary>
    public DiskWatch? Disks { get; set; }

    /// <summary>Who knows what lies in the object store; null where no topic is tiered.</summary>
    public TierWatch? Tiers { get; set; }

    /// <summary>How many batches of each producer are acknowledged.</summary>
    public List<int> AcknowledgedCounts => _producers.ConvertAll(producer => producer.AcknowledgedCount);

    public History History => _world.History;

    /// <summary>Whether clients are to end what they do.</summary>
    public bool IsEnding { get; set; }

    /// <summary>The controller that decides now; null when there is none.</summary>
    public NodeMachine? ActiveController => Controllers
        .Where(machine => machine.Controller is { IsActive: true })
        .MaxBy(machine => machine.Node!.Quorum.Leader.Epoch);

    /// <summary>A partition in words.</summary>
    public static string Describe(PartitionImage partition) =>
        $"led by {partition.Leader} in epoch {partition.LeaderEpoch}, on {string.Join(' ', partition.Replicas)}, "
        + $"in sync {string.Join(' ', partition.Isr)}, eligible {string.Join(' ', partition.EligibleLeaderReplicas)}, "
        + $"last known {string.Join(' ', partition.LastKnownElr)}, "
        + $"former {string.Join(' ', partition.Succession.FormerIsr)}, "
        + $"doubted {string.Join(' ', partition.Succession.Doubted)}, floor {partition.Succession.Floor.Offset}";

    /// <summary>Who leads a partition, and in which epoch, whoever knows it yet.</summary>
    public (int Leader, int Epoch)? LeaderOf(string topic, int partition) =>
        Image.FindTopic(topic)?.FindPartition(partition) is { Leader: >= 0 } found
            ? (found.Leader, found.LeaderEpoch)
            : null;

    /// <summary>What must hold in a partition.</summary>
    public PartitionRecordsCheck CheckOf(string topic, int partition)
    {
        if (!_checks.TryGetValue((topic, partition), out var check))
        {
            check = new PartitionRecordsCheck(Plan.NameOf($"{topic}-{partition}"));
            _checks.Add((topic, partition), check);
        }

        return check;
    }

    /// <summary>An operator gives up what clients have written and read so far.</summary>
    public void ForgetRecords() => _checks.Clear();

    public IEnumerable<PartitionImage> PartitionsOn(int brokerId) =>
        Image.Topics.Concat(Image.Deletions.Restorable.Select(deletion => deletion.Topic!))
            .SelectMany(topic => topic.Partitions.ToArray()).Where(found => found.HasReplica(brokerId));

    /// <summary>Whether each partition of a broker has another replica that serves and stays in sync.</summary>
    public bool CanDoWithout(int brokerId) => Image.Topics.All(topic => Enumerable.Range(0, topic.Partitions.Length)
        .Where(index => topic.Partitions[index].HasReplica(brokerId))
        .All(index => Leaving.Staying(topic, index).Any(id => id != brokerId && Brokers[id - 1].IsServing)));

    /// <summary>A node knows that metadata is committed.</summary>
    public void OnCommitted(MetadataImage image)
    {
        if (image.LastOffset > Image.LastOffset)
        {
            Image = image;
            NotePartitions();
            Disks?.OnMetadata();
            Tiers?.OnMetadata();
        }
    }

    /// <summary>A node has heard who leads the quorum.</summary>
    public void OnElected(LeaderAndEpoch leader)
    {
        if (leader.LeaderId < 0 || leader.Epoch < _elected?.Epoch)
        {
            return;
        }

        if (_elected is { } before && before.LeaderId != leader.LeaderId)
        {
            History.Note($"controller {leader.LeaderId} {FailoverNote} {before.LeaderId}");
            if (before.Epoch == leader.Epoch)
            {
                _world.Fail($"two controllers lead epoch {leader.Epoch}");
            }
        }

        _elected = leader;
    }

    /// <summary>Begins to connect to a node.</summary>
    public SimulatedConnection Connect(SimulatedMachine caller, int nodeId, int port, Action? onConnected = null)
    {
        var callee = Nodes.First(node => node.Id == nodeId);
        var route = Remote?.Nodes.Contains(caller) == true ? Gateway : Network;
        var connection = SimulatedConnection.Open(_world, route, caller, callee, port, onConnected);
        connection.IsBetweenNodes = caller is NodeMachine;
        var tap = new WireTap(this, caller, callee, port);
        (connection.Tap, connection.Peer.Tap) = (tap.OnRequest, tap.OnResponse);
        Connecting?.Invoke(connection);
        return connection;
    }

    /// <summary>Asks the active controller for something, if there is one.</summary>
    public void Decide(Func<Controller, Task> decide)
    {
        if (ActiveController is { } machine)
        {
            machine.Begin(() => decide(machine.Controller!));
        }
    }

    /// <summary>What goes wrong with the nodes and their network; the seed says which of it is on.</summary>
    public Misfortune NewMisfortune(params IReadOnlyList<Action> others) =>
        new(_world, Network, Nodes, Plan.CalmMsMax) { Others = others, DrawsFaults = true };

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
        var operations = new BrokerOperator(_world, this);
        var misfortune = NewMisfortune([.. operations.Deeds, .. deeds]);
        operations.Watch();
        misfortune.Begin();
        _world.Wait(Plan.NoiseMs);
        endDeeds();
        misfortune.End();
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

    /// <summary>Formats the nodes, starts them, and waits until they serve.</summary>
    public void StartNodes()
    {
        foreach (var node in Nodes)
        {
            node.Format();
            node.Start();
        }

        RunUntilNothingLacks(() => Nodes.All(node => node.IsServing) ? null : "not all nodes serve", SetUpMsMax);
    }

    /// <summary>Makes a topic as the plan has it, and waits until that is committed.</summary>
    public void CreateTopic(string name, int partitionsCount, params KeyValuePair<string, string?>[] configs)
    {
        Decide(async controller =>
        {
            var results = await controller.CreateTopicsAsync([Plan.NewTopic(name, partitionsCount, configs)], false);
            if (results is [{ Error: not ErrorCode.None } refused])
            {
                throw new SimulationFailure($"topic {name} cannot be made: {refused.Error} {refused.Message}");
            }
        });
        RunUntilNothingLacks(() => LeaderOf(name, 0) is null ? $"topic {name} is not made" : null);
    }

    /// <summary>Starts all machines, makes the topics, and lets the clients begin.</summary>
    public void SetUp()
    {
        StartNodes();
        CreateTopics();
        StartClients();
        Mistake.Provoke(new Provocations(_world, this));
    }

    /// <summary>Makes the topics that the plan's clients use.</summary>
    public void CreateTopics()
    {
        CreateTopic(Topic, Plan.PartitionsCount);
        if (Plan.HasGroup)
        {
            CreateTopic(InternalTopics.ConsumerOffsets, 1);
        }
    }

    /// <summary>Starts the plan's clients and the added ones, unless they run.</summary>
    public void StartClients()
    {
        if (_producers.Count == 0)
        {
            AddPlannedClients();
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

    /// <summary>What production's health checks find first on any broker; null when health is ok. Refused writes are
    /// left out: that warning rightly goes on for five minutes after a fault has fenced a producer, and the simulated
    /// producers judge their own errors.</summary>
    public string? FindComplaint() => Brokers.FirstOrDefault(one => !one.IsServing || one.IsPaused) is { } absent
        ? $"broker {absent.Id} does not answer"
        : Brokers.SelectMany(broker => HealthReport.Of(broker.ReadFacts()).Checks
            .Where(check => check.Status != HealthStatus.Ok && check.Name != RefusedWritesCheck.Name)
            .Select(check => $"health of broker {broker.Id} says \"{check.Name}: {check.Reason}\"")).FirstOrDefault();

    /// <summary>The checked partitions and their replicas in words.</summary>
    public string Describe() => string.Join("; ", _checks.Keys.Select(key =>
    {
        var (topic, index) = key;
        var partition = Brokers[0].Image.FindTopic(topic)?.FindPartition(index);
        var replicas = Brokers.Select(broker => broker.Replicas?.FindReadable(topic, index) is { } found
            ? $"{broker.Id}: {found.HighWatermark} of {found.Log.LogEndOffset} in epoch {found.LeaderEpoch}"
            : $"{broker.Id}: nothing");
        var state = partition is null ? "unknown" : Describe(partition);
        return $"{topic}-{index} is {state} ({string.Join(", ", replicas)})";
    }));

    private void NotePartitions()
    {
        foreach (var topic in Image.Topics)
        {
            for (var index = 0; index < topic.PartitionsCount; index++)
            {
                var partition = topic.FindPartition(index)!;
                if (_noted.GetValueOrDefault((topic.Name, index)) != partition)
                {
                    _noted[(topic.Name, index)] = partition;
                    _world.History.Note($"{topic.Name}-{Plan.NameOf(index)} is {Describe(partition)}");
                }
            }
        }
    }

    private void AddPlannedClients()
    {
        for (var partition = 0; partition < Plan.PartitionsCount; partition++)
        {
            var index = partition;
            AddProducer(index, isAcksAll: true);
            AddProducer(index, isAcksAll: Plan.IsAcksAll || _world.Happens(0.5));
            if (Plan.HasPipelines)
            {
                AddClient((world, id) => new PipeliningProducer(world, this, id, Topic, index));
            }

            if (Tiers is null)
            {
                AddClient((world, id) => new LogReader(world, this, id, Topic, index));
            }
        }

        if (Plan.HasGroup)
        {
            AddClient((world, id) => new OffsetCommitter(world, this, id));
        }
    }

    private void AddProducer(int partition, bool isAcksAll) => _producers.Add(
        AddClient((world, id) => new IdempotentProducer(world, this, id, Topic, partition, isAcksAll)));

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
