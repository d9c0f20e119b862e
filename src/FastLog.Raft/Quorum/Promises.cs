using System.Collections.Immutable;

namespace FastLog.Raft.Quorum;

/// <summary>Whether a replica has all that others may count on.</summary>
public enum Standing
{
    /// <summary>It has, as far as it can tell.</summary>
    Whole,

    /// <summary>It began with an empty directory: it is new, or its disk was replaced and it has forgotten
    /// everything.</summary>
    Blank,

    /// <summary>It has lost records that it told a leader of.</summary>
    Lacking,
}

/// <summary>
/// What others count on a replica for. It is kept apart from the log and from <c>quorum-state</c>, so that a start can
/// tell when they hold less. While the replica is not whole, only <see cref="State"/> moves on.
/// </summary>
internal sealed record Promises
{
    /// <summary>Those of a replica that nobody counts on yet.</summary>
    public static readonly Promises None = new();

    /// <summary>Whether the replica can keep them.</summary>
    public Standing Standing { get; init; }

    /// <summary>A copy of <c>quorum-state</c>.</summary>
    public QuorumState State { get; init; } = QuorumState.Initial;

    /// <summary>The log was durable up to here at least.</summary>
    public OffsetAndEpoch LogEnd { get; init; }

    /// <summary>It was committed up to here at least; a follower may know that before its own copy is
    /// durable.</summary>
    public OffsetAndEpoch Committed { get; init; }

    /// <summary>How far the log must reach even after a release without promises has cut it.</summary>
    public OffsetAndEpoch CommittedLogEnd => Committed.Offset < LogEnd.Offset ? Committed : LogEnd;

    /// <summary>Ids of the voters among which records were committed; empty when they are not known.</summary>
    public ImmutableArray<int> Voters { get; init; } = [];
}
