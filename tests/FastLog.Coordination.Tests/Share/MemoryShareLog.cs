using FastLog.Coordination.Share;

namespace FastLog.Coordination.Tests.Share;

/// <summary>A log of batches without bytes; a record counts as one.</summary>
internal sealed class MemoryShareLog : IShareLog
{
    public List<LogBatch> Batches { get; } = [];

    public long EndOffset => Batches.Count == 0 ? 0 : Batches[^1].LastOffset + 1;

    public MemoryShareLog Append(int count, long timestampMs = 0, bool isDeliverable = true, int gap = 0)
    {
        Batches.Add(new LogBatch(EndOffset + gap, EndOffset + gap + count - 1, timestampMs, isDeliverable));
        return this;
    }

    public LogBatch? Find(long offset) => Batches.Find(batch => batch.LastOffset >= offset);

    public int SizeOf(long firstOffset, long lastOffset) => (int)(lastOffset - firstOffset + 1);

    public int Send(long firstOffset, long lastOffset) => SizeOf(firstOffset, lastOffset);
}
