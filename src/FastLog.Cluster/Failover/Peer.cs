using FastLog.Protocol.Messages;

namespace FastLog.Cluster.Failover;

/// <summary>What <see cref="FailureDetector"/> knows of one process, its own too, from the first pulse on.</summary>
internal sealed class Peer(Member member, NodePulse first)
{
    // When all disks were slow, the last one to finish its sync is not taken for slower than the others.
    private const long SyncPeakKeptMs = 4_000;

    // The syncs of an overloaded disk vary widely.
    private const long MetadataPeakKeptMs = 15_000;

    public int Id => Member.Id;

    public Member Member { get; set; } = member;

    /// <summary>Its newest pulse.</summary>
    public NodePulse Pulse { get; set; } = first;

    /// <summary>When a pulse came last.</summary>
    public long HeardMs { get; set; }

    /// <summary>For how long none came while this node would have noticed one.</summary>
    public long SilentMs { get; set; }

    /// <summary>For how long it has not answered, on each route on which it once did.</summary>
    public Dictionary<PulseRoute, long> UnansweredMs { get; } = [];

    /// <summary>Whether its host said, since the last pulse, that nobody listens on its port.</summary>
    public bool IsRefusing => RefusedAtSilentMs is not null;

    /// <summary>What <see cref="SilentMs"/> was when its host last said so.</summary>
    public long? RefusedAtSilentMs { get; set; }

    /// <summary>The longest sync of its disks lately.</summary>
    public Peak SyncPeakMs { get; } = new(SyncPeakKeptMs);

    /// <summary>The same for the disk of its metadata log.</summary>
    public Peak MetadataPeakMs { get; } = new(MetadataPeakKeptMs);

    /// <summary>For being silent or cut off.</summary>
    public Probation Probation { get; } = new();

    /// <summary>Its log directories by their ids.</summary>
    public SortedDictionary<Guid, PeerDisk> Disks { get; } = [];

    public NodePulse.MissedPeer? FindMissed(int nodeId) => Pulse.Missed.FirstOrDefault(one => one.NodeId == nodeId);
}

/// <summary>What is known of one log directory of a peer.</summary>
internal sealed class PeerDisk
{
    /// <summary>For how long it has been much slower than the disks of the other nodes.</summary>
    public long SlowForMs { get; set; }

    /// <summary>Whether that was enough to step back.</summary>
    public bool IsSlow { get; set; }

    public Probation Probation { get; } = new();
}
