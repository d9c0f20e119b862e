namespace FastLog.Platform;

/// <summary>Says who waits for a piece of a disk's work. The most urgent class comes first.</summary>
public enum DiskClass
{
    /// <summary>An acknowledgement waits: appends that need the disk, rolls and syncs.</summary>
    Commit,

    /// <summary>Records that are acknowledged go on to their segments.</summary>
    WriteOut,

    /// <summary>A replica is opened, truncated or loaded by a coordinator, or a follower reads old records.</summary>
    Replica,

    /// <summary>A client reads what is not in memory.</summary>
    Consumer,

    /// <summary>Checkpoints, retention, deletions, compaction, scrubbing, uploads and moves.</summary>
    Maintenance,
}

/// <summary>Tells the classes of a disk's work apart.</summary>
internal static class DiskClasses
{
    /// <summary>Whether the class is neither a commit nor its write-out.</summary>
    public static bool IsBackground(this DiskClass kind) => kind >= DiskClass.Replica;
}
