namespace FastLog.Storage.Flushing;

/// <summary>What the schedule of commits reads of the journal. No property takes a lock.</summary>
internal interface IScheduledJournal
{
    /// <summary>False once the journal's own device has failed.</summary>
    bool IsUsable { get; }

    /// <summary>Whether the journal lies on another device than the segments.</summary>
    bool IsApart { get; }

    /// <summary>How much the half in use holds, as a share of what the other one held.</summary>
    double FilledShare { get; }
}
