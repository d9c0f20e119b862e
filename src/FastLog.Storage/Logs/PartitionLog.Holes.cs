using System.Buffers;
using FastLog.Records;

namespace FastLog.Storage;

/// <content>Living with holes: finding them, keeping their place, and what they hide of producers.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// The damaged ranges, in their order. Reads each segment in which damage was met since the last call, and forgets
    /// those that are whole or gone.
    /// </summary>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="LogUnavailableException">The log was closed meanwhile.</exception>
    /// <exception cref="DiskException">An index cannot be read, or the directory failed.</exception>
    public List<DamagedRange> FindDamage(CancellationToken cancellation = default)
    {
        SurveyNoted(cancellation);
        var gaps = Damage.Segments
            .SelectMany(entry => entry.Value?.Holes ?? [])
            .Where(hole => hole.Position == hole.EndPosition)
            .ToList();
        var isCompacted = gaps.Exists(gap => TryFindCompaction(gap.Range.FirstOffset));
        foreach (var gap in gaps)
        {
            if (isCompacted)
            {
                Damage.Note(gap.Range.SegmentOffset);
            }
            else
            {
                KeepPlaceOf(gap.Range, cancellation);
            }
        }

        SurveyNoted(cancellation);
        return [.. Damage.Ranges];
    }

    /// <summary>The placeholder for the damaged offsets from one on, as far as they have one leader epoch.</summary>
    /// <returns>Null where the offset is not known to be damaged.</returns>
    public byte[]? PlaceholderAt(long offset) =>
        Damage.EndOfRangeAt(offset) is { } end ? Placeholder.Between(offset, end, _epochs).First() : null;

    /// <summary>Copies a hole of the leader's log, so that this one can take the records behind it.</summary>
    /// <param name="placeholder">What <see cref="PlaceholderAt"/> gave there. It is ignored unless it begins at this
    /// log's end.</param>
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

    /// <summary>Lets the placeholder of a lost first segment begin earlier, since the log starts within a batch.
    /// </summary>
    /// <param name="offset">Where that batch begins.</param>
    /// <returns>False when the log does not begin with such a placeholder.</returns>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public bool TryWidenFirstHole(long offset)
    {
        var isWidened = false;
        RunLocked(() =>
        {
            if (_segments is [{ Holes: [{ Position: 0, HasRemains: false } only] } first, _, ..]
                && only.EndPosition == first.SizeInBytes && offset >= 0 && offset < first.BaseOffset)
            {
                var hole = CreateHole(offset, index: 0);
                Damage.NoteFoundAtStart(hole);
                Volatile.Write(ref _segments, [hole, .. _segments[1..]]);
                _store.Remove(first, delayMs: 0);
                _store.SyncDirectory();
                isWidened = true;
            }
        });
        return isWidened;
    }

    /// <summary>The markers that must take the place of lost offsets.</summary>
    internal MarkerSearch FindMarkers(DamagedRange lost)
    {
        lock (_shapeLock)
        {
            return IsUsable
                ? new MarkerSearch(this, NewReplay(Segments), lost).Run()
                : throw new LogUnavailableException(Partition);
        }
    }

    private void SurveyNoted(CancellationToken cancellation)
    {
        foreach (var (offset, known) in Damage.Segments)
        {
            var segments = Segments;
            var index = FloorIndex(segments, offset);
            var segment = segments[index];
            if (offset < segment.BaseOffset)
            {
                CatchUpProducers();
                Damage.Settle(offset, null);
            }
            else if (known?.Segment != segment && IsUsable && segment.Log.TryAcquire())
            {
                using var held = segment.Log;
                var cuts = (CutsCount, held.TruncationsCount);
                TryMakeReady(segment);
                var survey = SegmentSurvey.Run(ViewOf(segments, index), MayHaveGaps, rewrite: null, cancellation);
                if (IsUsable && !IsBeingCut && cuts == (CutsCount, held.TruncationsCount) && Segments.Contains(segment))
                {
                    Settle(offset, survey);
                }
            }
        }
    }

    private void Settle(long offset, SegmentSurvey survey)
    {
        var segment = survey.Segment;
        segment.Holes = survey.Holes;
        CatchUpProducers();
        Damage.Settle(offset, survey with { Undecided = [.. survey.Ranges.Select(UndecidedAt)] });
        if (survey.Holes.Length == 0)
        {
            // The journal, the memory or an operator has put the records back.
            _store.Files.DeleteFile(segment.Log.PathOf(SegmentNames.Truncated));
        }
    }

    // A bare gap would pass for the work of compaction once any records are skipped.
    private void KeepPlaceOf(DamagedRange gap, CancellationToken cancellation)
    {
        try
        {
            if (gap.FirstOffset == gap.SegmentOffset)
            {
                TryApply(new SegmentPatch(this, gap.SegmentOffset), cancellation);
            }
            else
            {
                SplitHoleAt(gap.FirstOffset);
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // The next look tries again.
        }
    }

    // If a sealed segment is damaged from the offset to its end, these offsets become a segment of their own. So a
    // repair writes each byte once, and no segment grows by more than one patch.
    private void SplitHoleAt(long offset) => RunLocked(() =>
    {
        var index = FloorIndex(_segments, offset);
        var segment = _segments[index];
        if (index == _segments.Length - 1 || offset <= segment.BaseOffset || segment.Holes is not [.., var last]
            || offset < last.Range.FirstOffset || last.Range.EndOffset != segment.NextOffset)
        {
            return;
        }

        var hole = CreateHole(offset, index);
        using (segment.Log.Acquire())
        {
            segment.Transactions.TruncateTo(offset);
        }

        Damage.NoteFoundAtStart(hole);
        Volatile.Write(
            ref _segments, [.. _segments[..index], segment.EndingAt(offset), hole, .. _segments[(index + 1)..]]);
    });

    // Placeholders from an offset to the end of a sealed segment.
    private LogSegment CreateHole(long offset, int index)
    {
        var end = Placeholder.WriteSegment(_store, offset, _segments[index + 1].BaseOffset, _epochs);
        var hole = _store.Find(offset);
        hole.Appender.Publish(end, _store.SizeOf(offset));
        hole.IsSealedAndSynced = _segments[index].IsSealedAndSynced;
        return hole;
    }

    // The shape lock keeps the segments, and holds up no append.
    private (long FirstOffset, long EndOffset) UndecidedAt(DamagedRange range)
    {
        lock (_shapeLock)
        {
            try
            {
                var replay = IsUsable ? NewReplay(Segments) : throw new LogUnavailableException(Partition);
                var producers = replay.TableAt(range.FirstOffset);
                if (range.FirstOffset == range.SegmentOffset && range.FirstOffset < LogEndOffset
                    && replay is { WalkedBytes: > 0, UnreplayedOffset: null }
                    && !(Damage.UnreplayedOffset < range.FirstOffset))
                {
                    // The next part of a long hole begins its replay here.
                    WriteProducerSnapshot(_store, range.FirstOffset, producers: producers);
                }

                var openOffset = producers.FirstOpenTransactionOffset;
                return (openOffset >= 0 ? openOffset : range.FirstOffset, range.EndOffset);
            }
            catch (DiskException failure) when (failure.IsUnreadable)
            {
                // The transaction indexes outlive a bad sector.
                return (range.FirstOffset, range.EndOffset);
            }
        }
    }

    private void CatchUpProducers()
    {
        if (Damage.UnreplayedOffset is not null)
        {
            RunLocked(() =>
            {
                var producers = ReplayProducers();
                producers.CopyGuardsOf(_producers);
                _producers = producers;
            });
        }
    }

    private ProducerStateTable ReplayProducers()
    {
        var sound = Array.FindAll(_segments, segment => !segment.IsDamaged);
        var unindexed = _segments.Where(segment => segment.NextOffset > Damage.UnreplayedOffset);
        var replay = NewReplay(_segments);
        var producers = replay.Rebuild(unindexed.Select(segment => segment.BaseOffset).ToHashSet());
        Damage.UnreplayedOffset = replay.UnreplayedOffset;
        Array.ForEach(Array.FindAll(sound, segment => segment.IsDamaged), Damage.NoteFoundAtStart);
        return producers;
    }

    // A segment that was lost took its transaction index with it.
    private void IndexAborts(LogSegment mended) => RunLocked(() =>
    {
        var replay = NewReplay([.. _segments.Where(segment => segment.BaseOffset < mended.BaseOffset), mended]);
        replay.Reindex(mended);
        if (replay.UnindexedOffset is { } offset)
        {
            Damage.UnreplayedOffset = Math.Min(offset, Damage.UnreplayedOffset ?? offset);
            replay.DropSnapshotsBeyond(offset);
        }
    });

    private ProducerReplay NewReplay(LogSegment[] segments) =>
        new(_store, _store.Files.ListFiles(_store.Directory), segments, LogStartOffset, MayHaveGaps, MakeReady);
}
