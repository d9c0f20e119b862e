namespace FastLog.Storage;

/// <summary>
/// Writes what recovery reads beside a log's records: the file of leader epochs, and index entries. The directory
/// replaces the epoch files of many logs in three steps, and syncs for all of them in between while the logs go on. A
/// table that has changed meanwhile drops out, and is still to be written.
/// </summary>
internal sealed class RecoveryAids(SegmentSet set)
{
    public bool HasEpochsToWrite => set.Epochs.NeedsWriting(set.LogEndOffset);

    /// <summary>
    /// Writes what recovery reads beside the records: the epoch table if it changed, as the recovery point may pass the
    /// change only then, and the index entries that are still in memory, as they save recovery a walk over the segment.
    /// </summary>
    public void StoreRecoveryAids()
    {
        using (set.PauseAppends())
        {
            if (!set.IsUsable)
            {
                return;
            }

            WriteEpochs();
            var active = set.Segments[^1];
            // To acquire the files is to use them, which would keep an idle log's files open.
            if (!active.Index.HasBuffer && !active.TimeIndex.HasBuffer)
            {
                return;
            }

            using var held = active.Log.Acquire();
            set.Store.Space.UseReserve(() =>
            {
                active.Index.Store(releaseBuffer: true);
                active.TimeIndex.Store(releaseBuffer: true);
            });
        }
    }

    /// <summary>Writes the table beside its file; null when the log is not this directory's any more.</summary>
    public StagedEpochs? StageEpochs(ILogHome home)
    {
        using (set.PauseAppends())
        {
            if (!set.IsUsable || home != set.Home)
            {
                return null;
            }

            StagedEpochs staged = new(this, set.Store, set.CutsCount, set.Epochs.ToArray());
            staged.File.Stage(staged.Entries);
            return staged;
        }
    }

    /// <summary>Its bytes are synced: it takes the file's place. False when it has dropped out.</summary>
    public bool TryPlaceEpochs(StagedEpochs staged) => IfUnchanged(staged, staged.File.PlaceStaged);

    /// <summary>Its name is synced too.</summary>
    public void CountEpochsStored(StagedEpochs staged) =>
        IfUnchanged(staged, () => set.Epochs.MarkStoredIfStill(staged.Entries));

    private bool IfUnchanged(StagedEpochs staged, Action step)
    {
        using (set.PauseAppends())
        {
            var isUnchanged = set.IsUsable
                && staged.Store == set.Store
                && staged.CutsCount == set.CutsCount
                && staged.Entries.SequenceEqual(set.Epochs.ToArray());
            if (isUnchanged)
            {
                step();
            }

            return isUnchanged;
        }
    }

    // If records are lost, only the file tells them from those that an earlier leader never committed.
    public void WriteEpochsIfMisleading()
    {
        try
        {
            if (set.Epochs.IsFileMisleading(set.LogEndOffset))
            {
                WriteEpochs(writing: write => write());
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            // Rolls and cuts must go on, and producers may not use the reserve. The next checkpoint tries again.
        }
    }

    public void WriteEpochs() => WriteEpochs(set.Store.Space.UseReserve);

    private void WriteEpochs(Action<Action> writing)
    {
        if (!set.Epochs.NeedsWriting(set.LogEndOffset))
        {
            return;
        }

        try
        {
            var epochs = set.Epochs.TakeForWriting();
            writing(() => new LeaderEpochFile(set.Store.Files, set.Store.Directory).Write(epochs));
        }
        catch
        {
            set.Epochs.MarkDirty();
            throw;
        }
    }
}

/// <summary>An epoch table on its way to the disk, and how its log was when it set out.</summary>
internal sealed record StagedEpochs(RecoveryAids Log, SegmentStore Store, long CutsCount, EpochEntry[] Entries)
{
    public LeaderEpochFile File => new(Store.Files, Store.Directory);
}
