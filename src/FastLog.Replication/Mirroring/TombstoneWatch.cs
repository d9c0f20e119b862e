using System.Buffers;
using FastLog.Metadata.Images;
using FastLog.Records;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// Whether the copy of a compacted partition is further behind than tombstones and markers are kept. Without a
/// tombstone a deleted key lives on here. Without an abort, its producer's next commit would commit those records too.
/// A state machine without clock, lock or log.
/// <para>Producers choose the timestamps of records. So it goes by when it has seen the source end where.</para>
/// </summary>
internal sealed class TombstoneWatch
{
    // How finely the time that tombstones are kept is divided. A copy may seem older than it is by such steps.
    private const int StepsCount = 16;
    private const int RecordPauseMsMin = 60_000;

    private readonly List<SourceMark> _ahead = [];

    /// <summary>The newest mark that the copy has passed; null before the source has answered.</summary>
    public SourceMark? Passed { get; private set; }

    /// <summary>Nothing is missed below a mark, or an operator has accepted that.</summary>
    public void Pass(SourceMark mark) => Passed = Passed is { } known
        && (known.Offset, known.UnixMs).CompareTo((mark.Offset, mark.UnixMs)) > 0 ? known : mark;

    /// <summary>The source has ended at an offset at a time.</summary>
    public void OnSourceEnd(SourceMark end, long committedEnd, long keptMs)
    {
        for (; _ahead is [var next, ..] && next.Offset <= committedEnd; _ahead.RemoveAt(0))
        {
            Pass(next);
        }

        if (end.Offset <= committedEnd)
        {
            Pass(end);
        }
        else if (_ahead is [] || (_ahead.Count <= StepsCount && end.UnixMs - _ahead[^1].UnixMs > keptMs / StepsCount))
        {
            _ahead.Add(end);
        }
    }

    /// <summary>Whether the next leader should get a newer mark than the recorded one.</summary>
    public bool IsToRecord(SourceMark? recorded, long keptMs) => Passed is { } passed
        && (recorded is not { } old || passed.UnixMs - old.UnixMs > Math.Max(RecordPauseMsMin, keptMs / StepsCount));

    /// <summary>Whether the batches that follow an offset lack records that may have been expired tombstones.</summary>
    public bool MayMiss(in ReadOnlySequence<byte> records, long nextOffset, long nowUnixMs, long keptMs)
    {
        // A mark may lie a moment ahead of this clock. That must not excuse a topic that keeps no tombstones at all.
        if (Passed is not { } passed || Math.Max(0, nowUnixMs - passed.UnixMs) < keptMs)
        {
            return false;
        }

        for (var rest = records; RecordBatchHeader.TryRead(rest, out var header);)
        {
            if (header.BaseOffset > Math.Max(nextOffset, passed.Offset)
                || (header.RecordsCount <= header.LastOffsetDelta && header.NextOffset > passed.Offset))
            {
                return true;
            }

            (rest, nextOffset) = (rest.Slice(header.TotalSizeInBytes), header.NextOffset);
        }

        return false;
    }
}
