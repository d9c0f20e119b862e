namespace FastLog.Coordination.Share;

/// <summary>The log of a partition, as far as a share partition needs it to hand records out.</summary>
public interface IShareLog
{
    /// <summary>The offset up to which the group may read.</summary>
    long EndOffset { get; }

    /// <summary>The batch that holds an offset, or else the next one; null when none can be read now.</summary>
    LogBatch? Find(long offset);

    /// <summary>How many bytes <see cref="Send"/> would put into the answer.</summary>
    int SizeOf(long firstOffset, long lastOffset);

    /// <summary>Puts records of the batch that was found last into the member's answer.</summary>
    /// <returns>Their size in bytes.</returns>
    int Send(long firstOffset, long lastOffset);
}

/// <summary>A batch of the log.</summary>
/// <param name="FirstOffset">No offset between the one that was asked for and this one has a record.</param>
/// <param name="LastOffset">Its last offset.</param>
/// <param name="TimestampMs">Its newest timestamp.</param>
/// <param name="IsDeliverable">False for markers, aborted records and what retention or compaction removed.</param>
public readonly record struct LogBatch(long FirstOffset, long LastOffset, long TimestampMs, bool IsDeliverable);

/// <summary>What one fetch may still take, over all partitions. Only its first batch may exceed the bytes.</summary>
/// <param name="records">How many records.</param>
/// <param name="bytes">How many bytes.</param>
/// <param name="isExact">False lets the last batch exceed the number of records too (KIP-1206).</param>
public sealed class FetchBudget(long records, long bytes, bool isExact)
{
    /// <summary>Whether the fetch takes no further batch.</summary>
    public bool IsSpent => Records <= 0 || Bytes <= 0;

    /// <summary>After so many records, the next batch of the log begins a new range of acquired records.</summary>
    public long BatchSize { get; init; } = long.MaxValue;

    /// <summary>Whether the member asks for the retries of <see cref="DeliveryRules.Patient"/>.</summary>
    public bool IsPatient { get; init; }

    internal long Records { get; set; } = records;

    internal long Bytes { get; set; } = bytes;

    internal bool HasRecords { get; set; }

    internal bool IsExact => isExact || ShrunkTo is not null;

    /// <summary>The only batch that the fetch takes records of, since they have failed often; else null.</summary>
    internal InFlightBatch? ShrunkTo { get; private set; }

    internal void Shrink(InFlightBatch batch, long records) =>
        (Records, ShrunkTo) = (IsExact ? Math.Min(Records, records) : records, batch);
}
