using FastLog.Raft.Log;
using FastLog.Simulation.Machines;

namespace FastLog.Simulation.Quorum;

/// <summary>What a history's cluster is like, as far as its seed says so at the beginning.</summary>
internal sealed record ClusterPlan
{
    public required int NodesCount { get; init; }

    /// <summary>The first so many nodes vote; the others only follow, until they are made voters.</summary>
    public required int VotersCount { get; init; }

    /// <summary>Whether the log names the voters, so that they can change (KIP-853).</summary>
    public required bool HasDynamicVoters { get; init; }

    /// <summary>Whether messages become Kafka's bytes on their way.</summary>
    public required bool UsesFrames { get; init; }

    /// <summary>How long things go wrong.</summary>
    public required int NoiseMs { get; init; }

    /// <summary>The longest time between two misfortunes.</summary>
    public required int CalmMsMax { get; init; }

    /// <summary>The longest time between two appends.</summary>
    public required int AppendMsMax { get; init; }

    /// <summary>The chance that a committed batch is followed by a snapshot.</summary>
    public required double SnapshotChance { get; init; }

    /// <summary>How much of the log is left behind a snapshot.</summary>
    public required SnapshotRetention Retention { get; init; }

    public required int ElectionTimeoutMs { get; init; }

    public required int FetchTimeoutMs { get; init; }

    /// <summary>Small, so that answers and snapshots come in parts.</summary>
    public required int FetchBytesMax { get; init; }

    public required int SegmentBytes { get; init; }

    public required int CommitJournalBytes { get; init; }

    /// <summary>The longest time a disk takes to sync.</summary>
    public required int SyncMsMax { get; init; }

    /// <summary>How far the state may be behind what is committed, as if a thread of its own kept it; 0 for not at
    /// all.</summary>
    public required int ApplyMsMax { get; init; }

    /// <summary>Whether one node has a <see cref="LyingDisk"/>.</summary>
    public required bool HasLyingDisk { get; init; }

    public static ClusterPlan Draw(SimulatedWorld world)
    {
        var random = world.Random;
        var nodesCount = world.Pick([1, 2, 3, 3, 3, 3, 4, 5, 5, 6, 7]);
        return new ClusterPlan
        {
            NodesCount = nodesCount,
            VotersCount = world.Happens(0.6) ? nodesCount : random.Next(1, nodesCount + 1),
            HasDynamicVoters = world.Happens(0.6),
            UsesFrames = world.Happens(0.3),
            NoiseMs = world.Pick([5_000, 10_000, 20_000, 40_000]),
            CalmMsMax = world.Pick([100, 300, 1_000, 3_000]),
            AppendMsMax = world.Pick([30, 100, 400]),
            SnapshotChance = world.Pick([0, 0.01, 0.05, 0.2]),
            Retention = new SnapshotRetention(world.Pick([0, 5_000, -1]), MsMax: -1),
            ElectionTimeoutMs = world.Pick([100, 300, 1_000]),
            FetchTimeoutMs = world.Pick([500, 2_000]),
            FetchBytesMax = world.Pick([1_000, 8_000, 1024 * 1024]),
            SegmentBytes = world.Pick([2_000, 20_000, 1024 * 1024]),
            CommitJournalBytes = world.Pick([0, 0, 64 * 1024]),
            SyncMsMax = world.Pick([1, 5, 100]),
            ApplyMsMax = world.Pick([0, 5, 300]),
            HasLyingDisk = nodesCount > 1 && world.Happens(0.4),
        };
    }
}
