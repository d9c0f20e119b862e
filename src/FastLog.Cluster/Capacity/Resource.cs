namespace FastLog.Cluster.Capacity;

/// <summary>Something that can limit a broker.</summary>
/// <param name="Kind">One of the constants below.</param>
/// <param name="Name">The device, for the kinds of a disk; the log directory, for a step; otherwise empty.</param>
/// <param name="Busy">The share that is in use now, from 0 to 1; null if unknown.</param>
/// <param name="Load">The present traffic as a share of what this resource allows; null if unknown. It can lie far
/// below <paramref name="Busy"/>, because group commits get cheaper as they grow.</param>
/// <param name="Detail">The measured figures, in words.</param>
public sealed record Resource(string Kind, string Name, double? Busy, double? Load, string Detail)
{
    public const string Disk = "disk";
    public const string DiskBytes = "disk-bytes";
    public const string DiskIops = "disk-iops";
    public const string CommitPath = "commit-path";
    public const string JournalStep = "journal-step";
    public const string SegmentStep = "segment-step";
    public const string Replication = "replication";
    public const string SocketThreads = "socket-threads";
    public const string Cores = "cores";

    /// <summary>From this share on a resource counts as used up.</summary>
    public const double FullShare = 0.9;

    /// <summary>What would help if this resource were the limit.</summary>
    public string Advice { get; init; } = "";

    public string Title => Kind switch
    {
        DiskBytes => $"the bandwidth of disk {Name}",
        DiskIops => $"the IOPS of disk {Name}",
        Disk => $"disk {Name}",
        _ => Kind,
    };

    public static string ShowRate(double bytesPerSecond) => bytesPerSecond switch
    {
        < 1e3 => FormattableString.Invariant($"{bytesPerSecond:0} B/s"),
        < 1e6 => FormattableString.Invariant($"{bytesPerSecond / 1e3:0.0} KB/s"),
        _ => FormattableString.Invariant($"{bytesPerSecond / 1e6:0.0} MB/s"),
    };
}
