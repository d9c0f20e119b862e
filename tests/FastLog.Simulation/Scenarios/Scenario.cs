using System.Globalization;
using System.Runtime.CompilerServices;
using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;
using FastLog.Simulation.Disks;
using FastLog.Simulation.Machines;
using FastLog.Simulation.Mistakes;
using FastLog.Storage;

namespace FastLog.Simulation.Scenarios;

/// <summary>
/// A history that a test writes out step by step. The plan states the cluster and the script states the faults, so the
/// seed decides only small delays. The cluster's checks look at every event, as they do in a profile.
/// </summary>
internal sealed partial class Scenario
{
    private const int PatienceMs = 30_000;

    private readonly List<string> _events = [];

    private Scenario(BrokerPlan plan, int seed)
    {
        World = new SimulatedWorld(seed, _events.Add);
        Cluster = new BrokerCluster(seed, World, _ => plan, BrokerMistake.None);
        _client = new ScriptedClient(World, Cluster);
    }

    public SimulatedWorld World { get; }

    public BrokerCluster Cluster { get; }

    /// <summary>The topic's first partition, as the controller has committed it.</summary>
    public PartitionImage Partition => Cluster.Image.FindTopic(BrokerCluster.Topic)!.FindPartition(0)!;

    /// <summary>Runs a script, and fails the test with all events if anything does not hold.</summary>
    /// <param name="plan">The cluster. None of its nodes runs yet when the script begins.</param>
    /// <param name="script">The steps.</param>
    /// <remarks>FASTLOG_SCENARIO_SEEDS says with how many seeds it runs; the default is one.</remarks>
    public static void Run(BrokerPlan plan, Action<Scenario> script)
    {
        var lastSeed = Environment.GetEnvironmentVariable("FASTLOG_SCENARIO_SEEDS") is { Length: > 0 } text
            ? int.Parse(text, CultureInfo.InvariantCulture)
            : 1;
        ArgumentOutOfRangeException.ThrowIfLessThan(lastSeed, 1);

        // The test's context is gone once simulated nodes have run on this thread.
        var output = TestContext.Current.TestOutputHelper;
        for (var seed = 1; seed <= lastSeed; seed++)
        {
            var scenario = new Scenario(plan, seed);
            if (HistoryRuns.FindFailure(() => script(scenario)) is { } failure)
            {
                output?.WriteLine(string.Join('\n', scenario._events));
                Assert.Fail($"With seed {seed}, at {scenario.World.Passed}: {failure}");
            }
        }
    }

    public NodeMachine Node(int id) => Cluster.Nodes.Single(node => node.Id == id);

    /// <summary>A broker's log of the first partition; null while the broker serves none.</summary>
    public PartitionLog? LogOf(int id) => Node(id).Replicas?.FindReadable(BrokerCluster.Topic, 0)?.Log;

    /// <summary>How far a broker knows that log to be committed; null while it serves none.</summary>
    public long? HighWatermarkOf(int id) => Node(id).Replicas?.FindReadable(BrokerCluster.Topic, 0)?.HighWatermark;

    public ReplicaFiles FilesOf(int id) => new(Node(id).Disk);

    /// <summary>Formats and starts all nodes, and creates the topic. No client runs yet.</summary>
    public void StartCluster()
    {
        Cluster.StartNodes();
        Cluster.CreateTopics();
        Await(() => Partition.Replicas.All(id => LogOf(id) is not null));
    }

    /// <summary>Lets simulated time pass.</summary>
    public void Wait(int durationMs) => World.Wait(durationMs);

    /// <summary>Lets time pass until a condition holds, and fails if that takes too long.</summary>
    public void Await(
        Func<bool> condition,
        int withinMs = PatienceMs,
        [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        for (var waitedMs = 0; !condition(); waitedMs++)
        {
            Expect(waitedMs < withinMs, what);
            World.Wait(1);
        }
    }

    /// <summary>Waits until a broker leads the first partition, with exactly these replicas in sync.</summary>
    public void AwaitLeader(int id, int[] inSync) => Await(
        () => Partition.Leader == id && Partition.Isr.Order().SequenceEqual(inSync.Order())
            && Node(id).Replicas?.Find(BrokerCluster.Topic, 0)?.LeaderEpoch == Partition.LeaderEpoch,
        what: $"leader {id} with {string.Join(' ', inSync)} in sync");

    /// <summary>Whether any event so far contains a text. What nodes log is among the events.</summary>
    public bool HasEvent(string text) => _events.Exists(line => line.Contains(text, StringComparison.Ordinal));

    /// <summary>Fails unless a condition holds now.</summary>
    public void Expect(bool condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        if (!condition)
        {
            throw World.Fail($"expected {what}; {Cluster.FindComplaint() ?? "health is ok"}; {Cluster.Describe()}");
        }
    }

    /// <summary>Lets time pass, and fails as soon as a condition does not hold.</summary>
    public void ExpectFor(
        int durationMs, Func<bool> condition, [CallerArgumentExpression(nameof(condition))] string what = "")
    {
        for (var waitedMs = 0; waitedMs <= durationMs; waitedMs++)
        {
            Expect(condition(), what);
            World.Wait(1);
        }
    }

    /// <summary>The usual end: clients are served, all replicas are in sync and have the same records, no acknowledged
    /// record is missing, and health is ok.</summary>
    public void ExpectRecovery()
    {
        StartClients();
        if (Cluster.Disks is { } disks)
        {
            new RecoveryCheck(World, Cluster, disks).Run();
        }
        else
        {
            Cluster.Settle();
        }
    }
}
