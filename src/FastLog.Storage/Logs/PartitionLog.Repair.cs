using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>
/// Replacing damaged ranges while the log is read and written. A segment is written anew and swapped
/// in as compaction does it (<see cref="SegmentSwap"/>), so a crash leaves the old one or the new one.
/// </content>
public sealed partial class PartitionLog
{
    private const int RewriteBufferBytes = 1024 * 1024;

    // For the new segment's indexes, and for what producers write meanwhile.
    private const long SpareBytesMax = 64 * 1024 * 1024;

    /// <summary>Whether offsets may be without records although nothing is damaged.</summary>
    public bool MayHaveGaps => Config.IsCompacted || Compaction.HasRun;

    /// <summary>The offsets that <see cref="LogDamage.DoubtedOffset"/> is about; null when none is in doubt.</summary>
    public DamagedRange? DoubtedRange
    {
        get
        {
            var segments = Segments;
            return Damage.DoubtedOffset is not { } offset ? null
                : offset < LogStartOffset && Damage.HasLostStart ? new DamagedRange(offset, offset, LogStartOffset)
                : new DamagedRange(offset, offset, segments[FloorIndex(segments, offset)].NextOffset);
        }
    }

    /// <summary>The aborted transactions that reach into a range of offsets.</summary>
    /// <exception cref="DiskException">Their index cannot be read.</exception>
    public List<AbortedTransaction> AbortedBetween(long firstOffset, long endOffset)
    {
        List<AbortedTransactionEntry> entries = [];
        FindAborted(firstOffset, endOffset, entries);
        return entries.ConvertAll(entry => new AbortedTransaction(entry.ProducerId, entry.FirstOffset));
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
        if (patch.CutsCount != CutsCount || !Compaction.TryBegin())
        {
            return false;
        }

        try
        {
            if (!HasRoomFor(patch))
            {
                throw new DiskException("repair", _store.Directory, DiskException.OutOfSpace);
            }

            if (ActiveSegmentBaseOffset == patch.SegmentOffset)
            {
                Roll();
            }

            if (patch.IsFull)
            {
                SplitHoleAt(patch.Pieces[^1].EndOffset);
            }

            var segments = Segments;
            var index = FloorIndex(segments, patch.SegmentOffset);
            var segment = segments[index];
            if (segment.BaseOffset != patch.SegmentOffset || index == segments.Length - 1 || !segment.Log.TryAcquire())
            {
                return false;
            }

            using var held = segment.Log;
            var wasMarked = _store.TruncationMarker(segment.BaseOffset).Exists;
            var isApplied = TryRewrite(ViewOf(segments, index), patch, cancellation);

            // Reads the new segment back.
            SurveyNoted(cancellation);
            if (wasMarked && Damage.Ranges.Any(range => range.SegmentOffset == segment.BaseOffset))
            {
                // Its transaction index still lacks what was lost.
                _store.TruncationMarker(segment.BaseOffset).Mark();
            }

            return isApplied;
        }
        catch (DiskException failure) when (!failure.IsOutOfSpace && IsUsable)
        {
            _home.Fail(failure);
            throw;
        }
        finally
        {
            Compaction.End();
        }
    }

    /// <summary>Writes the segment of an offset anew if its file was deleted while it is open. Readers notice nothing
    /// of that until the file is closed, and then its records are lost.</summary>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk lacks the room, or failed and the directory is offline.</exception>
    public void RestoreIfDeleted(long offset, CancellationToken cancellation = default)
    {
        var segments = Segments;
        var segment = segments[FloorIndex(segments, offset)];
        if (!segment.Log.TryAcquire())
        {
            return;
        }

        using var held = segment.Log;
        var path = _store.PathOf(segment.BaseOffset, SegmentNames.Log);
        if (held.IsOpen && !_store.Files.FileExists(path) && _store.Files.DirectoryExists(_store.Directory)
            && TryApply(new SegmentPatch(this, segment.BaseOffset), cancellation))
        {
            _store.Logger.LogWarning(
                ClusterEvents.Of("records-repaired"),
                "{Log} was deleted while it was open, and is written anew. Delete records by retention instead",
                path);
        }
    }

    /// <summary>Takes the log as it is, whatever the start has found wrong with it.</summary>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The disk is full, or failed and the directory is offline.</exception>
    public void AcceptDoubted() => RunLocked(() =>
    {
        _store.List.Delete();
        PersistLogStart(LogStartOffset);
        Damage.EndDoubt();
    });

    internal LeaderEpochCache Epochs => _epochs;

    // A rewrite that fills the disk would have producers refused at each try.
    private bool HasRoomFor(SegmentPatch patch)
    {
        var segments = Segments;
        var segment = segments[FloorIndex(segments, patch.SegmentOffset)];
        var isKept = Array.Exists(segment.Holes, hole => hole.HasRemains && !patch.Restores(hole.Range));
        try
        {
            var spareBytes = Math.Min(SpareBytesMax, Config.SegmentBytes);
            var neededBytes = ((isKept ? 2L : 1L) * segment.SizeInBytes) + patch.SizeInBytes + spareBytes;
            return _store.Files.SpaceOf(_store.Directory).UsableBytes >= neededBytes;
        }
        catch (DiskException)
        {
            // A disk that does not tell its space may still take the segment.
            return true;
        }
    }

    private bool TryRewrite(in SegmentView view, SegmentPatch patch, CancellationToken cancellation)
    {
        var damaged = view.Segment;
        List<AbortedTransactionEntry> aborted = [];
        damaged.Transactions.Collect(0, long.MaxValue, aborted);
        if (CreateCleaned(damaged.BaseOffset) is not { } mended)
        {
            return false;
        }

        // Once a swap has begun only a start may say what becomes of its files.
        var isOurs = true;
        try
        {
            using var writer = new CleanedSegmentWriter(
                mended, Config.IndexIntervalBytes, RewriteBufferBytes, _ => { });
            var rewrite = new SegmentRewrite(writer, patch, _epochs);
            SegmentSurvey.Run(view, MayHaveGaps, rewrite, cancellation);
            writer.Finish(view.NextOffset, aborted);
            if (patch.AbortOffsets.Except(aborted.Select(entry => entry.LastOffset)).Any())
            {
                IndexAborts(mended);
            }

            // Its placeholders must not leave unchecked.
            mended.Verified.Forget(mended.SizeInBytes);
            if (rewrite.HasDroppedRemains)
            {
                KeepDamagedFile(damaged);
            }

            if (!TryPrepareFor(patch))
            {
                return false;
            }

            isOurs = false;
            isOurs = !TryReplace([damaged], mended, isCompacted: false);
            Compaction.IsUncleanable &= isOurs;
            return !isOurs;
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // Said of a swap only before it began.
            isOurs = true;
            throw;
        }
        finally
        {
            if (isOurs)
            {
                LogCleaning.Discard(this, mended);
            }
        }
    }

    private bool TryPrepareFor(SegmentPatch patch)
    {
        if (patch.HasEmptyBatches)
        {
            NoteLeaderCompacted();
        }

        // The other replica may have compacted less. Its older values must go again before their tombstones do.
        // No key has a value before offset 0, and a start takes 0 for a log that was never compacted.
        var firstOffset = patch.IsEmpty ? long.MaxValue : Math.Max(1, patch.Pieces[0].FirstOffset);
        return NotedCleanedOffset > firstOffset
            ? TryPersistCleanedOffset(firstOffset, patch.CutsCount)
            : patch.CutsCount == CutsCount;
    }

    // A person may still make something of records that the broker has to give up, or could not replace.
    private void KeepDamagedFile(LogSegment damaged)
    {
        try
        {
            var path = _store.PathOf(damaged.BaseOffset, SegmentNames.Log);
            if (_store.Files.FileExists(path))
            {
                var stray = new StrayFolder(_store.Files, _store.Directory, Partition);
                stray.Copy(path, 0);
                _store.Logger.LogWarning(
                    "{Partition}: the damaged segment is kept in {Stray}", Partition, stray.FolderPath);
            }
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            _store.Logger.LogWarning(
                "{Partition}: only a part of the damaged segment is kept: {Problem}", Partition, failure.Message);
        }
    }

    private void TryMakeReady(LogSegment segment)
    {
        try
        {
            MakeReady(segment);
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            // The survey meets it too.
        }
    }
}
