namespace FastLog.Replication;

/// <summary>What a partition's answer is expected to need. A wrong guess costs time only.</summary>
public enum AnswerCost
{
    /// <summary>It has no records, or its log gathers them.</summary>
    Memory,

    /// <summary>A write to a file, which the round waits for.</summary>
    Write,

    /// <summary>A new segment. That takes several syncs, which the round does not wait for.</summary>
    Roll,

    /// <summary>A truncation, which the round does not wait for either.</summary>
    Cut,
}
