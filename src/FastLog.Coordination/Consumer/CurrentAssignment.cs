using FastLog.Coordination.Assignors;

namespace FastLog.Coordination.Consumer;

/// <summary>How far a member is on its way to its target assignment.</summary>
public enum MemberState
{
    /// <summary>It has what it shall have as of its epoch.</summary>
    Stable = 0,

    /// <summary>It was told to give partitions up and has not yet said that it did.</summary>
    UnrevokedPartitions = 1,

    /// <summary>Others still hold partitions that it shall get.</summary>
    UnreleasedPartitions = 2,
}

/// <summary>A member's epoch and its partitions. What it holds, nobody else is given.</summary>
/// <param name="MemberEpoch">Its epoch: what its requests must carry.</param>
/// <param name="PreviousMemberEpoch">The epoch before, which a request carries when the last answer was lost.</param>
/// <param name="State">How far it is.</param>
/// <param name="Assigned">The partitions it may consume.</param>
/// <param name="PendingRevocation">The partitions it is to give up and may still hold.</param>
/// <typeparam name="TSet">Partitions, or the tasks of a streams group.</typeparam>
public sealed record CurrentAssignment<TSet>(
    int MemberEpoch,
    int PreviousMemberEpoch,
    MemberState State,
    TSet Assigned,
    TSet PendingRevocation)
    where TSet : class, IAssignedSet<TSet>
{
    /// <summary>That of a member that has only just joined.</summary>
    public static readonly CurrentAssignment<TSet> None = new(0, NoEpoch, MemberState.Stable, TSet.Empty, TSet.Empty);

    /// <summary>The epoch before, where no request may carry one.</summary>
    public const int NoEpoch = -1;

    /// <summary>
    /// Whether the member has rejoined and has not yet sent the epoch that it was told then. Once it sends that epoch,
    /// it holds nothing of <see cref="PendingRevocation"/>, since it dropped everything before it asked to rejoin.
    /// </summary>
    public bool IsRejoining => State == MemberState.UnrevokedPartitions && PreviousMemberEpoch == NoEpoch;

    /// <summary>All that nobody else may be given yet.</summary>
    public TSet Held => Assigned.Union(PendingRevocation);

    /// <summary>
    /// Whether offsets may be committed and fetched with this epoch. A member that is to give partitions up may use its
    /// previous one too: nobody else has its partitions yet, and the answer with the new epoch may still be on its way.
    /// </summary>
    public bool IsInForce(int epoch) => epoch == MemberEpoch
        || (State == MemberState.UnrevokedPartitions && !IsRejoining && epoch == PreviousMemberEpoch);

    /// <summary>
    /// Whether a heartbeat only shows that the last answer was lost: it has the epoch before, and says that the member
    /// owns no more than it may still have. With any other old epoch the member has missed something for good.
    /// </summary>
    public bool IsOneAnswerBehind(int epoch, TSet? owned) =>
        epoch < MemberEpoch && epoch == PreviousMemberEpoch && owned is not null && Held.ContainsAll(owned);
}

/// <summary>States as records keep them.</summary>
internal static class MemberStates
{
    /// <summary>A state that a later version wrote is taken for the nearest one known, and worked off.</summary>
    public static MemberState Read(int stored, bool hasPendingRevocation) =>
        Enum.IsDefined((MemberState)stored) ? (MemberState)stored
        : hasPendingRevocation ? MemberState.UnrevokedPartitions
        : MemberState.UnreleasedPartitions;
}
