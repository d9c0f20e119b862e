using FastLog.Platform;
using FastLog.Platform.Sharing;
using FastLog.Storage.Directories;
using FastLog.Storage.Flushing;
using Microsoft.Extensions.Logging;

namespace FastLog.Storage;

/// <content>What the directory does for its logs: syncing, checkpoints, failure, and the end.</content>
public sealed partial class LogDirectory
{
    // Lookback grows with less than a core, and not at a peak of the load that the cores set, which would notice that.
    private const int GrowthMsMax = 750;
    private const double GrowthCoresShareMax = 0.6;

    private const int SyncAllLogsMin = 16;

    private readonly CoreGauge _lookbackCores = new();
    private readonly WriteBehindPass _writeBehind = new();

    /// <summary>
    /// Writes recovery-point-offset-checkpoint (and the epoch tables it relies on) and the producer snapshots that are
    /// due: the less lies beyond them, the less a restart after a crash reads. For the broker's scheduler
    /// (log.flush.offset.checkpoint.interval.ms).
    /// </summary>
    public void CheckpointRecoveryPoints()
    {
        Guarded(() => TakeSnapshots(FindDueSnapshots()));
        Guarded(WriteRecoveryPoints);
    }

    /// <summary>
    /// Writes replication-offset-checkpoint (replica.high.watermark.checkpoint.interval.ms), and what else of these logs a
    /// start needs to notice that one has less than it had.
    /// </summary>
    /// <param name="highWatermarks">High watermarks of logs in this directory; entries not given are kept.</param>
    public void CheckpointHighWatermarks(IEnumerable<KeyValuePair<TopicPartition, long>> highWatermarks) =>
        Guarded(() => WriteHighWatermarks([.. highWatermarks]));

    /// <summary>The high watermark that was last checkpointed for a partition, 0 for none.</summary>
    public long CheckpointedHighWatermark(TopicPartition partition) => Checkpoints.HighWatermarks[partition];

    /// <summary>Starts a flush of the logs whose flush.ms has passed. For the broker's scheduler.</summary>
    public void FlushOverdue()
    {
        var nowMs = _resources.NowMs;
        foreach (KeyValuePair<TopicPartition, PartitionLog> entry in _logs)
        {
            if (entry.Value.Commits.IsFlushOverdue(nowMs))
                _flusher.Enqueue(entry.Value.Commits);
        }
    }

    /// <summary>Writes out the appends that have been in memory since the last pass.</summary>
    /// <param name="period">How long a pass over all logs may take. Without it, one call makes a whole pass.</param>
    /// <returns>When to call again.</returns>
    public TimeSpan WriteBehind(TimeSpan period = default)
    {
        var pause = period;
        Guarded(() =>
        {
            var begins = _writeBehind.IsFinished;
            if (begins)
            {
                // A log may move to another disk before its turn comes.
                _writeBehind.Begin(
                    _resources.Time,
                    from entry in _logs
                    where entry.Value.Gathering.IsGathering
                    select (Func<bool>)(() => _logs.Contains(entry) && entry.Value.Gathering.WriteBehind()));
            }

            pause = _writeBehind.GoOn(period);
            if (_writeBehind.IsFinished)
            {
                RestIdleLogs(timeMax: period / 10);
                pause = _writeBehind.GoOn(period);
            }

            if (begins)
            {
                _resources.TailCache?.Tick();
                _journal?.Summarize();
            }
        });
        return pause;
    }

    // Thousands of logs may fall idle together, and each may need a sync. Commits and the next pass go first.
    private void RestIdleLogs(TimeSpan timeMax)
    {
        var beganAt = _resources.Time.GetTimestamp();
        foreach (var (_, log) in _logs)
        {
            if (log.Gathering.RestIfIdle() && timeMax > default(TimeSpan)
                && _resources.Time.GetElapsedTime(beganAt) >= timeMax)
            {
                return;
            }
        }
    }

    /// <summary>Overwrites old records in the journal, which may be erased from their logs. For the broker's
    /// scheduler, once a second.</summary>
    public void ClearJournal() => Guarded(() =>
    {
        try
        {
            if (_journal?.ClearOld() is > 0 and var writtenBytes && !_journal.IsApart)
            {
                Disk.Device.CountBackground(writtenBytes);
            }
        }
        catch (Exception failure) when (failure is not DiskException)
        {
            // A half may have been left without a catch-up that frees it.
            FailAnywhere(failure);
            throw;
        }
    });

    /// <summary>Says how much memory for recent records need not be offered to the kernel. For the broker's
    /// scheduler, once a second. It never waits for the disk.</summary>
    public void HoldLookback(Func<long> readSpareBytes) => _resources.TailCache?.HoldLookback(readSpareBytes);

    /// <summary>Lets the memory for recent records grow, with CPU time that nothing else needs. For the broker's
    /// scheduler, once a second.</summary>
    public void GrowLookback()
    {
        if (_resources.TailCache is not { WantsMoreLookback: true } cache
            || (_lookbackCores.WereFull(GrowthCoresShareMax) && !Disk.Device.AreRequestsScarce))
        {
            return;
        }

        var time = NodeEnvironment.Current.Time;
        var (since, hasGrown) = (time.GetTimestamp(), true);
        while (hasGrown && time.GetElapsedTime(since).TotalMilliseconds < GrowthMsMax)
        {
            hasGrown = cache.TryGrowLookback();
        }
    }

    /// <summary>
    /// No commit begins before <see cref="ReleaseCommits"/>, and then one for all. All writers wait meanwhile;
    /// <see cref="OneCommit"/> holds only one's own.
    /// </summary>
    internal void HoldCommits() => _flusher.Hold();

    /// <summary>Ends one <see cref="HoldCommits"/>.</summary>
    internal void ReleaseCommits() => _flusher.Release();

    /// <summary>Commits all that is written in all logs and returns when it is done, or the directory is offline.</summary>
    public void FlushAll()
    {
        foreach (KeyValuePair<TopicPartition, PartitionLog> entry in _logs)
            _flusher.Enqueue(entry.Value.Commits);
        _flusher.WaitUntilIdle();
    }

    /// <summary>
    /// Closes all logs. If everything was synced and nothing failed, the clean-shutdown marker is left and the next start
    /// reads no records.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
            return;
        // Joining the flusher and syncing block; not on the caller's thread.
        await NodeEnvironment.Current.Run(Close).ConfigureAwait(false);
    }

    void ILogHome.MarkDirty(LogCommits log) => _flusher.Enqueue(log);

    void ILogHome.Fail(Exception failure)
    {
        if (failure is DiskException { IsRefused: true } refusal)
            _resources.ReportFailedFile(refusal);
        else
            Fail(failure);
    }

    void ILogHome.Halt(Exception failure) => FailAnywhere(failure);

    void ILogHome.SyncNames() => SyncRootIfDirty();

    void ILogHome.ForgetJournaled(LogCommits log)
    {
        // The journal never has the metadata log, and the quorum must not wait for the journal's device.
        if (!log.Set.Partition.IsMetadata)
            _journal?.Forget(log);
    }

    internal void Fail(Exception failure)
    {
        if (TryTakeOffline(failure))
            TellFailed(failure);
    }

    // Offline at once; whoever hears of it does so on another thread, as the caller may hold a log's lock.
    private void FailAnywhere(Exception failure)
    {
        try
        {
            if (TryTakeOffline(failure))
                NodeEnvironment.Current.Queue(TellFailed, failure);
        }
        catch (OutOfMemoryException full)
        {
            // Its partitions would keep their leader, and take no write any more.
            Environment.FailFast("A log directory has failed, and the heap has no room to report that.", full);
        }
    }

    private bool TryTakeOffline(Exception failure) => Interlocked.CompareExchange(ref _failure, failure, null) is null;

    private void TellFailed(Exception failure)
    {
        _logger.LogError(
            ClusterEvents.Of("directory-failed"),
            failure,
            "Log directory {Path} failed and is offline until the broker restarts",
            DirectoryPath);
        foreach (KeyValuePair<TopicPartition, PartitionLog> entry in _logs)
            entry.Value.NotifyFailed(failure);
        OnOffline?.Invoke(failure);
    }

    // For a failure that is thrown on. A refused file is the business of whoever asked for it.
    private void Report(DiskException failure)
    {
        if (failure.IsOutOfSpace)
        {
            Space.ReportRefusal(failure);
        }
        else if (!failure.IsRefused)
        {
            Fail(failure);
        }
    }

    /// <summary>Does work on the disk unless the directory is offline. A failing disk takes it offline.</summary>
    public void Guarded(Action action)
    {
        if (IsOffline)
            return;
        try
        {
            action();
        }
        catch (DiskException failure) when (failure.IsOutOfSpace)
        {
            // The checkpoint before stays.
            Space.ReportRefusal(failure);
        }
        catch (DiskException refusal) when (refusal.IsRefused)
        {
            _resources.ReportFailedFile(refusal);
        }
        catch (DiskException failure)
        {
            Fail(failure);
        }
    }

    // Once the directory failed its logs are not synced any more, so nothing of the journal is free.
    private void FreeHalf(long number)
    {
        if (!IsOffline)
            _journal?.Free(number);
        _resources.OpenFiles.KeepBound();
    }

    private void CatchUpSoon() => _flusher.Enqueue(new CatchUp([.. _logs.Values.Select(log => log.Commits)], _resources.OpenFiles.KeepBound));

    private void ReportAbandonedJournal(DiskException failure) => _logger.LogError(
        ClusterEvents.Of("journal-failed"),
        "The commit journal of {Path} failed: {Problem}. No record is lost, and commits now sync each partition, which "
        + "is slower. Repair the device of log.flush.journal.dir, then restart the broker",
        DirectoryPath,
        failure.Message);

    private void WriteHighWatermarks(List<KeyValuePair<TopicPartition, long>> highWatermarks)
    {
        List<(SegmentSet Log, long HighWatermark)> logs = [];
        foreach ((TopicPartition partition, long highWatermark) in highWatermarks)
        {
            if (Find(partition) is { } log)
                logs.Add((log.Set, highWatermark));
        }
        lock (_changeLock)
        {
            logs.RemoveAll(entry => Find(entry.Log.Partition)?.Set != entry.Log);
            Checkpoints.WriteHighWatermarks(logs);
        }
    }

    private void WriteRecoveryPoints()
    {
        if (_journal is not null)
            _flusher.CatchUpNow([.. _logs.Values.Select(log => log.Commits).Where(log => log.NeedsCatchUp)]);
        _resources.OpenFiles.KeepBound();
        WriteEpochsTogether();
        WriteRecoveryPointsOf(_logs.Select(entry => entry.Value));
        Checkpoints.WriteDropped();
        DiskLimit.Store();
    }

    private void WriteRecoveryPointsOf(IEnumerable<PartitionLog> logs)
    {
        List<(SegmentSet Log, long Point)> points = [];
        foreach (var log in logs.Where(log => log.Set.Home == this))
        {
            // The point is taken first: the epochs stored after it cover at least as much.
            points.Add((log.Set, log.RecoveryPoint));
            log.Aids.StoreRecoveryAids();
            log.Set.ListSegments();
        }
        lock (_changeLock)
        {
            // A log that was deleted meanwhile must not leave its point to one of the same name.
            points.RemoveAll(entry => Find(entry.Log.Partition)?.Set != entry.Log);
            Checkpoints.AppendTimes.Write(
                _logs.Values.Select(log => (log.Partition, log.TopicId, log.Producers.TimesBefore(log.RecoveryPoint))),
                isLast: _isDisposed);
            Checkpoints.WriteRecoveryPoints(points, _logs.Keys);
        }
    }

    private void Close()
    {
        using var access = Disk.Borrow();
        foreach (Lock opening in _partitionLocks)
        {
            // Whoever opens a log has it opened before the logs are closed; nobody begins after.
            opening.Enter();
            opening.Exit();
        }
        StopFlusher();
        Space.Removal.Dispose();
        foreach (FutureLog future in Futures)
            future.Leave();
        Guarded(WriteEpochsTogether);
        bool areMany = AreSyncedTogether(_logs.Count);
        bool areClosed = !IsOffline;
        foreach ((TopicPartition partition, PartitionLog log) in _logs)
            areClosed &= TryClose(partition, log, areMany);
        if (areClosed && (WasCleanShutdown || _unopened.IsEmpty))
        {
            TryMarkClean(areMany);
        }
        else if (areClosed)
        {
            // Logs that were never opened still need their recovery, but nothing from the journal.
            Guarded(WriteRecoveryPoints);
            Guarded(EndJournal);
        }

        // The broker may stay stopped for long, and erased records must not wait for its start.
        Guarded(Space.Removal.RemoveAll);

        // What the next start may need on a disk that is still full.
        Space.KeepReserve();
        _journal?.Dispose();
        _directoryLock.Dispose();
        Disk.Close();
    }

    // After a stop the directory is whole without the journal's device.
    private void EndJournal()
    {
        _journal?.Clear();
        var place = _journal?.Place ?? new JournalPlace(_files, DirectoryPath);
        Space.UseReserve(() => place.MoveTo(folder: null));
        Space.UseReserve(place.WriteFormat);
    }

    private bool TryClose(TopicPartition partition, PartitionLog log, bool isOneOfMany)
    {
        if (IsOffline)
        {
            log.Abandon();
            return false;
        }
        try
        {
            log.CloseCleanly(isOneOfMany);
            return true;
        }
        catch (DiskException failure)
        {
            _logger.LogError(
                failure,
                "Could not close the log of {Partition} cleanly; it will be recovered at the next start",
                partition);
            return false;
        }
    }

    private void TryMarkClean(bool areMany)
    {
        try
        {
            if (areMany)
                _files.SyncAll(DirectoryPath);
            _files.SyncDirectory(DirectoryPath);
            WriteRecoveryPoints();
            // Whoever opens the directory next, and stops uncleanly, must not find old entries.
            EndJournal();
            Space.UseReserve(() => Checkpoints.CleanShutdown.Write(BrokerEpoch));
        }
        catch (DiskException failure)
        {
            _logger.LogError(failure, "Could not mark {Path} as shut down cleanly", DirectoryPath);
        }
    }
}
