using FastLog.Storage.Parts;

namespace FastLog.Storage;

/// <content>Where a consumer's lag begins.</content>
public sealed partial class PartitionLog
{
    /// <inheritdoc cref="UnreadSearch.Find"/>
    public (long Offset, long? TimestampMs) FindUnread(long offset, long lastStableOffset, long highWatermark) =>
        new UnreadSearch(Set).Find(offset, lastStableOffset, highWatermark);
}
