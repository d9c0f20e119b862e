namespace FastLog.Storage;

/// <summary>Decides when batches start a new segment: by size, by age, or for a full index.</summary>
/// <param name="SizeInBytes">The size of the batches.</param>
/// <param name="LastOffset">The offset of their last record.</param>
/// <param name="MaxTimestampMs">Their largest timestamp; -1 for none.</param>
/// <param name="NowMs">The time of the append.</param>
public readonly record struct RollRule(long SizeInBytes, long LastOffset, long MaxTimestampMs, long NowMs)
{
    /// <summary>The least that Kafka allows for segment.bytes.</summary>
    private const int SegmentBytesMin = 1024 * 1024;
    private const int EarlyBytesMax = 16 * 1024 * 1024;

    /// <summary>Whoever sets a lower age counts on it, and the slack would be too short to spread anything.</summary>
    private const long SpreadAgeMsMin = 10 * 60 * 1000;
    private const long DelayMsMax = 10 * 60 * 1000;
    private const int SlacksPerAge = 10;

    /// <summary>A replay of old records may pass the retention with every batch, and a roll costs syncs.</summary>
    private const long RetentionPauseMs = 10 * 1000;

    /// <summary>
    /// The size that a segment may reach. Partitions that fill at the same rate would all roll at once, and their syncs
    /// would hold up every commit. So each segment ends a little before segment.bytes, by an amount of its own.
    /// </summary>
    public static long FullBytes(LogSegment active, TopicPartition partition, int segmentBytes) =>
        segmentBytes - Jitter(partition, active, Math.Clamp((segmentBytes - SegmentBytesMin) / 3, 0, EarlyBytesMax));

    /// <summary>Whether the batches do not belong into a segment that is ready and held.</summary>
    public bool IsDue(LogSegment active, TopicPartition partition, LogConfig config) =>
        !FitsAfter(active.BaseOffset)
        || IsFullOrOld(active, partition, config)
        || (active.SizeInBytes > 0
            && (active.Index.IsFull(config.SegmentIndexBytes) || active.TimeIndex.IsFull(config.SegmentIndexBytes)));

    /// <summary>Whether the indexes of a segment with this base offset can hold the offsets of the batches.</summary>
    public bool FitsAfter(long baseOffset) => LastOffset - baseOffset <= int.MaxValue;

    /// <summary>The usual reasons, which take neither a lock nor a file to tell.</summary>
    public bool IsFullOrOld(LogSegment active, TopicPartition partition, LogConfig config) =>
        active.SizeInBytes > 0
        && (IsFull(active, partition, config.SegmentBytes) || RestMs(active, partition, config) < 0);

    /// <summary>
    /// When to roll a segment that is old enough, but may still take the batches; null while it is young. Partitions of
    /// the same age would all roll within one round of appends, and their syncs would hold up every other log. So each
    /// gets a time of its own, and rolls beside the appends.
    /// </summary>
    public long? PlannedRollMs(LogSegment active, TopicPartition partition, LogConfig config) =>
        SlackMs(partition, config) is > 0 and var slackMs
        && active.SizeInBytes > 0
        && RestMs(active, partition, config) < slackMs
            ? NowMs + Jitter(partition, active, Math.Min(slackMs / 2, DelayMsMax))
            : null;

    // The span of record time in which a roll by age may wait.
    private static long SlackMs(TopicPartition partition, LogConfig config) =>
        config.RollMs < SpreadAgeMsMin || partition.IsMetadata ? 0 : config.RollMs / SlacksPerAge;

    // The slack follows segment.ms. But tiering and max.compaction.lag.ms promise an age, so it lies before theirs.
    private static long AgeMsMax(TopicPartition partition, LogConfig config)
    {
        var lateMs = config.IsTiered ? 0 : SlackMs(partition, config);
        var promisedMs = config.IsCompacted ? config.MaxCompactionLagMs : long.MaxValue;
        return Math.Min(config.SegmentMs, promisedMs - lateMs) + lateMs;
    }

    // How much older the segment may get. Counted in record time, so that replaying old data makes segments of the
    // same span, and no segment keeps records from retention for longer than that.
    private long RestMs(LogSegment active, TopicPartition partition, LogConfig config)
    {
        var ageMs = active.FirstTimestampMs >= 0 && MaxTimestampMs >= 0
            ? MaxTimestampMs - active.FirstTimestampMs
            : NowMs - active.CreatedMs;
        var jitterMs = Jitter(partition, active, Math.Min(config.SegmentJitterMs, config.RollMs));
        ageMs = Math.Max(ageMs, 0);
        return Math.Min(AgeMsMax(partition, config) - jitterMs - ageMs, RetentionRestMs(active, config, ageMs));
    }

    // The clock counts too, or a first record from the future would keep the segment open for all that follow it.
    // A segment of an earlier run, or from before the clock was set back, does not pause.
    private long RetentionRestMs(LogSegment active, LogConfig config, long ageMs)
    {
        var openMs = NowMs - active.FirstAppendMs;
        return openMs is >= 0 and < RetentionPauseMs
            ? long.MaxValue
            : config.RetentionRollMs - Math.Max(ageMs, openMs ?? 0);
    }

    // The first comparison spares most appends the hash.
    private bool IsFull(LogSegment active, TopicPartition partition, int segmentBytes) =>
        active.SizeInBytes + SizeInBytes > segmentBytes - EarlyBytesMax
        && active.SizeInBytes + SizeInBytes > FullBytes(active, partition, segmentBytes);

    // Spread by a hash instead of a random number: the same log rolls at the same places again.
    private static long Jitter(TopicPartition partition, LogSegment active, long jitterMax)
    {
        if (jitterMax <= 0)
        {
            return 0;
        }

        var hash = 14695981039346656037;
        foreach (var c in partition.Topic)
        {
            hash = (hash ^ c) * 1099511628211;
        }

        hash = (hash ^ (ulong)partition.Partition) * 1099511628211;
        hash = (hash ^ (ulong)active.BaseOffset) * 1099511628211;
        return (long)((hash >>> 1) % (ulong)jitterMax);
    }
}
