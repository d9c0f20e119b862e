using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;

namespace FastLog.Cluster.Failover;

/// <summary>What <see cref="NodeWatch"/> uses of the node that it runs on: a real one, or a simulated one. Nothing here
/// may wait.</summary>
internal interface IWatchedNode
{
    int NodeId { get; }

    /// <summary>The id of this run of the process.</summary>
    Guid IncarnationId { get; }

    MetadataImage Image { get; }

    /// <summary>The active controller as this node knows it.</summary>
    int ControllerId { get; }

    IEnumerable<int> VoterIds { get; }

    /// <summary>Its <c>min.insync.replicas</c> as it is now.</summary>
    int InsyncReplicasMin { get; }

    IReadOnlyList<IWatchedDisk> Disks { get; }

    /// <summary>For how long its work on the metadata has stood still. Waits for other voters do not count.</summary>
    long StuckMs { get; }

    /// <summary>Its queues that do not move.</summary>
    IReadOnlyList<Stall> Stalls { get; }

    /// <summary>Its controller; null when it has none.</summary>
    Controller? Controller { get; }

    /// <summary>What replicates its partitions; null when it is no broker.</summary>
    Replicator? Replicator { get; }

    /// <summary>Sends a pulse on the caller's thread, whether or not those before it are answered.</summary>
    Task<PulseAnswer> SendAsync(int nodeId, PulseRoute route, ReadOnlyMemory<byte> pulse);

    /// <summary>Tells the quorum not to wait for a voter.</summary>
    void OnVoterAbsent(int nodeId);

    /// <summary>Gives up the lead of the quorum.</summary>
    void Resign();

    /// <summary>While the node is stuck, it gives up the lead of the quorum and wins no election.</summary>
    void SetStuck(bool isStuck);

    /// <summary>Adds to the quorum's fetch timeout.</summary>
    void SetQuorumGrace(int graceMs);
}

/// <summary>A device of a log directory as <see cref="NodeWatch"/> sees it: that of its segments, or that of its
/// journal. Nothing here may wait.</summary>
internal interface IWatchedDisk
{
    Guid DirectoryId { get; }

    string Path { get; }

    bool HoldsMetadata { get; }

    bool IsOffline { get; }

    /// <summary>For how long work has waited for the disk; 0 when there is none.</summary>
    long WaitMs { get; }

    /// <summary>Writes that were refused for lack of room, ever.</summary>
    long RefusalsCount { get; }

    /// <summary>All zero for a journal volume, which has no model.</summary>
    DeviceWork Work { get; }

    /// <summary>Begins a probe, one at a time. At its end the callback is told whether the disk has room.</summary>
    void Begin(DiskProbe probe, Action<bool> onProbed);
}

/// <summary>What came of a pulse.</summary>
/// <param name="Pulse">The peer's own pulse; empty when none came.</param>
/// <param name="IsRefused">Whether the peer's host says that nobody listens.</param>
internal readonly record struct PulseAnswer(ReadOnlyMemory<byte> Pulse, bool IsRefused = false);
