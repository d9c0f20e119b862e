using FastLog.Records;

namespace FastLog.Storage;

/// <summary>The last steps of a move, in which a log goes on in the files of its copy.</summary>
internal static class LogSwitch
{
    /// <summary>
    /// The log goes on in the files of its copy. Producers, transactions, epochs and waiters stay as they are, for they
    /// are the log's. All that it holds is durable when this returns.
    /// </summary>
    /// <param name="log">The log that moves.</param>
    /// <param name="home">Where it goes.</param>
    /// <param name="complete">Makes the copy whole, and hands its files over.</param>
    /// <param name="isInDoubt">Whether a failure left open which of the two logs a start will find.</param>
    /// <exception cref="LogUnavailableException">The log is closed or its directory is offline.</exception>
    /// <exception cref="DiskException">The log is where it was; or a start will tell where, and it is
    /// closed.</exception>
    public static void Move(PartitionLog log, ILogHome home, Func<SegmentSet> complete, Func<bool> isInDoubt)
    {
        var set = log.Set;
        using var kept = set.KeepSegments();
        using var paused = set.PauseAppends();
        if (!set.IsUsable)
        {
            throw new LogUnavailableException(set.Partition);
        }

        var (oldSegments, source) = (set.Segments, set.Home);
        SegmentSet? copy = null;
        try
        {
            log.Commits.Suspend(() =>
            {
                // Counted like a cut: who began a flush of the files here must not count it for those there.
                set.CountCut();
                set.Home.ForgetJournaled(log.Commits);
                log.Commits.JournaledSequence = 0;
                copy = complete();
                set.MoveTo(home, copy.Store, copy.Segments);
                log.Commits.CommitAll();
            });
        }
        catch (DiskException) when (isInDoubt())
        {
            // Appending here might be in vain: the next start may find the log there.
            set.IsClosed = true;
            set.ReleaseFiles();
            throw;
        }
        catch (Exception failure) when (isInDoubt() || copy is not null)
        {
            // The same holds here, and the log may have either home by now.
            source.Halt(failure);
            set.Home.Halt(failure);
            throw;
        }

        foreach (var segment in oldSegments)
        {
            segment.Log.Retire();
        }
    }

    /// <summary>Lets a copy end where its log does: compaction may have taken what was last.</summary>
    public static void EndAt(PartitionLog log, long offset) => log.Set.RunLocked(() =>
    {
        if (offset == log.Set.LogEndOffset)
        {
            return;
        }

        if (log.Set.Segments[^1].SizeInBytes > 0)
        {
            log.Rolls.RollAt(offset, log.Set.Config);
            using var memory = log.Set.InMemory();
            log.Set.Offsets.Append(offset, isDurable: true);
        }
        else
        {
            Invariant.Check(log.Set.Segments.Length == 1, "only a log without records has an empty segment in a copy");
            log.Cuts.RestartAt(offset);
        }
    });

    /// <summary>Syncs a copy with its indexes.</summary>
    public static void StoreAll(PartitionLog log) => log.Set.RunLocked(() =>
    {
        var active = log.Set.Segments[^1];
        using var held = active.Log.Acquire();
        active.Index.Store(releaseBuffer: true);
        active.TimeIndex.Store(releaseBuffer: true);
        active.Transactions.Store();
        LogCommits.SyncSegments(log.Set.Segments, recoveryPoint: -1, target: long.MaxValue);
        active.Appender.SyncIndexes();
        log.Set.Store.SyncDirectory();
    });

    /// <summary>The copy ends, and its files live on in the log that it was made for.</summary>
    public static SegmentSet HandOver(PartitionLog log)
    {
        using (log.Set.KeepSegments())
        {
            using (log.Set.PauseAppends())
            {
                log.Set.IsClosed = true;
                return log.Set;
            }
        }
    }

    // The copy knows producers and epochs from its batches only, and some may have none left.
    public static void WriteAids(PartitionLog log, SegmentStore store)
    {
        new LeaderEpochFile(store.Files, store.Directory).Write(log.Set.Epochs.ToArray());
        log.Producers.WriteProducerSnapshot(store, log.Set.LogEndOffset);
        store.SyncDirectory();
    }
}
