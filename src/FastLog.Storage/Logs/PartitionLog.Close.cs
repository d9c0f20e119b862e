namespace FastLog.Storage;

/// <content>Closing the log.</content>
public sealed partial class PartitionLog
{
    /// <summary>
    /// Stops appends and reads, makes everything survive and lets go of the files; reads in flight keep theirs open.
    /// </summary>
    /// <param name="isOneOfMany">The caller syncs the file system afterwards: only records and aborts are synced here.</param>
    /// <exception cref="DiskException">Something could not be written or synced: the stop was not clean.</exception>
    internal void CloseCleanly(bool isOneOfMany)
    {
        using (Set.KeepSegments())
        {
            try
            {
                Set.ListSegments();
            }
            finally
            {
                CloseLocked(isOneOfMany);
            }
        }
    }

    /// <summary>The same as <see cref="CloseCleanly"/> while the directory's flusher goes on with other logs.</summary>
    internal void CloseWhileOthersRun(bool isOneOfMany) => Commits.Suspend(() =>
    {
        // From here on nothing of it goes to the commit journal, which may drop its entries as soon as it is closed.
        using (Set.InMemory())
            Set.CountCut();
        if (LogEndOffset > Set.RecoveryPoint)
            Commits.SyncFiles();
        CloseCleanly(isOneOfMany);
    });

    private void CloseLocked(bool isOneOfMany)
    {
        using (Set.PauseAppends())
        {
            if (Set.IsClosed)
                return;
            Set.IsClosed = true;
            try
            {
                if (IsStored)
                    return;
                LogSegment active = Set.Segments[^1];
                using SegmentFile held = active.Log.Acquire();
                Set.Store.Space.UseReserve(() => active.Appender.StoreIndexes());
                active.Appender.Settle(isPreallocated: false);
                if (Config.Preallocate)
                    active.Appender.Trim();
                LogCommits.SyncSegments(Set.Segments, Set.RecoveryPoint, LogEndOffset);
                if (isOneOfMany)
                    active.Transactions.Flush();
                else
                    active.Appender.SyncIndexes();
                Producers.WriteProducerSnapshot(Set.Store, LogEndOffset, Set.Store.Space.UseReserve);
                Snapshots.MarkEnd(isOneOfMany);
                Aids.WriteEpochs();
                if (!isOneOfMany || Set.HasUnsyncedNames)
                    Set.Store.SyncDirectory();
                Commits.CommitAll();
            }
            finally
            {
                Set.ReleaseFiles();
            }
        }
    }

    /// <summary>Lets go of the files without another word to the disk: the log is deleted, or its directory failed.</summary>
    internal void Abandon()
    {
        using (Set.KeepSegments())
        {
            using (Set.PauseAppends())
            {
                if (Set.IsClosed)
                    return;
                using (Set.InMemory())
                {
                    Set.IsClosed = true;
                    // Count a cut: the flusher then writes nothing more of this log to the commit journal.
                    Set.CountCut();
                }
                Set.ReleaseFiles();
            }
        }
    }

    // The log is as the last clean stop left it, so closing it writes nothing and opens no file.
    private bool IsStored =>
        _wasStored
        && _appendedBatches == 0
        && Set.CutsCount == 0
        && !Set.Epochs.NeedsWriting(LogEndOffset)
        && !Set.HasUnsyncedNames;
}
