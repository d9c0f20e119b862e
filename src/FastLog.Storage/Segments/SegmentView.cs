namespace FastLog.Storage;

/// <summary>A segment at one moment, with what its log knows that its batches can be held against.</summary>
public readonly struct SegmentView
{
    public SegmentView(LogSegment segment, bool isSealed, LeaderEpochCache epochs, bool hasOtherCopies, long nowMs)
    {
        (Segment, IsSealed, Epochs, HasOtherCopies, NowMs) = (segment, isSealed, epochs, hasOtherCopies, nowMs);
        (NextOffset, SizeInBytes) = segment.Tail;
    }

    public LogSegment Segment { get; }

    /// <summary>Whether a newer segment takes the appends.</summary>
    public bool IsSealed { get; }

    public LeaderEpochCache Epochs { get; }

    public bool HasOtherCopies { get; }

    public long NowMs { get; }

    /// <summary>Where a read keeps the bytes that it checks; null for nowhere.</summary>
    public CheckedBytes? Kept { get; init; }

    public long NextOffset { get; init; }

    public int SizeInBytes { get; init; }
}
