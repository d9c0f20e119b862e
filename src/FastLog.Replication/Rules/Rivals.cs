using FastLog.Metadata.Images;

namespace FastLog.Replication;

/// <summary>The brokers that a majority of the voters could have elected without this node learning it. Immutable, and
/// the same object for as long as nothing changes.</summary>
public sealed class Rivals
{
    private readonly int[] _unheard;

    private Rivals(int[] unheard, bool isAnyone) => (_unheard, IsAnyone) = (unheard, isAnyone);

    /// <summary>The node knows what the quorum has decided, or there is no quorum.</summary>
    public static Rivals None { get; } = new([], isAnyone: false);

    /// <summary>The node has just returned from a pause or a network partition. Even the requests that it reads now may
    /// be old ones.</summary>
    public static Rivals Unknown { get; } = new([], isAnyone: true);

    /// <summary>Whether the node may lack metadata that its peers have, so that hearing them proves nothing.</summary>
    public bool IsAnyone { get; }

    /// <summary>The rivals after a new look at the cluster.</summary>
    /// <param name="unheard">The brokers that may be with a majority that this node does not hear.</param>
    /// <param name="isAnyone">See <see cref="IsAnyone"/>.</param>
    public Rivals Update(int[] unheard, bool isAnyone) =>
        unheard.Length == 0 && !isAnyone ? None
        : isAnyone == IsAnyone && unheard.AsSpan().SequenceEqual(_unheard) ? this
        : new(unheard, isAnyone);

    public bool Includes(int brokerId) => IsAnyone || IsUnheard(brokerId);

    /// <summary>Whether a partition may go on in the part of the cluster that this node does not hear.</summary>
    public bool MayLeadUnheard(PartitionImage partition) => _unheard.Length > 0 && partition.Holders.Any(IsUnheard);

    /// <summary>Whether a partition's leader is another broker that is cut off together with this one, and may be
    /// replaced. A client that keeps asking here would be sent there again and again.</summary>
    public bool MayHaveReplacedNeighbour(PartitionImage partition, int nodeId) =>
        partition.Leader >= 0
        && partition.Leader != nodeId
        && !IsUnheard(partition.Leader)
        && MayLeadUnheard(partition);

    private bool IsUnheard(int brokerId) => Array.IndexOf(_unheard, brokerId) >= 0;
}
