using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>Telling damage from what a cut or compaction leaves, and noting it in <see cref="Damage"/>.</content>
public sealed partial class PartitionLog
{
    /// <summary>Copies a hole of the leader's log, so that this one can take the records behind it.</summary>
    /// <param name="placeholder">What <see cref="PartitionRepair.PlaceholderAt"/> gave there. It is ignored unless it
    /// begins at this log's end.</param>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public void AppendHole(byte[] placeholder)
    {
        RunLocked(() =>
        {
            if (RecordBatchHeader.TryRead(placeholder, out var header) && Placeholder.Matches(header)
                && header.BaseOffset == LogEndOffset)
            {
                var batch = new ReadOnlySequence<byte>(placeholder, 0, RecordBatchHeader.SizeInBytes);
                WriteRun(batch, header.BaseOffset, header.LastOffset, header.MaxTimestamp, Config, NowMs);
                Damage.UnreplayedOffset ??= header.BaseOffset;
                Damage.ReportBatch(_segments[^1], _segments[^1].SizeInBytes - (int)batch.Length, header.BaseOffset);
            }
        });
        AnnounceAppend(Listener, LogEndOffset, becameDurable: !Config.SyncsBeforeAck, Config);
    }

    /// <summary>Notes the segments for the next start, where their offsets would not show what is wrong.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    internal void ListSegments()
    {
        lock (_shapeLock)
        {
            var segments = Segments;
            var isNeeded = MayHaveGaps
                || Config.RetentionBytes >= 0
                || Array.Exists(segments, segment => segment.Transactions.Checksum != 0);
            // Of a damaged log the list from before is the true one.
            if (isNeeded && IsUsable && Damage.Offset is null)
            {
                _store.List.TryWrite(segments, NotedCleanedOffset);
            }
        }
    }

    /// <summary>A copy met a wrong batch. In a segment that was cut or replaced meanwhile that is no damage.</summary>
    internal void ReportDamage(LogSegment segment, int position, long offset)
    {
        if (position < segment.SizeInBytes && !IsBeingCut && Segments.Contains(segment))
        {
            Damage.ReportBatch(segment, position, offset);
        }
    }

    internal void ReportIfUnreadable(LogSegment[] segments, LogSegment segment, DiskException failure)
    {
        if (failure.IsUnreadable && IsUsable && IsUncutSince(segments))
        {
            Damage.ReportUnreadable(segment, failure);
        }
    }

    // Only compaction leaves offsets out.
    internal bool IsRefusedAtEndOf(LogSegment segment, long offset)
    {
        if (offset >= segment.NextOffset || MayHaveGaps || (!segment.IsDamaged && TryFindCompaction(offset)))
        {
            return false;
        }

        Damage.ReportGap(segment, offset);
        return true;
    }

    // Kafka and earlier releases may have copied a compacted log without a checkpoint that says so.
    internal bool TryFindCompaction(long gapOffset)
    {
        var segments = Segments;
        var index = segments.FloorIndex(gapOffset);
        int[] places = [index, Math.Min(index + 1, segments.Length - 1), 0];
        if (!places.Distinct().Any(place => CompactionTraces.AreIn(ViewOf(segments, place))))
        {
            return false;
        }

        Compaction.HasRun = true;
        return true;
    }

    private void ReportTruncated(SegmentFile file, int foundBytes)
    {
        if (Array.FindLast(Segments, segment => segment.Log == file) is { } truncated)
        {
            Damage.ReportTruncated(truncated, foundBytes);
        }
    }
}
