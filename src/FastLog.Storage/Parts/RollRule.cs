namespace FastLog.Storage;

/// <summary>Decides when batches start a new segment: segment.bytes, segment.ms, segment.index.bytes.</summary>
/// <param name="SizeInBytes">The size of the batches.</param>
/// <param name="LastOffset">The offset of their last record.</param>
/// <param name="MaxTimestampMs">Their largest timestamp; -1 for none.</param>
/// <param name="NowMs">The time of the append.</param>
internal readonly record struct RollRule(long SizeInBytes, long LastOffset, long MaxTimestampMs, long NowMs)
{
    /// <summary>The least that Kafka allows for segment.bytes.</summary>
    private const int SegmentBytesMin = 1024 * 1024;
    private const int EarlyBytesMax = 16 * 1024 * 1024;

    /// <summary>
    /// The size that a segment may reach. Partitions that fill at the same rate would all roll at once, and their syncs
    /// would hold up every commit. So each segment ends a little before segment.bytes, by an amount of its own.
    /// </summary>
    public static long FullBytes(LogSegment active, TopicPartition partition, int segmentBytes) =>
        segmentBytes - Jitter(partition, active, Math.Clamp((segmentBytes - SegmentBytesMin) / 3, 0, EarlyBytesMax));

    /// <summary>Whether the batches do not belong into a segment that is ready and held.</summary>
    public bool IsDue(LogSegment active, TopicPartition partition, LogConfig config) =>
        LastOffset - active.BaseOffset > int.MaxValue
        || IsFullOrOld(active, partition, config)
        || (active.SizeInBytes > 0
            && (active.Index.IsFull(config.SegmentIndexBytes) || active.TimeIndex.IsFull(config.SegmentIndexBytes)));

    /// <summary>The usual reasons, which take neither a lock nor a file to tell.</summary>
    public bool IsFullOrOld(LogSegment active, TopicPartition partition, LogConfig config)
    {
        // Counted in record time, so that replaying old data makes segments of the same span.
        var ageMs = active.FirstTimestampMs >= 0 && MaxTimestampMs >= 0
            ? MaxTimestampMs - active.FirstTimestampMs
            : NowMs - active.CreatedMs;
        return active.SizeInBytes > 0
            && (IsFull(active, partition, config.SegmentBytes)
                || ageMs > config.RollMs - Jitter(partition, active, Math.Min(config.SegmentJitterMs, config.RollMs)));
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
