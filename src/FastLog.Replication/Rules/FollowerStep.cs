using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>What a follower asks its leader for.</summary>
/// <param name="LeaderEpoch">The epoch it follows in.</param>
/// <param name="Offset">The end of its log.</param>
/// <param name="LastEpoch">Epoch of the last record it has; -1 for none.</param>
/// <param name="LogStartOffset">The start of its log.</param>
/// <param name="CleanedOffset">How far it has compacted; -1 where the leader is not to be told.</param>
/// <param name="DurableOffset">How far its log is on its disk; -1 when all of it is.</param>
public readonly record struct FetchAsk(
    int LeaderEpoch, long Offset, int LastEpoch, long LogStartOffset, long CleanedOffset = -1, long DurableOffset = -1)
{
    /// <summary>The fetcher that asks. After a change of lane, the answer of the old one may still come.</summary>
    public object? Asker { get; init; }

    /// <summary>What an answer of a stream stands for. Records that came since the request may be unsynced.</summary>
    public FetchAsk From(long offset) => offset == Offset
        ? this
        : this with { Offset = offset, DurableOffset = DurableOffset < 0 ? Offset : DurableOffset };
}

/// <summary>What the leader answered for one partition, but for the records themselves.</summary>
/// <param name="Error">NONE, or why there are no records.</param>
/// <param name="HasRecords">Whether records came.</param>
/// <param name="Diverging">Where the logs may still agree; undefined when they do.</param>
internal readonly record struct FetchAnswer(ErrorCode Error, bool HasRecords, EpochEndOffset Diverging)
{
    /// <summary>Start of the leader's log.</summary>
    public long LogStartOffset { get; init; }

    /// <summary>Tombstones and transaction markers may be gone below this offset.</summary>
    public long TombstonesGoneBelow { get; init; }

    /// <summary>What the follower knew of that when it last fetched.</summary>
    public long KnownGoneBelow { get; init; }

    /// <summary>Whether the follower's log ends below that offset, and inside of a transaction.</summary>
    public bool HasOpenTransaction { get; init; }
}

/// <summary>The kinds of <see cref="FollowerStep"/>.</summary>
public enum FollowerStepKind
{
    /// <summary>Fetch on, now or after a pause.</summary>
    None,

    /// <summary>Append the records that came.</summary>
    Append,

    /// <summary>Cut the log at an offset.</summary>
    Truncate,

    /// <summary>Drop all and begin at an offset.</summary>
    Restart,

    /// <summary>Ask the leader where its log starts and ends.</summary>
    AskOffsets,

    /// <summary>Take nothing of the answer: it calls for a cut, which waits until the log is synced.</summary>
    AskAgain,
}

/// <summary>What a follower has to do with its log before it fetches on.</summary>
public readonly record struct FollowerStep(FollowerStepKind Kind, long Offset = 0)
{
    public static FollowerStep None => default;
}
