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

    // The slowest of the consumers that spend most of their time waiting for the disk.
    private Reader _heldBack = new();
    private RetentionRace _race;

    /// <summary>A reader needs bytes from the disk.</summary>
    public void NoteMiss(BacklogKind kind, long offset) => NoteMiss(ref ReaderOf(kind), offset);

    /// <summary>A consumer needs bytes from the disk, and it is the disk that sets its pace.</summary>
    public void NoteHeldBack(long offset) => NoteMiss(ref _heldBack, offset);

    /// <summary>Any read has found records. It moves a late reader on if it began where that one was.</summary>
    public void NoteRead(long offset, long nextOffset)
    {
        _consumer.MoveOn(offset, nextOffset);
        _follower.MoveOn(offset, nextOffset);
        _heldBack.MoveOn(offset, nextOffset);
    }

    /// <summary>What the slowest reader of a class has yet to read; 0 without one.</summary>
    public long BacklogBytesOf(BacklogKind kind) =>
        ReaderOf(kind) is var reader && IsRecent(reader) ? set.Segments.EstimateBytesFrom(reader.Offset) : 0;

    /// <summary>In how many seconds retention overtakes a consumer that the disk holds back, at its present rate;
    /// infinite for never. To be called once a second, by one thread. It needs no disk.</summary>
    /// <param name="retentionMs">That of the whole topic, with its object store; negative for no limit.</param>
    /// <param name="retentionBytes">The same.</param>
    public double MeasureSecondsToLoss(long retentionMs, long retentionBytes)
    {
        var reader = _heldBack;
        if (!IsRecent(reader))
        {
            return double.PositiveInfinity;
        }

        var (segments, nowMs) = (set.Segments, set.NowMs);
        var ageMs = segments.EstimateTimestampAt(reader.Offset) is >= 0 and var timestampMs ? nowMs - timestampMs : 0;
        var usedShare = Math.Max(
            ShareOf(ageMs, retentionMs), ShareOf(segments.EstimateBytesFrom(reader.Offset), retentionBytes));
        _race = _race.After(new(nowMs / 1000.0, reader.Offset, usedShare));
        return _race.SecondsLeft;

        static double ShareOf(long value, long limit) => limit < 0 ? 0 : (double)value / Math.Max(1, limit);
    }

    private ref Reader ReaderOf(BacklogKind kind) => ref kind == BacklogKind.Followers ? ref _follower : ref _consumer;

    private void NoteMiss(ref Reader reader, long offset)
    {
        if (offset <= reader.Offset || !IsRecent(reader))
        {
            reader = new() { Offset = offset, MissedMs = set.NowMs };
        }
    }

    private bool IsRecent(in Reader reader) =>
        reader.Offset >= 0 && Math.Abs(set.NowMs - reader.MissedMs) < ForgottenAfterMs;

    private struct Reader()
    {
        public long Offset = -1;
        public long MissedMs;

        public void MoveOn(long offset, long nextOffset)
        {
            if (Offset == offset)
            {
                Offset = nextOffset;
            }
        }
    }
}
