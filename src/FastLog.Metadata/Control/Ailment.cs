using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>Why a node steps back.</summary>
public enum AilmentKind
{
    /// <summary>No other node hears it.</summary>
    Silent,

    /// <summary>It lives, but its connection to some brokers is cut.</summary>
    Unreachable,

    /// <summary>Its syncs hang, or take many times as long as those of the other nodes.</summary>
    SlowDisk,

    /// <summary>It has no room for records.</summary>
    FullDisk,
}

/// <summary>Something that keeps a node from doing its part for some or all of its replicas.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Kind">What is wrong.</param>
public sealed record Ailment(int NodeId, AilmentKind Kind)
{
    /// <summary>The log directory whose replicas are concerned; null when all are.</summary>
    public Guid? DirectoryId { get; init; }

    /// <summary>The path of the directory that is slow or full.</summary>
    public string Path { get; init; } = "";

    /// <summary>Whether it has passed, and the node has only to stay well for a while.</summary>
    public bool IsOver { get; init; }

    /// <summary>Whether it began so recently that it may be a mere pause.</summary>
    public bool IsBrief { get; init; }

    /// <summary>The node's <c>min.insync.replicas</c>, which a controller's own file may not have.</summary>
    public int InsyncReplicasMin { get; init; } = 1;

    /// <summary>The kind as metrics, events and health checks name it.</summary>
    public string Name => NameOf(Kind);

    /// <summary>What is wrong, for an operator.</summary>
    public string Text => Kind switch
    {
        AilmentKind.Silent => $"node {NodeId} is silent",
        AilmentKind.Unreachable => $"node {NodeId} is cut off from other brokers",
        AilmentKind.SlowDisk => $"node {NodeId} has a slow disk under {Path}",
        _ => $"node {NodeId} has a full disk under {Path}",
    };

    /// <summary>A kind as metrics, events and health checks name it.</summary>
    public static string NameOf(AilmentKind kind) => kind switch
    {
        AilmentKind.Silent => "node-silent",
        AilmentKind.Unreachable => "node-unreachable",
        AilmentKind.SlowDisk => "disk-slow",
        _ => "disk-full",
    };

    /// <summary>Whether it concerns a broker's replica of a partition. One in an unknown directory may lie
    /// anywhere.</summary>
    public bool Concerns(PartitionImage partition, int brokerId) =>
        brokerId == NodeId
        && (DirectoryId is not { } directoryId
            || partition.DirectoryOf(brokerId) == directoryId
            || DirectoryIds.IsReserved(partition.DirectoryOf(brokerId)));
}
