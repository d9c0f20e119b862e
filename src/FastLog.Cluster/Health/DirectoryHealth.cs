namespace FastLog.Cluster.Health;

/// <summary>A log directory and the disk under it.</summary>
/// <param name="Path">The directory.</param>
/// <param name="Online">Whether it is in service.</param>
/// <param name="TotalBytes">The size of its file system; -1 when that is not known.</param>
/// <param name="FreeBytes">What the broker may still write there; -1 when that is not known.</param>
public sealed record DirectoryHealth(string Path, bool Online, long TotalBytes = -1, long FreeBytes = -1)
{
    private const string Name = "disk-space";
    private const string MakeRoom = "Shorten retention, delete records, or move partitions to another disk.";
    private const long MiB = 1024 * 1024;
    private const long FreeBytesMin = 8 * MiB;
    private const int FreePercentMin = 10;

    /// <summary>Bytes of the segments that were set aside in its <c>-stray</c> folders.</summary>
    public long StrayBytes { get; init; }

    /// <summary>Judges the free space; null when it is not known.</summary>
    public HealthCheck? CheckSpace()
    {
        if (TotalBytes <= 0)
        {
            return null;
        }

        var percent = (int)(100.0 * FreeBytes / TotalBytes);
        var reason = $"{Path} has {FreeBytes / MiB:N0} of {TotalBytes / MiB:N0} MiB free ({percent}%)";
        var advice = MakeRoom;
        if (StrayBytes > 0)
        {
            reason += $"; its -stray folders hold {StrayBytes:N0} bytes";
            advice += " You can also move the -stray folders to another disk; they may hold the only copy of records.";
        }

        return FreeBytes < FreeBytesMin ? HealthCheck.Failed(Name, reason, advice)
            : percent < FreePercentMin ? HealthCheck.Warning(Name, reason, advice)
            : HealthCheck.Ok(Name, reason);
    }
}
