namespace FastLog.Replication.Tiering;

/// <summary>The closed segments of a partition that its leader has not uploaded yet.</summary>
/// <param name="SegmentsCount">How many.</param>
/// <param name="SizeInBytes">Their bytes.</param>
/// <param name="Ms">For how long the oldest has waited under this leader.</param>
public readonly record struct UploadLag(int SegmentsCount, long SizeInBytes, long Ms)
{
    /// <summary>How long ago the oldest record that is not uploaded was appended, in the active segment too; 0 for
    /// none. So much a disaster would cost.</summary>
    public long OldestRecordAgeMs { get; init; }

    /// <summary>By how much that exceeds the topic's <c>segment.ms</c>.</summary>
    public long OverdueMs { get; init; }
}
