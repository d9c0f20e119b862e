namespace FastLog.Replication;

/// <summary>What a follower of a release up to 0.7.0 tells of a fetch that went ahead of a sync.</summary>
[Obsolete("Followers report their syncs within the stream of their fetches.")]
public enum SyncReport
{
    /// <summary>No report.</summary>
    None,

    /// <summary>All below the fetch's offsets is on the disk by now.</summary>
    Synced,

    /// <summary>Not all is. The fetch is to be answered, so that the next one can tell what is.</summary>
    Partly,
}
