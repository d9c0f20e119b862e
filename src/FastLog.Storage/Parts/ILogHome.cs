namespace FastLog.Storage;

/// <summary>What a log needs of the directory it lives in. Lock order: a log's lock first, then the directory's.</summary>
public interface ILogHome
{
    /// <summary>Null for the copy of a moving log, of which nothing is noted.</summary>
    DirectoryCheckpoints? Checkpoints { get; }

    bool IsOffline { get; }

    /// <summary>The log has something to sync: the flusher will come by.</summary>
    void MarkDirty(LogCommits log);

    /// <summary>Returns once the names of the logs' directories survive a crash. The flusher sees to it before each round.</summary>
    void SyncNames();

    /// <summary>A write or a sync failed: the directory goes offline. Never called under a log's lock.</summary>
    void Fail(Exception failure);

    /// <summary>
    /// A change of a log was interrupted and cannot be undone. The directory is offline when this returns, so nothing
    /// of that state is served or stored, and the next start recovers the log. Any lock may be held.
    /// </summary>
    void Halt(Exception failure);

    /// <summary>A log's active segment is to be rolled at a time, beside the appends. Any lock may be held.</summary>
    void RollLater(LogRolls log, long atMs);

    /// <summary>
    /// Returns once a crash cannot bring back from the commit journal what was appended up to now; what the journal
    /// vouched for is in the log's own files then. Called under the log's lock, after a cut was counted.
    /// </summary>
    void ForgetJournaled(LogCommits log);
}
