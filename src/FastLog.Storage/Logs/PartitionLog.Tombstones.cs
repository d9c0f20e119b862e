namespace FastLog.Storage;

/// <content>
/// How far compaction may remove tombstones and transaction markers. A replica that misses one keeps a deleted key or
/// an open transaction for ever, so they stay until every replica has compacted past them.
/// </content>
public sealed partial class PartitionLog
{
    private long _cleanedOffset;
    private long _tombstonesGoneBelow;
    private long _tombstonesKeptFrom = long.MaxValue;

    /// <summary>All below is compacted here, or deleted.</summary>
    public long CleanedOffset => Math.Max(Volatile.Read(ref _cleanedOffset), LogStartOffset);

    /// <summary>Below this offset some replica may have removed tombstones and markers. Survives a restart.</summary>
    public long TombstonesGoneBelow => Volatile.Read(ref _tombstonesGoneBelow);

    /// <summary>Compaction here keeps the tombstones and markers from this offset on.</summary>
    internal long TombstonesKeptFrom => Volatile.Read(ref _tombstonesKeptFrom);

    /// <summary>Tombstones and markers may go below an offset, and no others.</summary>
    /// <param name="offset">How far all replicas have compacted; null when there are no others.</param>
    public void ReleaseTombstonesBelow(long? offset)
    {
        if (offset > TombstonesGoneBelow)
        {
            Volatile.Write(ref _tombstonesGoneBelow, offset.Value);
        }

        Volatile.Write(ref _tombstonesKeptFrom, offset ?? long.MaxValue);
    }

    /// <summary>The leader's log has offsets without records, and so has this copy of it.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    public void NoteLeaderCompacted()
    {
        if (!Volatile.Read(ref _wasCompacted) && TryPersistCleanedOffset(1, CutsCount))
        {
            Volatile.Write(ref _wasCompacted, true);
        }
    }

    /// <summary>To be called before a cleaning removes any; false when the log is gone or was cut.</summary>
    /// <exception cref="DiskException">The disk is full or failed.</exception>
    internal bool TryPersistTombstoneOffset(long cutsCount)
    {
        lock (_shapeLock)
        {
            if (!IsUsable || cutsCount != _cutsCount)
            {
                return false;
            }

            _home.PersistTombstoneOffset(Partition, TombstonesGoneBelow);
            return true;
        }
    }

    private void LowerCompactionOffsets(long offset)
    {
        Volatile.Write(ref _cleanedOffset, Math.Min(_cleanedOffset, offset));
        Volatile.Write(ref _tombstonesGoneBelow, Math.Min(_tombstonesGoneBelow, offset));
    }
}
