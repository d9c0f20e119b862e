using FastLog.Platform.Sharing;

namespace FastLog.Storage.Parts;

/// <summary>
/// Where the slowest consumer and the slowest follower of a log are, among those that have lately needed the disk. It
/// takes no lock, because a race only makes an estimate less exact.
/// </summary>
public sealed class LateReaders(SegmentSet set)
{
    /// <summary>A reader of many partitions may take this long to come back to one of them.</summary>
    private const int ForgottenAfterMs = 30_000;

    private Reader _consumer = new();
    private Reader _follower = new();

    /// <summary>How far behind a reader was when it last missed bytes that the page cache once had.</summary>
    private long _evictedBytes = long.MaxValue;
    private long _missedBytes;
    private long _missedMs;

    /// <summary>
    /// Whether the page cache would drop the log's new records before the late reader comes for them. It has done that
    /// to a reader that was at most twice as far behind.
    /// </summary>
    public bool IsBeyondCache(long nowMs) =>
        _missedBytes > _evictedBytes / 2 && Math.Abs(nowMs - _missedMs) < ForgottenAfterMs;

    /// <summary>A read needs bytes from the disk.</summary>
    /// <param name="kind">Who reads.</param>
    /// <param name="offset">Where.</param>
    /// <param name="wasEvicted">Whether those bytes were written through the page cache.</param>
    public void NoteMiss(BacklogKind kind, long offset, bool wasEvicted)
    {
        (_missedBytes, _missedMs) = (set.Segments.EstimateBytesFrom(offset), set.NowMs);
        _evictedBytes = wasEvicted ? _missedBytes : _evictedBytes;
        ref var reader = ref ReaderOf(kind);
        if (offset <= reader.Offset || !IsRecent(reader))
        {
            reader = new() { Offset = offset, MissedMs = _missedMs };
        }
    }

    /// <summary>Any read has found records. It moves a late reader on if it began where that one was.</summary>
    public void NoteRead(long offset, long nextOffset)
    {
        if (_consumer.Offset == offset)
        {
            _consumer.Offset = nextOffset;
        }

        if (_follower.Offset == offset)
        {
            _follower.Offset = nextOffset;
        }
    }

    /// <summary>What the slowest reader of a class has yet to read; 0 without one.</summary>
    public long BacklogBytesOf(BacklogKind kind) =>
        ReaderOf(kind) is var reader && IsRecent(reader) ? set.Segments.EstimateBytesFrom(reader.Offset) : 0;

    private ref Reader ReaderOf(BacklogKind kind) => ref kind == BacklogKind.Followers ? ref _follower : ref _consumer;

    private bool IsRecent(in Reader reader) =>
        reader.Offset >= 0 && Math.Abs(set.NowMs - reader.MissedMs) < ForgottenAfterMs;

    private struct Reader()
    {
        public long Offset = -1;
        public long MissedMs;
    }
}
