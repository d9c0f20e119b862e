namespace FastLog.Replication;

/// <summary>What a follower tells of a fetch that went ahead of a sync and may be waiting at the leader.</summary>
public enum SyncReport
{
    /// <summary>No report.</summary>
    None,

    /// <summary>All below the fetch's offsets is on the disk by now.</summary>
    Synced,

    /// <summary>Not all is. The fetch is to be answered, so that the next one can tell what is.</summary>
    Partly,
}
