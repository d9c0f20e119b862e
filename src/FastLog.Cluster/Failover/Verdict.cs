using FastLog.Metadata.Control;
using FastLog.Replication;

namespace FastLog.Cluster.Failover;

/// <summary>What a node makes of the pulses.</summary>
/// <param name="Ailments">Who steps back; the same object for as long as that does not change.</param>
internal sealed record Verdict(Ailments Ailments)
{
    public static Verdict AllWell { get; } = new(Ailments.None);

    /// <summary>The other voters that the quorum is not to wait for.</summary>
    public IReadOnlyList<int> AbsentVoters { get; init; } = [];

    /// <summary>Whether this node is to leave the lead of the quorum to a voter with a quicker disk.</summary>
    public bool MustResign { get; init; }

    /// <summary>Whether this node's work on the metadata stands still, so it must not lead the quorum.</summary>
    public bool IsStuck { get; init; }

    /// <summary>How much longer the voters wait for each other, because most of their disks are slow.</summary>
    public int QuorumGraceMs { get; init; }

    /// <summary>Whether this node ails and gets no metadata that others have: they may lead in its place.</summary>
    public bool IsOutOfDate { get; init; }

    /// <summary>Whom a majority of the voters could have elected without this node learning it.</summary>
    public Rivals Rivals { get; init; } = Rivals.None;

    /// <summary>When this node hears nobody at all: the peers that may be alive and go on without it.</summary>
    public IReadOnlyList<int> CutOffFrom { get; init; } = [];
}
