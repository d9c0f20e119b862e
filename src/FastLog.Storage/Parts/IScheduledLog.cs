namespace FastLog.Storage.Parts;

/// <summary>
/// What the schedule of commits reads of a log, so that tests can run that schedule on a modelled volume. No property
/// takes a lock, so each may be out of date.
/// </summary>
internal interface IScheduledLog
{
    bool IsMetadata { get; }

    /// <summary>What the newest segment has to commit, beyond the rounds of the journal that are in flight.</summary>
    int UncommittedBytes { get; }

    /// <summary>What is durable only in the journal. It is too high for a while after a truncation.</summary>
    long JournaledBytes { get; }

    /// <summary>Whether the journal is expected to take the next commit. The step that commits checks again.</summary>
    bool MayUseJournal { get; }

    /// <summary>Whether the newest records go through the page cache.</summary>
    bool IsCached { get; }

    long LogEndOffset { get; }

    /// <summary>The offset up to which the segments are synced.</summary>
    long RecoveryPoint { get; }
}
