namespace FastLog.Replication;

/// <summary>What a partition's answer is expected to need. A wrong guess costs time only.</summary>
public enum AnswerCost
{
    /// <summary>An append, or nothing. The round waits for it, also if it needs the disk.</summary>
    Append,

    /// <summary>A new segment. That takes several syncs, which the round does not wait for.</summary>
    Roll,

    /// <summary>A truncation, which the round does not wait for either.</summary>
    Cut,
}
