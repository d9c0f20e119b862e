using System.Text.Json.Serialization;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Scenarios;

/// <summary>What is measured: a cluster, a load, a disturbance and the figures to take.</summary>
/// <param name="Name">As in <c>--scenario NAME</c>. Variants that always run together share one.</param>
/// <param name="Title">One line for people.</param>
/// <param name="Load">What clients do.</param>
internal sealed record Scenario(string Name, string Title, LoadShape Load)
{
    /// <summary>An experiment, whose script starts what it needs, such as an object store or two clusters.</summary>
    public Scenario(string name, string title, Func<Trial, Task> script)
        : this(name, title, new LoadShape(LoadType.None)) => (Script, Cluster, Compared) = (script, new(0), []);

    /// <summary>What the runner starts.</summary>
    public ClusterShape Cluster { get; init; } = new(1);

    public Disturbance Disturbance { get; init; }

    /// <summary>Whether a client of each <see cref="BystanderKind"/> runs beside a paced load.</summary>
    [JsonIgnore]
    public bool HasBystanders { get; init; }

    /// <summary>The columns of its table.</summary>
    [JsonIgnore]
    public IReadOnlyList<Figure> Figures { get; init; } = Load.IsTimed ? OfTimedLoads : OfCountedLoads;

    /// <summary>The figures whose ratios between its cases are shown.</summary>
    [JsonIgnore]
    public IReadOnlyList<Figure> Compared { get; init; } = [RecordsPerSecond, BrokerCpuSecondsPerGigabyte, P99Ms];

    public IReadOnlyList<Goal> Goals { get; init; } = [];

    /// <summary>What Apache Kafka did in an earlier run, in words. It decides no goal.</summary>
    public string? KafkaFigures { get; init; }

    /// <summary>The same as a number, where it is a single speed.</summary>
    [JsonIgnore]
    public RecordedFigure? KafkaRecorded { get; init; }

    /// <summary>Hands the runner cases of its own, in place of one for each broker.</summary>
    [JsonIgnore]
    public Func<Trial, Task>? Script { get; init; }

    /// <summary>Whether its <see cref="Script"/> also measures the build that <c>--earlier</c> names.</summary>
    [JsonIgnore]
    public bool StartsEarlierBuild { get; init; }

    /// <summary>What says how fast a case is. At a fixed rate, all move as many records.</summary>
    [JsonIgnore]
    public Figure Speed => Load is { Rate: not null } or { Type: LoadType.Paced } ? P99Ms : Figures[0];

    /// <summary>Queues and protections have comparisons of their own, and only our own nodes are killed.</summary>
    [JsonIgnore]
    public bool TakesPeers =>
        Cluster is { NodesCount: > 0, Guard: Guard.None } && Load.Type is not (LoadType.Queue or LoadType.Trickle);

    [JsonIgnore]
    public bool TakesEarlierBuild => TakesPeers || StartsEarlierBuild;
}

/// <summary>A figure of another run.</summary>
internal sealed record RecordedFigure(Figure Kind, double Value)
{
    public override string ToString() => $"{Value:N0} {Kind.Name}";
}

/// <summary>Each node has a replica of every partition. Of three, two must be in sync.</summary>
internal sealed record ClusterShape(int NodesCount, Guard Guard = Guard.None)
{
    /// <summary>Whether all connections have TLS, and those between nodes cross the stand's distance.</summary>
    public bool HasZones { get; init; }
}

/// <summary>A protection that costs something. A broker with it takes turns with one without.</summary>
internal enum Guard
{
    None,
    Tls,

    /// <summary>Clients resume a session of TLS 1.2, which takes no key exchange.</summary>
    ResumedTls,

    /// <summary>An authorizer with many ACLs is asked.</summary>
    Acls,
}

/// <summary>What happens beside a load.</summary>
internal enum Disturbance
{
    None,

    /// <summary>Segments roll, and retention deletes them.</summary>
    Retention,

    // Beside a paced load.
    LateConsumer,
    LateColdConsumer,
    RebuiltReplica,

    // Beside a trickle.
    LeaderKills,
    RollingRestart,
    LostBroker,
}
