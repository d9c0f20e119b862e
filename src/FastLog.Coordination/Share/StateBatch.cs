namespace FastLog.Coordination.Share;

/// <summary>What became of a record in a share group; the numbers are Kafka's.</summary>
public enum DeliveryState
{
    /// <summary>It may be delivered.</summary>
    Available = 0,

    /// <summary>A member holds its lock. This state is never stored.</summary>
    Acquired = 1,

    /// <summary>A member accepted it.</summary>
    Acknowledged = 2,

    /// <summary>It is delivered no more, and has yet to reach the dead letter topic.</summary>
    Archiving = 3,

    /// <summary>It was rejected or ran out of tries, or the offset holds nothing to deliver.</summary>
    Archived = 4,
}

/// <summary>Consecutive offsets in one state.</summary>
/// <param name="FirstOffset">The first offset.</param>
/// <param name="LastOffset">The last offset, inclusive.</param>
/// <param name="State">Their state.</param>
/// <param name="DeliveryCount">How often they were delivered.</param>
public readonly record struct StateBatch(long FirstOffset, long LastOffset, DeliveryState State, short DeliveryCount)
{
    /// <summary>
    /// The delivery count that a dead letter is archived with. Of two states of an offset, Kafka keeps the one with the
    /// higher count, so this must exceed that of <see cref="ForKafka"/>.
    /// </summary>
    internal const short DeadLetterCount = short.MaxValue;

    private const short ArchivingMark = 16_384;

    /// <summary>How many offsets these are.</summary>
    public long Count => LastOffset - FirstOffset + 1;

    /// <summary>Whether nothing is left to do for them.</summary>
    public bool IsFinished => State is DeliveryState.Acknowledged or DeliveryState.Archived;

    /// <summary>Whether a leader may have this stored.</summary>
    public bool IsStorable =>
        FirstOffset >= 0 && FirstOffset <= LastOffset && LastOffset < long.MaxValue && DeliveryCount >= 0
        && (IsFinished || State is DeliveryState.Available or DeliveryState.Archiving);

    /// <summary>Reads a batch as a record or a request has it, and undoes <see cref="ForKafka"/>.</summary>
    public static StateBatch Read(long firstOffset, long lastOffset, sbyte state, short count) =>
        (DeliveryState)state == DeliveryState.Archived && count is >= ArchivingMark and < DeadLetterCount
            ? new(firstOffset, lastOffset, DeliveryState.Archiving, (short)(count - ArchivingMark))
            : new(firstOffset, lastOffset, (DeliveryState)state, count);

    /// <summary>
    /// Kafka 4.2 has no dead letters, and fails on their state. So to Kafka they are archived, with a delivery count
    /// that tells FastLog what they are.
    /// </summary>
    public StateBatch ForKafka() => State == DeliveryState.Archiving
        ? this with { State = DeliveryState.Archived, DeliveryCount = (short)(DeliveryCount + ArchivingMark) }
        : this;
}
