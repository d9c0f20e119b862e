namespace FastLog.Platform.Sharing;

/// <summary>What the operator and the directory's options say about the plan.</summary>
/// <param name="Scale">The sizes of the device.</param>
/// <param name="LatencyMsMax"><c>log.flush.latency.max.ms</c>.</param>
/// <param name="DirectBytesPerSecondMin">From this rate of records on, a copy in the page cache costs too much
/// processor time.</param>
public readonly record struct DiskSettings(PlannerScale Scale, int LatencyMsMax, int DirectBytesPerSecondMin)
{
    public static DiskSettings Default { get; } =
        new(PlannerScale.Real, LatencyMsMax: 100, DirectBytesPerSecondMin: 130_000_000);

    /// <summary>Whether what bypasses the page cache stays in the tail cache's lookback.</summary>
    public bool HasLookback { get; init; }

    /// <summary>How many bytes of records the page cache is expected to keep: half of the node's memory.</summary>
    public long PageCacheBytes { get; init; } = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 2;
}
