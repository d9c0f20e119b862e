using FastLog.Records;

namespace FastLog.Storage;

/// <summary>Tells how old a segment is, for compaction and for retention, on the disk and in the store.</summary>
internal static class SegmentAge
{
    // Records without timestamps age from the last time that the file was written. A segment without records is as
    // old as what follows it.
    public static long FromMs(SegmentSet set, LogSegment segment, long expiredBeforeMs)
    {
        if (IsBlank(segment))
        {
            segment = set.Segments.FirstOrDefault(one => one.BaseOffset > segment.BaseOffset && !IsBlank(one))
                ?? segment;
        }

        var wasReady = segment.IsReady;
        (var timestampMs, _) = set.MaxTimestampOf(segment);
        if (timestampMs < expiredBeforeMs && segment.SoundFrom > 0)
        {
            timestampMs = segment.MaxTimestampMs = Math.Max(timestampMs, ReadMaxTimestamp(segment));
        }
        // A look at every old segment's times shall not leave its files open.
        if (!wasReady)
        {
            set.Store.OpenFiles.Close(segment.Log);
        }

        // The file's time knows nothing of the records that are still in memory.
        return timestampMs >= 0 ? timestampMs
            : segment.Log.WrittenEnd != long.MaxValue ? set.NowMs
            : set.Store.Files.FileModifiedMs(segment.Log.File.Path);
    }

    /// <summary>When a segment got its first record, by this broker's clock.</summary>
    public static long FirstAppendMs(SegmentSet set, LogSegment segment)
    {
        // For a segment of an earlier run, its first timestamp stands in, unless the file is older. A time that lies
        // ahead is from before the clock was set back.
        segment.FirstAppendMs = Math.Min(set.NowMs, segment.FirstAppendMs ?? Math.Min(
            segment.ReadFirstTimestampMs() is >= 0 and var timestampMs ? timestampMs : long.MaxValue,
            set.Store.Files.FileModifiedMs(segment.Log.File.Path)));
        return segment.FirstAppendMs.Value;
    }

    // Compaction has emptied it, or it only stands for records that are lost.
    private static bool IsBlank(LogSegment segment)
    {
        var size = segment.SizeInBytes;
        if (size == 0 || segment.MaxTimestampMs >= 0 || size % RecordBatchHeader.SizeInBytes != 0)
        {
            return size == 0;
        }

        using var held = segment.Log.Acquire();
        var scanner = new BatchScanner(held.File, stackalloc byte[BatchScanner.WindowBytes], 0, size);
        while (scanner.Peek() is { RecordsCount: 0, MaxTimestamp: < 0 })
        {
            scanner.MoveNext();
        }

        return scanner.NextPosition == size;
    }

    // The time index has no checksum, and what this replica deletes its followers delete too. So before a segment of an
    // earlier run goes for its age, its batches are asked, from the newest one that the index names.
    private static long ReadMaxTimestamp(LogSegment segment)
    {
        using var held = segment.Log.Acquire();
        var scanner = BatchScanner.From(
            segment,
            stackalloc byte[BatchScanner.WindowBytes],
            Math.Max(segment.BaseOffset, Math.Min(segment.MaxTimestampOffset, segment.NextOffset - 1)),
            segment.SizeInBytes);
        long timestampMs = -1;
        while (scanner.MoveNext())
        {
            timestampMs = Math.Max(timestampMs, scanner.Header.MaxTimestamp);
        }

        return timestampMs;
    }
}
