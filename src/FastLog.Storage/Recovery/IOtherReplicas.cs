namespace FastLog.Storage;

/// <summary>What a damaged log asks of whoever replicates it. The log keeps none of the answers.</summary>
public interface IOtherReplicas
{
    /// <summary>Whether other replicas were given every committed record, and so can settle a doubt.</summary>
    bool HaveCopies { get; }

    /// <summary>Whether a repair may soon get damaged records from them, so that producers should wait for it.
    /// </summary>
    bool MayRepairSoon { get; }
}

/// <summary>The answers for a log that nobody replicates.</summary>
internal sealed class NoOtherReplicas : IOtherReplicas
{
    public static NoOtherReplicas Instance { get; } = new();

    public bool HaveCopies => false;

    public bool MayRepairSoon => false;
}
