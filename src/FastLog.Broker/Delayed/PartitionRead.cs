using FastLog.Broker.FetchSessions;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Delayed;

/// <summary>One partition of a fetch and what was read of it.</summary>
public struct PartitionRead
{
    public FetchTarget Target;
    public SessionPartition? InSession;
    public Partition? Partition;
    public ErrorCode Error;
    public long HighWatermark;

    /// <summary>The high watermark that the fetcher knows; the largest number where it has no session.</summary>
    public long ToldHighWatermark;
    public long LastStableOffset;
    public long UpperBound;
    public long LogStartOffset;
    public (int Epoch, long EndOffset)? DivergingEpoch;

    /// <summary>The sender may not read it.</summary>
    public bool IsForbidden;

    /// <summary>Why nothing is read, although the partition is here; stays from read to read.</summary>
    public ErrorCode Refusal;

    /// <summary>The records count against the quota of throttled followers.</summary>
    public bool IsThrottled;

    /// <summary>The replica that the consumer is to read from instead; -1 for none.</summary>
    public int PreferredReplica;
    public LogRead Records;
    public ReadState State;

    /// <summary>See <see cref="LogRead.AwaitedDownload"/>.</summary>
    public long AwaitedDownload;

    /// <summary>Nothing was read, because its disk is slow, hangs or was not asked.</summary>
    public readonly bool IsPassedOver => State is ReadState.Late or ReadState.Hanging or ReadState.Deferred;

    /// <summary>Whether the partition has records after those that were read.</summary>
    public readonly bool HasMore => Error == ErrorCode.None && NextOffset < UpperBound;

    /// <summary>Where the next read goes on.</summary>
    public readonly long NextOffset => Records.SizeInBytes > 0 ? Records.NextOffset : Target.FetchOffset;

    /// <summary>Whether consumers may wait at this follower for records that it has, until it hears that they are
    /// committed.</summary>
    public readonly bool AwaitsHighWatermark(bool isFollower) =>
        isFollower && Error == ErrorCode.None && ToldHighWatermark < Target.FetchOffset
        && Partition!.HasReadableFollowers;

    /// <summary>Waits for what the last read lacked; false when that has come already.</summary>
    public readonly bool TryWait(IOffsetWaiter waiter, ReadIsolation isolation) =>
        IsPassedOver ? Partition!.TryWaitForFailure(waiter)
        : AwaitedDownload > 0 ? Partition!.TryWaitForDownload(waiter, AwaitedDownload)
        : Partition!.TryWaitForRecords(waiter, isolation, UpperBound);
}
