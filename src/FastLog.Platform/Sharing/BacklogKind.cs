namespace FastLog.Platform.Sharing;

/// <summary>The classes of background work that share a disk with its commits.</summary>
public enum BacklogKind
{
    /// <summary>Replicas on this disk catch up. Mirrors take the same turns, and have a lag of their own.</summary>
    Replicas,

    /// <summary>Followers on other brokers read old records from this disk.</summary>
    Followers,

    /// <summary>Closed segments go to the object store.</summary>
    Uploads,

    /// <summary>The cleaner reads and rewrites logs.</summary>
    Compaction,

    /// <summary>Files that retention has let go are deleted. That moves no bytes, so it takes no turns.</summary>
    Retention,

    /// <summary>Consumers read records that have left the memory.</summary>
    Consumers,

    /// <summary>Logs are scrubbed. A pass keeps its own schedule, so nobody measures its backlog.</summary>
    Scrubbing,

    /// <summary>Checkpoints write producer snapshots. They too keep their own schedule.</summary>
    Snapshots,
}
