using System.Collections.Immutable;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Repairs one log while it is read and written: finds the damaged ranges in the segments that
/// <see cref="LogDamage"/> names, keeps their place, and puts a <see cref="SegmentPatch"/> there.
/// </summary>
public sealed class PartitionRepair
{
    private readonly SegmentSet _set;
    private readonly LogProducers _producers;
    private readonly LogRolls _rolls;

    internal PartitionRepair(SegmentSet set, LogProducers producers, LogRolls rolls) =>
        (_set, _producers, _rolls) = (set, producers, rolls);

    /// <summary>The offsets that <see cref="LogDamage.DoubtedOffset"/> is about; null when none is in doubt.</summary>
    public DamagedRange? DoubtedRange => Damage.DoubtedOffset is not { } offset ? null
        : offset < _set.LogStartOffset && Damage.HasLostStart ? new DamagedRange(offset, offset, _set.LogStartOffset)
        : new DamagedRange(offset, offset, Segments.Floor(offset).NextOffset);

    private LogDamage Damage => _set.Damage;

    private SegmentStore Store => _set.Store;

    private ImmutableArray<LogSegment> Segments => _set.Segments;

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
        var isCompacted = gaps.Exists(gap => _set.TryFindCompaction(gap.Range.FirstOffset));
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
        Damage.EndOfRangeAt(offset) is { } end ? Placeholder.Between(offset, end, _set.Epochs).First() : null;

    /// <summary>Lets the placeholder of a lost first segment begin earlier, since the log starts within a batch.
    /// </summary>
    /// <param name="offset">Where that batch begins.</param>
    /// <returns>False when the log does not begin with such a placeholder.</returns>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public bool TryWidenFirstHole(long offset)
    {
        var isWidened = false;
        _set.RunLocked(() =>
        {
            if (Segments is [{ Holes: [{ Position: 0, HasRemains: false } only] } first, _, ..]
                && only.EndPosition == first.SizeInBytes && offset >= 0 && offset < first.BaseOffset)
            {
                var hole = CreateHole(offset, index: 0);
                Damage.NoteFoundAtStart(hole);
                _set.Replace(..1, hole);
                Store.Remove(first, delayMs: 0);
                Store.SyncDirectory();
                isWidened = true;
            }
        });
        return isWidened;
    }

    /// <summary>Writes the patch's segment anew. The newest segment is sealed for that.</summary>
    /// <param name="patch">What takes the place of damaged ranges.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <returns>False when the log has changed since the patch was begun, or is being compacted.</returns>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="LogCorruptException">The segment would become too large.</exception>
    /// <exception cref="DiskException">The disk lacks the room, or failed and the directory is offline.</exception>
    public bool TryApply(SegmentPatch patch, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(patch);
        if (patch.CutsCount != _set.CutsCount || !_set.Compaction.TryBegin())
        {
            return false;
        }

        try
        {
            var patched = new PatchedSegment(_set, _producers, patch);
            patched.ThrowIfNoRoom();
            if (Segments[^1].BaseOffset == patch.SegmentOffset)
            {
                _rolls.Roll();
            }

            if (patch.IsFull)
            {
                SplitHoleAt(patch.Pieces[^1].EndOffset);
            }

            var segments = Segments;
            var index = segments.FloorIndex(patch.SegmentOffset);
            var segment = segments[index];
            if (segment.BaseOffset != patch.SegmentOffset || index == segments.Length - 1 || !segment.Log.TryAcquire())
            {
                return false;
            }

            using var held = segment.Log;
            var wasMarked = Store.TruncationMarker(segment.BaseOffset).Exists;
            var isApplied = patched.TryReplace(_set.ViewOf(segments, index), cancellation);

            // The new segment may have aborts that were lost.
            _set.RunBesideAppends(_producers.LoadAborts);
            // Reads the new segment back.
            SurveyNoted(cancellation);
            if (wasMarked && Damage.Ranges.Any(range => range.SegmentOffset == segment.BaseOffset))
            {
                // Its transaction index still lacks what was lost.
                Store.TruncationMarker(segment.BaseOffset).Mark();
            }

            return isApplied;
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace && _set.IsUsable)
        {
            _set.Home.Fail(failure);
            throw;
        }
        finally
        {
            _set.Compaction.End();
        }
    }

    /// <summary>Writes the segment of an offset anew if its file was deleted while it is open. Readers notice nothing
    /// of that until the file is closed, and then its records are lost.</summary>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk lacks the room, or failed and the directory is offline.</exception>
    public void RestoreIfDeleted(long offset, CancellationToken cancellation = default)
    {
        var segment = Segments.Floor(offset);
        if (!segment.Log.TryAcquire())
        {
            return;
        }

        using var held = segment.Log;
        var path = Store.PathOf(segment.BaseOffset, SegmentNames.Log);
        if (held.IsOpen && !Store.Files.FileExists(path) && Store.Files.DirectoryExists(Store.Directory)
            && TryApply(BeginPatch(segment.BaseOffset), cancellation))
        {
            Store.Logger.LogWarning(
                ClusterEvents.Of("records-repaired"),
                "Another program has deleted {Log}, and the broker restores it. To free space, lower the retention "
                + "instead of deleting segment files",
                path);
        }
    }

    /// <summary>Where the last damaged segment before a limit ends, but no later than the limit; 0 when there is none.
    /// After a contradiction no segment counts as intact.</summary>
    public long DamagedEndBefore(long limit)
    {
        var (segments, end) = (Segments, Damage.DoubtedOffset < limit ? limit : 0);
        foreach (var (offset, _) in Damage.Segments)
        {
            if (offset >= segments[0].BaseOffset && offset < limit)
            {
                var next = segments.FloorIndex(offset) + 1;
                end = Math.Max(end, next < segments.Length ? segments[next].BaseOffset : limit);
            }
        }

        return Math.Min(end, limit);
    }

    /// <summary>Takes the log as it is, whatever the start has found wrong with it.</summary>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public void AcceptDoubted() => _set.RunLocked(() =>
    {
        Store.List.Delete();
        _set.RaiseNotedStart(_set.LogStartOffset);
        Damage.EndDoubt();
    });

    /// <summary>Copies all from an offset on into a folder beside the log, before a cut takes it.</summary>
    /// <param name="offset">Where the cut will be.</param>
    /// <returns>The folder.</returns>
    /// <exception cref="LogUnavailableException">KAFKA_STORAGE_ERROR.</exception>
    /// <exception cref="DiskException">The disk is full, or the directory failed and is offline.</exception>
    public string KeepAside(long offset)
    {
        var path = "";
        _set.RunLocked(() =>
        {
            var stray = new StrayFolder(Store.Files, Store.Directory, _set.Partition, _set.TopicId);
            foreach (var segment in Segments[Segments.FloorIndex(offset)..])
            {
                using var held = segment.Log.Acquire();
                _set.MakeReady(segment);
                var position = offset > segment.BaseOffset ? segment.Index.PositionAtOrBefore(offset) : 0;
                stray.Copy(Store.PathOf(segment.BaseOffset, SegmentNames.Log), position);
            }

            path = stray.FolderPath;
        });
        return path;
    }

    /// <summary>Begins an empty patch for the segment with a base offset.</summary>
    public SegmentPatch BeginPatch(long segmentOffset) => new(_set, _producers, segmentOffset);

    private void SurveyNoted(CancellationToken cancellation)
    {
        foreach (var (offset, known) in Damage.Segments)
        {
            var segments = Segments;
            var index = segments.FloorIndex(offset);
            var segment = segments[index];
            if (offset < segment.BaseOffset)
            {
                _producers.CatchUpProducers();
                Damage.Settle(offset, null);
            }
            else if (known?.Segment != segment && _set.IsUsable && segment.Log.TryAcquire())
            {
                using var held = segment.Log;
                var cuts = (_set.CutsCount, held.TruncationsCount);
                TryMakeReady(segment);
                var view = _set.ViewOf(segments, index);
                var survey = SegmentSurvey.Run(view, _set.MayHaveGaps, rewrite: null, cancellation);
                if (_set.IsUsable && !_set.IsBeingCut && cuts == (_set.CutsCount, held.TruncationsCount)
                    && Segments.Contains(segment))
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
        _producers.CatchUpProducers();
        Damage.Settle(offset, survey with { Undecided = [.. survey.Ranges.Select(_producers.UndecidedAt)] });
        if (survey.Holes.Length == 0)
        {
            // The journal, the memory or an operator has put the records back.
            Store.Files.DeleteFile(segment.Log.PathOf(SegmentNames.Truncated));
        }
    }

    // A bare gap would pass for the work of compaction once any records are skipped.
    private void KeepPlaceOf(DamagedRange gap, CancellationToken cancellation)
    {
        try
        {
            if (gap.FirstOffset == gap.SegmentOffset)
            {
                TryApply(BeginPatch(gap.SegmentOffset), cancellation);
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
    private void SplitHoleAt(long offset) => _set.RunLocked(() =>
    {
        var index = Segments.FloorIndex(offset);
        var segment = Segments[index];
        if (index == Segments.Length - 1 || offset <= segment.BaseOffset || segment.Holes is not [.., var last]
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
        _set.Replace(index..(index + 1), segment.EndingAt(offset), hole);
    });

    // Placeholders from an offset to the end of a sealed segment.
    private LogSegment CreateHole(long offset, int index)
    {
        var end = Placeholder.WriteSegment(Store, offset, Segments[index + 1].BaseOffset, _set.Epochs);
        var hole = Store.Find(offset);
        hole.Appender.Publish(end, Store.SizeOf(offset));
        hole.IsSealedAndSynced = Segments[index].IsSealedAndSynced;
        return hole;
    }

    private void TryMakeReady(LogSegment segment)
    {
        try
        {
            _set.MakeReady(segment);
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            // The survey meets it too.
        }
    }
}
