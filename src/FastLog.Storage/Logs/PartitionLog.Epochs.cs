namespace FastLog.Storage;

/// <content>
/// Leader epochs: who may append, which offsets each epoch wrote, and the table's file. The file is replaced in three
/// steps. Between them the directory syncs for many logs at once, and the log goes on. A table that has changed
/// meanwhile drops out, and is still to be written.
/// </content>
public sealed partial class PartitionLog
{
    private int _fencedBelowEpoch;
    private int _begunEpoch = -1;
    private long _epochBegunMs;
    private bool _hasCopied;

    /// <summary>The latest leader epoch that the log knows, -1 for none.</summary>
    public int LatestEpoch => _epochs.LatestEpoch;

    /// <summary>The leader epoch that an offset belongs to, -1 when not known.</summary>
    public int EpochOf(long offset) => _epochs.EpochOf(offset);

    /// <summary>Where a leader epoch ended, for OffsetForLeaderEpoch and diverging fetches (KIP-101, 595).</summary>
    public EpochEndOffset EndOffsetForEpoch(int epoch) => _epochs.EndOffsetFor(epoch, LogEndOffset);

    /// <summary>Notes where a leader epoch starts, while nobody appends; see <see cref="BeginEpoch"/>.</summary>
    public void AssignEpoch(int epoch, long startOffset)
    {
        lock (_lock)
        {
            _epochs.Assign(epoch, startOffset);
        }
    }

    /// <summary>The known epochs, in order.</summary>
    public EpochEntry[] EpochEntries() => _epochs.ToArray();

    /// <summary>
    /// This broker leads from here on in a new epoch, also while it appends. A batch lies before the epoch's start or
    /// carries the epoch: followers would cut any other as diverging, and copy it again, for ever.
    /// </summary>
    public void BeginEpoch(int epoch)
    {
        lock (_lock)
        {
            _epochs.Assign(epoch, LogEndOffset);
            _begunEpoch = epoch;
            Damage.Age = CopyAge.Current;
            Volatile.Write(ref _epochBegunMs, NowMs);
        }
    }

    /// <summary>Whether this broker began to lead a moment ago, and another one may have led before.</summary>
    /// <param name="withinMs">How long a moment is.</param>
    /// <param name="hasOtherReplicas">Whether other brokers have the partition now.</param>
    public bool HasTakenOver(int withinMs, bool hasOtherReplicas) =>
        _begunEpoch > 0
        // An only replica that has read its records from its own disk was merely restarted.
        && (hasOtherReplicas || _hasCopied || LogEndOffset == 0)
        && NowMs - Volatile.Read(ref _epochBegunMs) < withinMs;

    /// <summary>
    /// Another broker leads from an epoch on: an append of an earlier epoch is refused, however late it comes.
    /// </summary>
    public void Fence(int epoch)
    {
        lock (_lock)
        {
            _fencedBelowEpoch = Math.Max(_fencedBelowEpoch, epoch);
        }
    }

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

    // If records are lost, only the file tells them from those that an earlier leader never committed.
    private void WriteEpochsIfMisleading()
    {
        try
        {
            if (_epochs.IsFileMisleading(LogEndOffset))
            {
                WriteEpochs(writing: write => write());
            }
        }
        catch (DiskException failure) when (failure.IsOutOfSpace || failure.IsRefused)
        {
            // Rolls and cuts must go on, and producers may not use the reserve. The next checkpoint tries again.
        }
    }

    private void WriteEpochs() => WriteEpochs(_store.Space.UseReserve);

    private void WriteEpochs(Action<Action> writing)
    {
        if (!_epochs.NeedsWriting(LogEndOffset))
        {
            return;
        }

        try
        {
            var epochs = _epochs.TakeForWriting();
            writing(() => new LeaderEpochFile(_store.Files, _store.Directory).Write(epochs));
        }
        catch (DiskException)
        {
            _epochs.MarkDirty();
            throw;
        }
    }
}

/// <summary>An epoch table on its way to the disk, and how its log was when it set out.</summary>
internal sealed record StagedEpochs(PartitionLog Log, SegmentStore Store, long CutsCount, EpochEntry[] Entries)
{
    public LeaderEpochFile File => new(Store.Files, Store.Directory);
}
