using FastLog.Storage.Logs;
using FastLog.Storage.Segments;

namespace FastLog.Storage;

/// <content>What released programs call here to look at a log, and its parts do now.</content>
public sealed partial class PartitionLog
{
    /// <inheritdoc cref="PartitionRepair.DoubtedRange"/>
    [Obsolete("Use Repair.DoubtedRange.")]
    public DamagedRange? DoubtedRange => Repair.DoubtedRange;

    /// <inheritdoc cref="PartitionRepair.FindDamage"/>
    [Obsolete("Use Repair.FindDamage.")]
    public List<DamagedRange> FindDamage(CancellationToken cancellation = default) => Repair.FindDamage(cancellation);

    /// <inheritdoc cref="LogScrub.CheckNextSegmentEnd"/>
    [Obsolete("Use Scrub.CheckNextSegmentEnd.")]
    public bool CheckNextSegmentEnd() => Scrub.CheckNextSegmentEnd();

    /// <inheritdoc cref="SegmentRanges.From"/>
    [Obsolete("Use Ranges.From.")]
    public List<SegmentRange> RangesFrom(long offset, long expiredBeforeMs = long.MinValue) =>
        Ranges.From(offset, expiredBeforeMs);

    /// <inheritdoc cref="SegmentRanges.OpenCopy"/>
    [Obsolete("Use Ranges.OpenCopy.")]
    public SegmentCopy OpenCopy(SegmentRange range) => Ranges.OpenCopy(range);
}

/// <content>What released programs call here, and the directory's parts do now.</content>
public sealed partial class LogDirectory
{
    /// <inheritdoc cref="DirectorySpace.Measure"/>
    [Obsolete("Use Space.Measure.")]
    public DiskSpace MeasureSpace() => Space.Measure();

    /// <inheritdoc cref="DirectorySpace.KeepReserve"/>
    [Obsolete("Use Space.KeepReserve.")]
    public void KeepReserve() => Space.KeepReserve();
}
