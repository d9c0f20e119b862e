namespace FastLog.Client;

/// <summary>How a replica of a tiered topic is divided between its disk and the object store. The two overlap.
/// </summary>
/// <param name="LocalStartOffset">The first offset on the broker's disk.</param>
/// <param name="RemoteEndOffset">The first offset that is not uploaded.</param>
/// <param name="RemoteBytes">What the partition has in the store. All its replicas share that.</param>
/// <param name="RemoteSegmentsCount">In how many segments.</param>
public sealed record ReplicaTiers(
    long LocalStartOffset, long RemoteEndOffset, long RemoteBytes, int RemoteSegmentsCount)
{
    /// <summary>Bytes on the disk that are not in the store, the active segment included. A new replica copies only
    /// these.</summary>
    public long LocalOnlyBytes { get; init; }

    /// <summary>What waits for upload; null unless the replica leads.</summary>
    public UploadBacklog? UploadLag { get; init; }

    /// <summary>How long ago the oldest record that is not in the store was appended; 0 when the store has all. Null
    /// unless the replica leads and its broker tells.</summary>
    public long? PendingAgeMs { get; init; }
}

/// <summary>The closed segments of a partition that are not in the object store yet.</summary>
/// <param name="SegmentsCount">How many there are.</param>
/// <param name="SizeInBytes">Their size.</param>
/// <param name="AgeMs">How long the oldest one has waited.</param>
public sealed record UploadBacklog(int SegmentsCount, long SizeInBytes, long AgeMs);
