namespace FastLog.Storage.Logs;

/// <summary>A segment of a log, or its part from some batch on.</summary>
/// <param name="FirstOffset">Where it begins.</param>
/// <param name="EndOffset">Where the next one begins.</param>
/// <param name="SizeInBytes">Bytes of its batches.</param>
/// <param name="MaxTimestampMs">The time from which retention counts the segment's age.</param>
/// <param name="IsActive">Whether it still takes appends.</param>
public readonly record struct SegmentRange(
    long FirstOffset, long EndOffset, int SizeInBytes, long MaxTimestampMs, bool IsActive)
{
    /// <summary>When the segment got its first batch, by this broker's clock.</summary>
    public long FirstAppendMs { get; init; }
}
