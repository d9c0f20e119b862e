namespace FastLog.Storage;

/// <content>Looking for damage, and keeping the records that the log is to give up.</content>
public sealed partial class PartitionLog
{
    private long _uncheckedBelow;

    /// <summary>
    /// Reads the last batch of one more of the older segments that the start found, the newest first. The start opens
    /// none of them, so only this notices one that is short or gone before a reader needs it.
    /// </summary>
    /// <returns>False when all were looked at.</returns>
    public bool CheckNextSegmentEnd()
    {
        var offset = _uncheckedBelow - 1;
        if (offset < LogStartOffset)
        {
            return false;
        }

        var segments = Segments;
        _uncheckedBelow = segments[FloorIndex(segments, offset)].BaseOffset is var from && from <= offset ? from : 0;
        Read(offset, maxBytes: 1, upperBoundOffset: offset + 1, atLeastOneBatch: true).Lease?.Dispose();
        return true;
    }

    /// <summary>Takes a lone batch of a leader epoch that has not begun for damage: no CRC covers that field.</summary>
    /// <param name="leaderEpoch">The partition's present epoch.</param>
    public void CheckEpochs(int leaderEpoch)
    {
        if (LatestEpoch > leaderEpoch && !IsAheadOf(leaderEpoch))
        {
            Damage.Doubt(EpochEntries().First(entry => entry.Epoch > leaderEpoch).StartOffset);
        }
    }

    /// <summary>
    /// Whether the metadata is from an older copy. Two batches of a later epoch show that: a flipped bit changes one.
    /// </summary>
    /// <param name="leaderEpoch">The partition's present epoch.</param>
    public bool IsAheadOf(int leaderEpoch)
    {
        if (LatestEpoch <= leaderEpoch || LatestEpoch >= int.MaxValue / 2)
        {
            return false;
        }

        var offset = Math.Max(EpochEntries().First(entry => entry.Epoch > leaderEpoch).StartOffset, LogStartOffset);
        using var batches = ReadBatches(offset, LogEndOffset, readBytesMax: 0);
        return offset >= LogEndOffset
            || Enumerable.Range(0, 2).All(_ => batches.MoveNext() && batches.Header.PartitionLeaderEpoch > leaderEpoch);
    }

    /// <summary>Copies all from an offset on into a folder beside the log, before a cut takes it.</summary>
    /// <param name="offset">Where the cut will be.</param>
    /// <returns>The folder.</returns>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="DiskException">The disk is full, or the directory failed and is offline.</exception>
    public string KeepAside(long offset)
    {
        var path = "";
        RunLocked(() =>
        {
            var stray = new StrayFolder(_store.Files, _store.Directory, Partition);
            foreach (var segment in _segments[FloorIndex(_segments, offset)..])
            {
                using var held = segment.Log.Acquire();
                MakeReady(segment);
                var position = offset > segment.BaseOffset ? segment.Index.PositionAtOrBefore(offset) : 0;
                stray.Copy(_store.PathOf(segment.BaseOffset, SegmentNames.Log), position);
            }

            path = stray.FolderPath;
        });
        return path;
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

    private void ReportTruncated(SegmentFile file, int foundBytes)
    {
        if (Array.FindLast(Segments, segment => segment.Log == file) is { } truncated)
        {
            Damage.ReportTruncated(truncated, foundBytes);
        }
    }

    private void ReportIfUnreadable(LogSegment[] segments, LogSegment segment, DiskException failure)
    {
        if (failure.IsUnreadable && IsUsable && IsUncutSince(segments))
        {
            Damage.ReportUnreadable(segment, failure);
        }
    }

    // Only compaction leaves offsets out.
    private bool IsRefusedAtEndOf(LogSegment segment, long offset)
    {
        if (offset >= segment.NextOffset || MayHaveGaps || (!segment.IsDamaged && TryFindCompaction(offset)))
        {
            return false;
        }

        Damage.ReportGap(segment, offset);
        return true;
    }

    // Kafka and earlier releases may have copied a compacted log without a checkpoint that says so.
    private bool TryFindCompaction(long gapOffset)
    {
        var segments = Segments;
        var index = FloorIndex(segments, gapOffset);
        int[] places = [index, Math.Min(index + 1, segments.Length - 1), 0];
        if (!places.Distinct().Any(place => CompactionTraces.AreIn(ViewOf(segments, place))))
        {
            return false;
        }

        Compaction.HasRun = true;
        return true;
    }
}
