namespace FastLog.Client;

/// <summary>What a broker did in the seconds before a moment. A latency is null when nothing was measured.</summary>
/// <param name="AtMs">The moment, in ms since 1970.</param>
/// <param name="ReceivedBytesPerSecond">What came in on its listeners.</param>
/// <param name="SentBytesPerSecond">What went out.</param>
/// <param name="ProducesPerSecond">Produce requests.</param>
/// <param name="CommitsPerSecond">Disk syncs.</param>
/// <param name="ProduceMsP50">The median time of a produce request.</param>
/// <param name="ProduceMsP99">Its 99th percentile.</param>
/// <param name="CommitMsP50">The median time of a disk sync.</param>
/// <param name="CommitMsP99">Its 99th percentile.</param>
public sealed record TrafficSample(
    long AtMs,
    double ReceivedBytesPerSecond,
    double SentBytesPerSecond,
    double ProducesPerSecond,
    double CommitsPerSecond,
    double? ProduceMsP50,
    double? ProduceMsP99,
    double? CommitMsP50,
    double? CommitMsP99)
{
    /// <summary>The figures in the order in which brokers keep and send them; NaN stands for null.</summary>
    public IEnumerable<double> ToFigures() => new double?[]
    {
        ReceivedBytesPerSecond, SentBytesPerSecond, ProducesPerSecond, CommitsPerSecond,
        ProduceMsP50, ProduceMsP99, CommitMsP50, CommitMsP99,
    }.Select(figure => figure ?? double.NaN);

    internal static TrafficSample FromFigures(long atMs, IReadOnlyList<double> figures)
    {
        return new(atMs, At(0) ?? 0, At(1) ?? 0, At(2) ?? 0, At(3) ?? 0, At(4), At(5), At(6), At(7));

        double? At(int index) => index < figures.Count && double.IsFinite(figures[index]) ? figures[index] : null;
    }
}

/// <summary>How full a log directory was.</summary>
/// <param name="Path">The directory.</param>
/// <param name="LogBytes">The size of its logs.</param>
/// <param name="TotalBytes">The size of its file system; -1 when the directory was offline.</param>
/// <param name="FreeBytes">What was free of it.</param>
public sealed record DiskUse(string Path, long LogBytes, long TotalBytes, long FreeBytes);

/// <summary>The last hour of a broker.</summary>
/// <param name="Traffic">Its samples, the oldest first.</param>
/// <param name="Disks">Its log directories when they were measured last.</param>
public sealed record BrokerHistoryDescription(IReadOnlyList<TrafficSample> Traffic, IReadOnlyList<DiskUse> Disks);

/// <summary>A group's lag at one moment, as far as one broker knew it.</summary>
/// <param name="AtMs">The moment, in ms since 1970. All brokers sample at the same moments.</param>
/// <param name="Lag">The sum over the partitions.</param>
/// <param name="PartitionsCount">How many partitions that is: all, or of a share group those that the broker led.
/// </param>
public sealed record PastLag(long AtMs, long Lag, int PartitionsCount)
{
    /// <summary>The age of the oldest unread record then; null if unknown, as with FastLog up to 0.7.0.</summary>
    public long? BehindMs { get; init; }
}

/// <summary>What a share group does in a partition. Totals count from when the leader began to serve it.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="InFlight">Records that members hold now.</param>
/// <param name="DeadLettersWaiting">Records that wait to be copied to the dead letter topic.</param>
/// <param name="Accepted">Records that were accepted.</param>
/// <param name="Redelivered">Deliveries after a record's first.</param>
/// <param name="Archived">Records that were rejected or reached the delivery limit.</param>
public sealed record QueueFigures(
    TopicAndPartition Partition,
    long InFlight,
    long DeadLettersWaiting,
    long Accepted,
    long Redelivered,
    long Archived);

/// <summary>What one broker knows of a group beyond its offsets.</summary>
/// <param name="Lags">Its lag in the last hour, the oldest sample first.</param>
/// <param name="Queues">The partitions of a share group that the broker serves.</param>
public sealed record GroupActivity(IReadOnlyList<PastLag> Lags, IReadOnlyList<QueueFigures> Queues);
