namespace FastLog.Server.Commands.Bench;

/// <summary>How much disk space the nodes of a benchmark may use, and the retention that keeps them within it.
/// </summary>
internal sealed record SpacePlan(int NodesCount, int PartitionsCount, int Gigabytes)
{
    private const long Gigabyte = 1_000_000_000;
    private const int DefaultGigabytesMax = 20;
    private const long NodeBytesMin = 2 * Gigabyte;

    // A node's commit journal and small files, and what a partition reserves ahead of its writes.
    private const long OverheadBytes = 600_000_000;
    private const long ReservedBytes = 16 << 20;

    // Retention keeps up to two segments of a partition. The rest is for what arrives before a deletion is done.
    private const int SegmentsPerPartition = 8;
    private const long SegmentBytesMin = 2 << 20;
    private const long SegmentBytesMax = 1 << 30;

    /// <summary>The most that the segments of all nodes may take.</summary>
    public long RecordBytesMax =>
        (Gigabytes * Gigabyte) - (NodesCount * (OverheadBytes + (PartitionsCount * ReservedBytes)));

    public long SegmentBytes =>
        Math.Min(SegmentBytesMax, RecordBytesMax / NodesCount / PartitionsCount / SegmentsPerPartition);

    /// <summary>What a partition may keep at half of the rate, which needs half as much room for late deletions.
    /// </summary>
    public long HalfRateRetentionBytes => SegmentBytes * SegmentsPerPartition / 2;

    /// <summary>What fits beside the five segments of each partition that this retention leaves.</summary>
    public long ProbeBytesMax => RecordBytesMax / 4;

    public string[] BrokerProperties =>
    [
        $"log.segment.bytes={SegmentBytes}",
        $"log.retention.bytes={SegmentBytes}",
        "log.retention.check.interval.ms=250",
        "log.initial.task.delay.ms=0",
        "log.segment.delete.delay.ms=0",
    ];

    /// <exception cref="IOException">Too little is free, or too little was allowed.</exception>
    public static SpacePlan Of(int nodesCount, int partitionsCount, long freeBytes, int? askedGigabytes)
    {
        var nodeBytes = OverheadBytes + (partitionsCount * (ReservedBytes + (SegmentBytesMin * SegmentsPerPartition)));
        var least = (int)Math.Ceiling((double)nodesCount * Math.Max(NodeBytesMin, nodeBytes) / Gigabyte);
        var gigabytes = askedGigabytes ?? Math.Max(least, (int)Math.Min(DefaultGigabytesMax, freeBytes / 2 / Gigabyte));
        if (gigabytes < least)
        {
            throw new IOException($"--space-gb {gigabytes} is too little: these nodes and partitions need {least} GB");
        }

        // The last gigabyte stays free for other programs.
        return (gigabytes + 1L) * Gigabyte <= freeBytes
            ? new(nodesCount, partitionsCount, gigabytes)
            : throw new IOException(
                $"the folder has {(double)freeBytes / Gigabyte:0.0} GB free, but the run needs {gigabytes} GB and 1 GB "
                + $"to spare: {(gigabytes > least ? "lower --space-gb" : "free some space")}, or name another --dir");
    }
}
