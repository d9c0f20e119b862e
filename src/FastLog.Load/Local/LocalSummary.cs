using FastLog.Load.Results;

namespace FastLog.Load.Local;

/// <summary>What a local benchmark found besides the result at full speed.</summary>
/// <param name="Disk">What the disk does without a node.</param>
/// <param name="Limit">What kept the rate from being higher.</param>
/// <param name="HalfRate">The second measurement.</param>
internal sealed record LocalSummary(BareDisk Disk, LocalLimit Limit, HalfRate HalfRate);

/// <summary>What a disk does without a node.</summary>
/// <param name="FileSystem">Such as ext4; null if unknown.</param>
/// <param name="MegabytesPerSecond">The rate of large writes, each of which is synced.</param>
/// <param name="SyncMs">The median time to sync a small append.</param>
public sealed record BareDisk(string? FileSystem, double MegabytesPerSecond, double SyncMs)
{
    /// <summary>Whether the files lie in memory, so that a sync costs nothing.</summary>
    public bool IsMemory => FileSystem is "tmpfs" or "ramfs";
}

/// <summary>The latency at half of the highest rate, where records do not queue in the producers.</summary>
/// <param name="OfferedRecordsPerSecond">That rate.</param>
/// <param name="AcknowledgementLatency">From the time at which a record was due.</param>
/// <param name="FellBehind">Whether clearly fewer records were acknowledged than offered.</param>
internal sealed record HalfRate(double OfferedRecordsPerSecond, LatencySummary AcknowledgementLatency, bool FellBehind)
{
    /// <summary>The disk without the nodes, at the rate that they gave it. Null in results of earlier versions.
    /// </summary>
    public DiskLatency? DiskAlone { get; init; }

    /// <summary>Whether the disk had not become idle before this run.</summary>
    public bool BeganOnBusyDisk { get; init; }

    /// <summary>Whether the records did not all fit, so that retention deleted some during this run.</summary>
    public bool HadDeletions { get; init; }
}

/// <summary>From when bytes were due until they were synced.</summary>
public sealed record DiskLatency(double MegabytesPerSecond, double P50Ms, double P99Ms);
