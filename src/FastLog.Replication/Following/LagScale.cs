namespace FastLog.Replication;

/// <summary>
/// Turns a replica's lag into bytes. Each change of the scale would pass for a change of the backlog, so it stays until
/// the records get twice as dense, as they do towards the end of a compacted log.
/// </summary>
/// <param name="BytesPerOffset">The scale; 0 while it is unknown.</param>
/// <param name="EndOffset">Where the log ended at the last look.</param>
/// <param name="SizeInBytes">Its size then.</param>
internal readonly record struct LagScale(double BytesPerOffset, long EndOffset, long SizeInBytes)
{
    /// <summary>The scale after another look at the log.</summary>
    public LagScale After(long startOffset, long endOffset, long sizeInBytes)
    {
        var (fromOffset, fromBytes) = BytesPerOffset == 0 ? (startOffset, 0) : (EndOffset, SizeInBytes);
        var recent = endOffset > fromOffset ? (double)(sizeInBytes - fromBytes) / (endOffset - fromOffset) : 0;
        return new(recent > 2 * BytesPerOffset ? recent : BytesPerOffset, endOffset, sizeInBytes);
    }
}
