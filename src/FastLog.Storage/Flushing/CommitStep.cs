using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>What a runner of the flusher may take up.</summary>
[Flags]
public enum Work
{
    Commits = 1,
    CatchUps = 2,
}

/// <summary>What one thread does at a time: a write and a sync of the journal, or of some segments.</summary>
internal sealed class CommitStep
{
    public bool IsJournal { get; set; }

    public double BeganMs { get; set; }

    /// <summary>Whether more commits waited than this step could take.</summary>
    public bool IsFull { get; set; }

    /// <summary>The logs whose appends wait for this step.</summary>
    public List<IScheduledLog> Commits { get; } = [];

    /// <summary>The logs whose segments take over from the journal.</summary>
    public List<IScheduledLog> CatchUps { get; } = [];

    /// <summary>The catch-up whose last logs these are; null for none.</summary>
    public CatchUp? Finishes { get; set; }

    public bool IsEmpty => Commits.Count == 0 && CatchUps.Count == 0 && Finishes is null;

    public void Clear()
    {
        Commits.Clear();
        CatchUps.Clear();
        (IsJournal, IsFull, Finishes) = (false, false, null);
    }
}
