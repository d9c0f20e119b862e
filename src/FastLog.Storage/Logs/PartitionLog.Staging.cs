namespace FastLog.Storage;

/// <content>
/// Replacing the epoch table's file in three steps. Between them the directory syncs for many logs at once, and the log
/// goes on. A table that has changed meanwhile drops out, and is still to be written.
/// </content>
public sealed partial class PartitionLog
{
    internal bool HasEpochsToWrite => _epochs.NeedsWriting(LogEndOffset);

    /// <summary>Writes the table beside its file; null when the log is not this directory's any more.</summary>
    internal StagedEpochs? StageEpochs(ILogHome home)
    {
        lock (_lock)
        {
            if (!IsUsable || home != _home)
            {
                return null;
            }

            StagedEpochs staged = new(this, _store, _cutsCount, _epochs.ToArray());
            staged.File.Stage(staged.Entries);
            return staged;
        }
    }

    /// <summary>Its bytes are synced: it takes the file's place. False when it has dropped out.</summary>
    internal bool TryPlaceEpochs(StagedEpochs staged) => IfUnchanged(staged, staged.File.PlaceStaged);

    /// <summary>Its name is synced too.</summary>
    internal void CountEpochsStored(StagedEpochs staged) => IfUnchanged(staged, _epochs.MarkStored);

    private bool IfUnchanged(StagedEpochs staged, Action step)
    {
        lock (_lock)
        {
            var isUnchanged = IsUsable
                && staged.Store == _store
                && staged.CutsCount == _cutsCount
                && staged.Entries.SequenceEqual(_epochs.ToArray());
            if (isUnchanged)
            {
                step();
            }

            return isUnchanged;
        }
    }
}

/// <summary>An epoch table on its way to the disk, and how its log was when it set out.</summary>
internal sealed record StagedEpochs(PartitionLog Log, SegmentStore Store, long CutsCount, EpochEntry[] Entries)
{
    public LeaderEpochFile File => new(Store.Files, Store.Directory);
}
