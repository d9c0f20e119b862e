namespace FastLog.Replication.Partitions;

/// <summary>What <see cref="Partition.FindOffset"/> takes in place of a time; the numbers are ListOffsets'.</summary>
public static class OffsetQueries
{
    /// <summary>The offset after the last record that the reader sees.</summary>
    public const long Latest = -1;

    /// <summary>The log's start.</summary>
    public const long Earliest = -2;

    /// <summary>The first record with the largest timestamp.</summary>
    public const long MaxTimestamp = -3;

    /// <summary>The start of what is on this broker's disk.</summary>
    public const long EarliestLocal = -4;

    /// <summary>The last record in remote storage.</summary>
    public const long LatestTiered = -5;

    /// <summary>The first record that is yet to be copied to remote storage.</summary>
    public const long EarliestPendingUpload = -6;
}
