using FastLog.Records;

namespace FastLog.Storage;

/// <content>Changing the directory while appends and reads go on: see <see cref="FutureLog"/>.</content>
public sealed partial class PartitionLog
{
    private FutureLog? _future;

    /// <summary>The copy that is to take this log's place; null while it does not move.</summary>
    internal FutureLog? Future
    {
        get => Volatile.Read(ref _future);
        set => Volatile.Write(ref _future, value);
    }

    /// <summary>
    /// The log goes on in the files of its copy. Producers, transactions, epochs and waiters stay as they are, for they
    /// are this object's. All that it holds is durable when this returns.
    /// </summary>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The log is where it was; or a start will tell where, and it is
    /// closed.</exception>
    internal void MoveInto(FutureLog future)
    {
        lock (_shapeLock)
        {
            lock (_lock)
            {
                if (!IsUsable)
                {
                    throw new LogUnavailableException(Partition);
                }

                var (oldHome, oldSegments) = (_home, _segments);
                try
                {
                    // Counted like a cut: who began a flush of the files here must not count it for those there.
                    _cutsCount++;
                    _home.ForgetJournaled(this);
                    JournaledSequence = 0;
                    (_home, _store, var segments) = future.Complete(WriteAids);
                    Volatile.Write(ref _segments, segments);
                    _store.OnTruncated = ReportTruncated;
                    _unflushedRecords = 0;
                    _directoryIsDirty = false;
                    _epochs.MarkDirty();
                    CommitAll();
                }
                catch (DiskException) when (future.IsInDoubt)
                {
                    // Appending here might be in vain: the next start may find the log there.
                    _isClosed = true;
                    ReleaseFiles();
                    throw;
                }
                catch
                {
                    // What was being flushed is to be flushed once more.
                    oldHome.MarkDirty(this);
                    throw;
                }

                foreach (var segment in oldSegments)
                {
                    segment.Log.Retire();
                }
            }
        }
    }

    /// <summary>Those who wait for what was appended before the move hear that it is durable.</summary>
    internal void AnnounceMove() => Listener?.OnDurableEndAdvanced(this, DurableEndOffset);

    /// <summary>Lets a copy end where its log does: compaction may have taken what was last.</summary>
    internal void EndAt(long offset) => RunLocked(() =>
    {
        if (offset == LogEndOffset)
        {
            return;
        }

        if (_segments[^1].SizeInBytes > 0)
        {
            RollAt(offset, Config);
            _offsets.Append(offset, isDurable: true);
        }
        else
        {
            Invariant.Check(_segments.Length == 1, "only a log without records has an empty segment in a copy");
            RestartAt(offset);
        }
    });

    /// <summary>Syncs a copy with its indexes.</summary>
    internal void StoreAll() => RunLocked(() =>
    {
        var active = _segments[^1];
        using var held = active.Log.Acquire();
        active.Index.Store(releaseBuffer: true);
        active.TimeIndex.Store(releaseBuffer: true);
        active.Transactions.Store();
        SyncSegments(_segments, recoveryPoint: -1, target: long.MaxValue);
        active.Appender.SyncIndexes();
        _store.SyncDirectory();
    });

    /// <summary>The copy ends, and its files live on in the log that it was made for.</summary>
    internal LogSegment[] HandOver()
    {
        lock (_shapeLock)
        {
            lock (_lock)
            {
                _isClosed = true;
                return _segments;
            }
        }
    }

    // The copy knows producers and epochs from its batches only, and some may have none left.
    private void WriteAids(SegmentStore store)
    {
        new LeaderEpochFile(store.Files, store.Directory).Write(_epochs.ToArray());
        WriteProducerSnapshot(store, LogEndOffset);
        store.SyncDirectory();
    }
}
