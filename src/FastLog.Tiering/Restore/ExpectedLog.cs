using FastLog.Metadata.Control;
using FastLog.Metadata.Images;

namespace FastLog.Tiering.Restore;

/// <summary>What a restore should find of a partition, unless retention has gone on since.</summary>
/// <param name="StartOffset">Records below it were deleted.</param>
/// <param name="EndOffset">All others below it were uploaded.</param>
/// <param name="LeaderEpoch">The epoch of the leader that uploaded last; 0 for none.</param>
public readonly record struct ExpectedLog(long StartOffset, long EndOffset, int LeaderEpoch)
{
    /// <summary>What was found, with a gap for a missing end, and without what is known to be deleted.</summary>
    public SegmentChain Complete(SegmentChain found)
    {
        var start = StartOffset;
        var leftOut = found.LeftOut.Where(range => range.EndOffset > start)
            .Select(range => range with { FirstOffset = Math.Max(range.FirstOffset, start) });
        return new SegmentChain(found.Log.StartAt(start), [.. leftOut]).Through(EndOffset);
    }

    /// <summary>Where this cluster's records end in a log that a restored cluster may have added to.</summary>
    public long OwnEndOf(RemoteLog log)
    {
        var restoredEpoch = LeaderEpoch + RestoredTopic.LeaderEpochMargin;
        var next = log.Epochs.FirstOrDefault(entry => entry.Epoch >= restoredEpoch, new(0, log.EndOffset));
        return Math.Max(EndOffset, next.StartOffset);
    }

    internal static ExpectedLog Of(RemoteLog log) =>
        new(log.StartOffset, log.EndOffset, log.Segments is [.., var last] ? last.LeaderEpoch : 0);
}
