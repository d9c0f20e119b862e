namespace FastLog.Metadata.Images;

/// <summary>Where committed records were lost, because no in-sync replica had synced them.</summary>
/// <param name="FirstOffset">The first of them. The partition went on there, so new records have these offsets.</param>
/// <param name="EndOffset">The one behind the last that is known; later ones may be lost too.</param>
public sealed record LostOffsets(long FirstOffset, long EndOffset)
{
    /// <summary>Null for an empty range.</summary>
    internal static LostOffsets? Of(long firstOffset, long endOffset) =>
        firstOffset < endOffset ? new(firstOffset, endOffset) : null;

    /// <summary>The range that covers an earlier loss too.</summary>
    public LostOffsets And(LostOffsets? earlier) => earlier is null
        ? this
        : new(Math.Min(FirstOffset, earlier.FirstOffset), Math.Max(EndOffset, earlier.EndOffset));
}
