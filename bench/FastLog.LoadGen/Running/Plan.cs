using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Running;

/// <summary>What the runner was asked to do. The command's help describes each value. Paths are absolute.</summary>
internal sealed record Plan(string Command, Suite Suite, IReadOnlyList<Scenario> Scenarios, Extent Extent)
{
    public required string Server { get; init; }

    public required string? EarlierServer { get; init; }

    public required string[] Settings { get; init; }

    /// <summary>One that all nodes share, or one for each.</summary>
    public required IReadOnlyList<string> DataFolders { get; init; }

    public required IReadOnlyList<Target> Peers { get; init; }

    public required IReadOnlyList<Target> PeerClusters { get; init; }

    public required IReadOnlyList<Target> PeerQueues { get; init; }

    /// <summary>The kinds of servers of other protocols that are started beside a single node.</summary>
    public required IReadOnlyList<string> PeerServers { get; init; }

    public required string? RdkafkaProgram { get; init; }

    public required Pace Pace { get; init; }

    public required string MemoryFolder { get; init; }

    public required string Minio { get; init; }

    public required double MoveGigabytes { get; init; }

    public required bool IsReported { get; init; }

    public required string? ReportFolder { get; init; }
}

/// <summary>What only paced loads are told.</summary>
internal sealed record Pace(int CapMegabytesPerSecond, TimeSpan Warmup, TimeSpan Lead, TimeSpan Behind)
{
    public int LateConsumersCount { get; init; } = 1;
}
