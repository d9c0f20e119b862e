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
        lock (_shapeLock)
        {
            try
            {
                ListSegments();
            }
            finally
            {
                CloseLocked(isOneOfMany);
            }
        }
    }

    private void CloseLocked(bool isOneOfMany)
    {
        lock (_lock)
        {
            if (_isClosed)
                return;
            _isClosed = true;
            try
            {
                if (IsStored)
                    return;
                LogSegment active = _segments[^1];
                using SegmentFile held = active.Log.Acquire();
                _store.Space.UseReserve(() => active.Appender.StoreIndexes());
                active.Appender.Settle();
                if (Config.Preallocate)
                    active.Appender.Trim();
                SyncSegments(_segments, RecoveryPoint, LogEndOffset);
                if (isOneOfMany)
                    active.Transactions.Flush();
                else
                    active.Appender.SyncIndexes();
                WriteProducerSnapshot(_store, LogEndOffset, _store.Space.UseReserve);
                WriteEpochs();
                if (!isOneOfMany || _directoryIsDirty)
                    _store.SyncDirectory();
                CommitAll();
            }
            finally
            {
                ReleaseFiles();
            }
        }
    }

    /// <summary>Lets go of the files without another word to the disk: the log is deleted, or its directory failed.</summary>
    internal void Abandon()
    {
        lock (_shapeLock)
        {
            lock (_lock)
            {
                if (_isClosed)
                    return;
                _isClosed = true;
                // Count a cut: the flusher then writes nothing more of this log to the commit journal.
                _cutsCount++;
                ReleaseFiles();
            }
        }
    }

    // The log is as the last clean stop left it, so closing it writes nothing and opens no file.
    private bool IsStored =>
        _wasStored
        && _appendedBatches == 0
        && _cutsCount == 0
        && !_epochs.NeedsWriting(LogEndOffset)
        && !_directoryIsDirty;

    private void ReleaseFiles()
    {
        foreach (LogSegment segment in _segments)
            segment.Log.Retire();
    }
}
