using FastLog.Platform.Sharing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Sharing;

/// <summary>A log that only counts. Its offsets are bytes.</summary>
internal sealed class ModelLog(DiskDevice device) : IScheduledLog
{
    private readonly Queue<(long EndOffset, Action OnCommitted)> _appends = [];
    private long _committedOffset;

    public Readers Readers { get; set; } = Readers.AtTail;

    /// <summary>Whether the flusher has yet to look at the log, and so will find what is appended.</summary>
    public bool IsQueued { get; set; }

    public bool IsMetadata { get; init; }

    /// <summary>How far steps have taken the log.</summary>
    public long TakenOffset { get; set; }

    public int UncommittedBytes => (int)(LogEndOffset - TakenOffset);

    public long JournaledBytes => Math.Max(0, _committedOffset - RecoveryPoint);

    public bool MayUseJournal { get; init; } = true;

    public bool IsCached => Readers >= device.CachedFrom;

    public long LogEndOffset { get; private set; }

    public long RecoveryPoint { get; set; }

    public void Append(int sizeInBytes, Action onCommitted) =>
        _appends.Enqueue((LogEndOffset += sizeInBytes, onCommitted));

    public void Commit(long endOffset)
    {
        _committedOffset = Math.Max(_committedOffset, endOffset);
        while (_appends.TryPeek(out var append) && append.EndOffset <= endOffset)
        {
            _appends.Dequeue().OnCommitted();
        }
    }
}
