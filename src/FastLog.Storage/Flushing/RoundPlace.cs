namespace FastLog.Storage.Flushing;

/// <summary>
/// Where a round lies in the journal's file: its entries, padding up to the border of a block, and its trailer, which
/// is a <see cref="JournalReceipt"/> in the next block. Only a half of a few blocks may lack the room for the last two.
/// </summary>
/// <param name="End">Where its last entry ends. Once the round is durable, the next one begins here.</param>
/// <param name="IsPadded">Whether that entry is padding, so that no acknowledged record is written again.</param>
/// <param name="HasTrailer">Whether the trailer fits into the half.</param>
/// <param name="WriteEnd">Where its write ends.</param>
/// <param name="NextStart">Where the next round can begin while this one is in flight; null if it has to wait.</param>
internal readonly record struct RoundPlace(long End, bool IsPadded, bool HasTrailer, long WriteEnd, long? NextStart)
{
    /// <summary>
    /// The first write to a reserved block makes the sync write the file system's own records too. So zeros go ahead of
    /// the entries, and one sync in many pays for that. Large rounds would use the zeros up at once, and write none.
    /// </summary>
    public const int ZerosAheadBytes = 128 * 1024;

    /// <param name="start">Where the round begins.</param>
    /// <param name="entriesEnd">Where its entries end without the padding.</param>
    /// <param name="linesCount">How many entries the trailer is to list, without the padding.</param>
    /// <param name="half">The half that it lies in.</param>
    public static RoundPlace Of(long start, long entriesEnd, int linesCount, JournalHalf half)
    {
        var paddedEnd = RoundUp(entriesEnd + JournalEntry.SizeOf(0, 0), IFile.BlockBytes);
        var isPadded = paddedEnd + TrailerBytesOf(linesCount + 1) <= half.End;
        var end = isPadded ? paddedEnd : entriesEnd;
        var trailerStart = RoundUp(end, IFile.BlockBytes);
        var trailerEnd = trailerStart + TrailerBytesOf(linesCount + (isPadded ? 1 : 0));
        var hasTrailer = trailerEnd <= half.End;
        var usedEnd = Math.Min(RoundUp(hasTrailer ? trailerEnd : end, IFile.BlockBytes), half.End);
        var needsZeros = usedEnd > half.WrittenEnd && end - start <= ZerosAheadBytes / 4;
        var writeEnd = needsZeros ? Math.Min(RoundUp(usedEnd, ZerosAheadBytes), half.End) : usedEnd;

        // The device may take two writes in either order, so they must not share a block.
        return new(end, isPadded, hasTrailer, writeEnd, isPadded && writeEnd == usedEnd ? usedEnd : null);
    }

    public static long RoundUp(long position, int unit) => (position + unit - 1) / unit * unit;

    private static int TrailerBytesOf(int linesCount) =>
        JournalReceipt.SizeOf(Math.Min(linesCount, JournalReceipt.LinesMax));
}
