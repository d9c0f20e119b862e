using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <summary>
/// Writes a segment again with a patch in it, and swaps it in as compaction does (<see cref="SegmentSwap"/>). So a
/// crash leaves the old one or the new one.
/// </summary>
internal sealed class PatchedSegment(PartitionLog log, SegmentPatch patch)
{
    private const int RewriteBufferBytes = 1024 * 1024;

    // For the new segment's indexes, and for what producers write meanwhile.
    private const long SpareBytesMax = 64 * 1024 * 1024;

    /// <summary>A rewrite that fills the disk would have producers refused at each try.</summary>
    public void ThrowIfNoRoom()
    {
        var segment = log.CurrentSegments.Floor(patch.SegmentOffset);
        var isKept = Array.Exists(segment.Holes, hole => hole.HasRemains && !patch.Restores(hole.Range));
        var spareBytes = Math.Min(SpareBytesMax, log.Config.SegmentBytes);
        if (log.Store.Space.Lacks(((isKept ? 2L : 1L) * segment.SizeInBytes) + patch.SizeInBytes + spareBytes))
        {
            throw new DiskException("repair", log.DirectoryPath, DiskException.OutOfSpace);
        }
    }

    /// <summary>False when the log has changed meanwhile; it is as it was then.</summary>
    public bool TryReplace(in SegmentView view, CancellationToken cancellation)
    {
        var damaged = view.Segment;
        List<AbortedTransactionEntry> aborted = [];
        damaged.Transactions.Collect(0, long.MaxValue, aborted);
        if (log.CreateCleaned(damaged.BaseOffset) is not { } mended)
        {
            return false;
        }

        // Once a swap has begun only a start may say what becomes of its files.
        var isOurs = true;
        try
        {
            using var writer = new CleanedSegmentWriter(
                mended, log.Config.IndexIntervalBytes, RewriteBufferBytes, _ => { });
            var rewrite = new SegmentRewrite(writer, patch, log.Epochs);
            SegmentSurvey.Run(view, log.MayHaveGaps, rewrite, cancellation);
            writer.Finish(view.NextOffset, aborted);
            if (patch.AbortOffsets.Except(aborted.Select(entry => entry.LastOffset)).Any())
            {
                log.IndexAborts(mended);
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
            isOurs = !log.TryReplace([damaged], mended, isCompacted: false);
            log.Compaction.IsUncleanable &= isOurs;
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
                LogCleaning.Discard(log, mended);
            }
        }
    }

    private bool TryNoteCompaction()
    {
        if (patch.HasEmptyBatches)
        {
            log.NoteLeaderCompacted();
        }

        // The other replica may have compacted less. Its older values must go again before their tombstones do.
        // No key has a value before offset 0, and a start takes 0 for a log that was never compacted.
        var firstOffset = patch.IsEmpty ? long.MaxValue : Math.Max(1, patch.Pieces[0].FirstOffset);
        return log.NotedCleanedOffset > firstOffset
            ? log.TryPersistCleanedOffset(firstOffset, patch.CutsCount)
            : patch.CutsCount == log.CutsCount;
    }

    // A person may still make something of records that the broker has to give up, or could not replace.
    private void KeepDamagedFile(LogSegment damaged)
    {
        try
        {
            var path = log.Store.PathOf(damaged.BaseOffset, SegmentNames.Log);
            if (log.Store.Files.FileExists(path))
            {
                var stray = new StrayFolder(log.Store.Files, log.Store.Directory, log.Partition);
                stray.Copy(path, 0);
                log.Store.Logger.LogWarning(
                    "{Partition}: the damaged segment is kept in {Stray}", log.Partition, stray.FolderPath);
            }
        }
        catch (DiskException failure) when (failure.IsUnreadable)
        {
            log.Store.Logger.LogWarning(
                "{Partition}: only a part of the damaged segment is kept: {Problem}", log.Partition, failure.Message);
        }
    }
}
