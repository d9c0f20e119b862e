using System.Buffers;
using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <content>A partition whose records come from another cluster, or did.</content>
public sealed partial class Partition : IMirrorTarget
{
    /// <summary>Whether it is mirrored, and its switch has not begun.</summary>
    public bool IsCopying => Replica.Mirror is { IsCopying: true };

    /// <summary>Whether only its mirror may write to it.</summary>
    internal bool IsMirrored => LeaderEpoch < Replica.Mirror?.Find(Index)?.OpenEpoch;

    /// <summary>
    /// <see cref="EndOffsetForEpoch"/> for a consumer, which may bring an epoch of the source along. Whatever it read
    /// before the switch, on either cluster, holds up to the end of the source's records.
    /// </summary>
    public EpochEndOffset EndOffsetForConsumer(int epoch) =>
        epoch >= 0 && Replica.Mirror?.Find(Index) is { IsOpen: true } mirror && epoch < mirror.OpenEpoch && !IsMirrored
            ? EndOffsetForEpoch(mirror.OpenEpoch - 1) with { Epoch = epoch }
            : EndOffsetForEpoch(epoch);

    ErrorCode IMirrorTarget.AppendCopied(in ReadOnlySequence<byte> records, out AppendResult appended)
    {
        var outcome = Refuses(AppendOrigin.Mirror, isAcksAll: true, out var refusal)
            ? refusal
            : OutcomeOf(Log.Append(records, AppendOrigin.Mirror, LeaderEpoch));
        appended = outcome.Appended;
        return CountOwn(outcome, records.Length).Error;
    }

    bool IMirrorTarget.TryWaitForDurable(IOffsetWaiter w, long endOffset) => TryWaitForDurable(w, endOffset);

    Task IMirrorTarget.RaiseStartAsync(long offset) => RaiseStartAsync(offset);

    // During the switch a producer is told to try again.
    private ErrorCode CheckWriter(AppendOrigin origin, out string? reason)
    {
        reason = null;
        if (IsMirrored == (origin == AppendOrigin.Mirror))
        {
            return ErrorCode.None;
        }

        if (!IsCopying)
        {
            return ErrorCode.NotLeaderOrFollower;
        }

        reason = "The topic is a read-only mirror of another cluster. Produce to the source cluster, or make this "
            + "topic writable with 'fastlog mirror promote'.";
        return ErrorCode.PolicyViolation;
    }
}
