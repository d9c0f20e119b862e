namespace FastLog.Storage.Producers;

/// <summary>Which producers of a log have been idle for too long, at one moment. See <see cref="AppendTimes"/>.
/// </summary>
/// <param name="EndOffset">The cluster took the batches below it too long ago.</param>
/// <param name="UntimedEndOffset">Below it, only their timestamps tell how old batches are.</param>
/// <param name="TimeMs">What happened at this time, or before it, is too long ago.</param>
public readonly record struct ProducerExpiry(long EndOffset, long UntimedEndOffset, long TimeMs)
{
    /// <summary>No mark keeps the producers of the batches below this offset.</summary>
    public long OldEndOffset => Math.Max(EndOffset, UntimedEndOffset);

    /// <summary>The same for batches below an offset only.</summary>
    public ProducerExpiry Below(long offset) =>
        new(Math.Min(EndOffset, offset), Math.Min(UntimedEndOffset, offset), TimeMs);

    /// <summary>
    /// A producer must be old by its timestamp, which is Kafka's rule, and by the marks too. So a wrong mark, as after
    /// a jump of the clock or a rollback, never forgets a producer that Kafka would keep.
    /// </summary>
    public bool AppliesTo(ProducerState producer) =>
        producer.TransactionFirstOffset == ProducerState.NoTransaction
        && producer.LastTimestampMs <= TimeMs
        && (producer.Batches.Count == 0 || producer.Batches.Newest.LastOffset < OldEndOffset);
}
