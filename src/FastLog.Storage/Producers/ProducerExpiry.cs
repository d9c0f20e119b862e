namespace FastLog.Storage.Producers;

/// <summary>Which producers of a log have been idle for too long, at one moment. See <see cref="AppendTimes"/>.
/// </summary>
/// <param name="EndOffset">The cluster took the batches below it too long ago.</param>
/// <param name="UntimedEndOffset">Below it, only their timestamps tell how old batches are.</param>
/// <param name="TimeMs">What happened at this time, or before it, is too long ago.</param>
internal readonly record struct ProducerExpiry(long EndOffset, long UntimedEndOffset, long TimeMs)
{
    public bool AppliesTo(ProducerState producer)
    {
        var lastOffset = producer.Batches.Count > 0 ? producer.Batches.Newest.LastOffset : -1;
        var hasOldTimestamp = producer.LastTimestampMs <= TimeMs;

        // A snapshot does not keep the offset of a transaction's marker. But a broker's clock has stamped the marker.
        var endsWithMarker = lastOffset < 0 || producer.CoordinatorEpoch >= 0;
        return producer.TransactionFirstOffset == ProducerState.NoTransaction
            && (lastOffset < EndOffset
                ? hasOldTimestamp || !endsWithMarker
                : hasOldTimestamp && lastOffset < UntimedEndOffset);
    }
}
