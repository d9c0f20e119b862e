using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Writes a segment again with a patch in it, and swaps it in as compaction does (<see cref="SegmentSwap"/>). So a
/// crash leaves the old one or the new one.
/// </summary>
internal sealed class PatchedSegment(SegmentSet set, LogProducers producers, SegmentPatch patch)
{
    private const int RewriteBufferBytes = 1024 * 1024;

    // For the new segment's indexes, and for what producers write meanwhile.
    private const long SpareBytesMax = 64 * 1024 * 1024;

    private readonly SegmentReplacement _replacement = new(set);

    /// <summary>A rewrite that fills the disk would have producers refused at each try.</summary>
    public void ThrowIfNoRoom()
    {
        var segment = set.Segments.Floor(patch.SegmentOffset);
        var isKept = Array.Exists(segment.Holes, hole => hole.HasRemains && !patch.Restores(hole.Range));
        var spareBytes = Math.Min(SpareBytesMax, set.Config.SegmentBytes);
        if (set.Store.Space.Lacks(((isKept ? 2L : 1L) * segment.SizeInBytes) + patch.SizeInBytes + spareBytes))
        {
            throw new DiskException("repair", set.DirectoryPath, DiskException.OutOfSpace);
        }
    }

    /// <summary>False when the log has changed meanwhile; it is as it was then.</summary>
    public bool TryReplace(in SegmentView view, CancellationToken cancellation)
    {
        var damaged = view.Segment;
        List<AbortedTransactionEntry> aborted = [];
        damaged.Transactions.Collect(0, long.MaxValue, aborted);
        if (_replacement.CreateCleaned(damaged.BaseOffset) is not { } mended)
        {
            return false;
        }

        // Once a swap has begun only a start may say what becomes of its files.
        var isOurs = true;
        try
        {
            using var writer = new CleanedSegmentWriter(
                mended, set.Config.IndexIntervalBytes, RewriteBufferBytes, _ => { });
            var rewrite = new SegmentRewrite(writer, patch.Pieces, patch.Restores, set.Epochs);
            SegmentSurvey.Run(view, set.MayHaveGaps, rewrite, cancellation);
            writer.Finish(view.NextOffset, aborted);
            if (patch.AbortOffsets.Except(aborted.Select(entry => entry.LastOffset)).Any())
            {
                producers.IndexAborts(mended);
            }

            // Its placeholders must not leave unchecked.
            mended.Verified.Forget(mended.SizeInBytes);
            if (rewrite.HasDroppedRemains)
            {
                KeepDamagedFile(damaged);
            }

            if (!TryNoteCompaction())
            {
                return false;
            }

            isOurs = false;
            isOurs = !_replacement.TryReplace([damaged], mended, isCompacted: false);
            set.Compaction.IsUncleanable &= isOurs;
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
                _replacement.Discard(mended);
            }
        }
    }

    private bool TryNoteCompaction()
    {
        if (patch.HasEmptyBatches)
        {
            _replacement.NoteLeaderCompacted();
        }

        // The other replica may have compacted less. Its older values must go again before their tombstones do.
        // No key has a value before offset 0, and a start takes 0 for a log that was never compacted.
        var firstOffset = patch.IsEmpty ? long.MaxValue : Math.Max(1, patch.Pieces[0].FirstOffset);
        return set.NotedCleanedOffset > firstOffset
            ? _replacement.TryPersistCleanedOffset(firstOffset, patch.CutsCount)
            : patch.CutsCount == set.CutsCount;
    }

    // A person may still make something of records that the broker has to give up, or could not replace.
    private void KeepDamagedFile(LogSegment damaged)
    {
        try
        {
            var path = set.Store.PathOf(damaged.BaseOffset, SegmentNames.Log);
            if (set.Store.Files.FileExists(path))
            {
                var stray = new StrayFolder(set.Store.Files, set.Store.Directory, set.Partition, set.TopicId);
                stray.Copy(path, 0);
                set.Store.Logger.LogWarning(
                    "{Partition}: the damaged segment is kept in {Stray}", set.Partition, stray.FolderPath);
            }
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            set.Store.Logger.LogWarning(
                "{Partition}: only a part of the damaged segment could be copied to the "
                + "quarantine (-stray) folder: {Problem}",
                set.Partition,
                failure.Message);
        }
    }
}
