using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>What an open log knows of records that it lacks, and keeping those that it is to give up.</content>
public sealed partial class PartitionLog
{
    private long _damagedOffset = long.MaxValue;
    private long _uncheckedBelow;
    private volatile bool _hasOtherCopies;

    /// <summary>Where the first segment begins in which damage was met; null while none was.</summary>
    public long? DamagedOffset => Volatile.Read(ref _damagedOffset) is < long.MaxValue and var offset ? offset : null;

    /// <summary>Whether the log starts later than was noted: its oldest segments are gone.</summary>
    public bool HasLostStart { get; private set; }

    /// <summary>
    /// Whether other replicas have the records too. Offsets that are missing between two segments are then answered
    /// like damage, so that the reader gets them elsewhere. A reader of the only copy passes over them.
    /// </summary>
    public bool HasOtherCopies
    {
        get => _hasOtherCopies;
        set => _hasOtherCopies = value;
    }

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

    /// <summary>Takes records of a leader epoch that has not begun yet for damage: no CRC covers that field.</summary>
    /// <param name="leaderEpoch">The partition's present epoch.</param>
    public void CheckEpochs(int leaderEpoch)
    {
        if (LatestEpoch > leaderEpoch)
        {
            NoteDamage(EpochEntries().First(entry => entry.Epoch > leaderEpoch).StartOffset);
        }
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
            var stray = new StrayFolder(_home.Files, _store.Directory, Partition);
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

    /// <summary>The log started at an offset, and what lay there is gone.</summary>
    internal void NoteLostStart(long offset)
    {
        _home.Logger.LogError(
            "{Partition} starts at offset {Start} and not at {Noted}: its oldest segments are gone",
            Partition,
            LogStartOffset,
            offset);
        HasLostStart = true;
        NoteDamage(offset);
    }

    /// <summary>Notes the segments for the next start, where their offsets would not show what is wrong.</summary>
    /// <exception cref="DiskException">The disk failed.</exception>
    internal void ListSegments()
    {
        lock (_shapeLock)
        {
            var segments = Segments;
            var isNeeded = Config.IsCompacted
                || Config.RetentionBytes >= 0
                || Array.Exists(segments, segment => segment.Transactions.Checksum != 0);
            // Of a damaged log the list from before is the true one.
            if (isNeeded && IsUsable && DamagedOffset is null)
            {
                _store.List.TryWrite(segments, _home.CleanedOffset(Partition));
            }
        }
    }

    internal void NoteDamage(long offset)
    {
        var known = Volatile.Read(ref _damagedOffset);
        while (offset < known && Interlocked.CompareExchange(ref _damagedOffset, offset, known) is var seen
            && seen != known)
        {
            known = seen;
        }
    }

    private void ReportDamage(LogSegment segment, int position, long offset)
    {
        NoteDamage(segment.BaseOffset);
        if (segment.IsNewDamage(position))
        {
            _home.Logger.LogError(
                "Damage in {Log} at position {Position}: reads from offset {Offset} on are answered with "
                + "CORRUPT_MESSAGE",
                segment.Log.File.Path,
                position,
                offset);
        }
    }

    // Only compaction leaves offsets out.
    private bool IsRefusedAtEndOf(LogSegment segment, long offset)
    {
        if (offset >= segment.NextOffset || Config.IsCompacted || Volatile.Read(ref _wasCompacted))
        {
            return false;
        }

        NoteDamage(segment.BaseOffset);
        if (segment.IsNewDamage(segment.SizeInBytes))
        {
            _home.Logger.LogError(
                "{Partition} lacks the offsets from {Offset} to {Next}: a segment is short or gone",
                Partition,
                offset,
                segment.NextOffset);
        }

        return HasOtherCopies;
    }
}
