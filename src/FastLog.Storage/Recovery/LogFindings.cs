namespace FastLog.Storage;

/// <summary>What became of a log's files when they were last opened.</summary>
public enum LogFiles
{
    /// <summary>The log is open.</summary>
    Open,

    /// <summary>The log ends before an offset that it had promised, so it was not opened.</summary>
    Short,

    /// <summary>The folder is gone, or may not be read.</summary>
    Missing,
}

/// <summary>The facts about a log: what it had promised, and what was found. <see cref="LogCondition"/> judges them.
/// </summary>
/// <param name="Files">Whether the log could be opened.</param>
/// <param name="EndOffset">Where the batches end that were found.</param>
/// <param name="EpochBefore">The leader epoch of the record before an offset; -1 for none.</param>
public sealed record LogFindings(LogFiles Files, long EndOffset, Func<long, int> EpochBefore)
{
    public static LogFindings Missing { get; } = new(LogFiles.Missing, EndOffset: -1, _ => -1);

    /// <summary>The offset that the log had reached at least; -1 when that is not known.</summary>
    public long PromisedEnd { get; init; } = -1;

    /// <summary>What speaks against records that pass their checks.</summary>
    public LogDoubts Doubts { get; init; } = LogDoubts.None;

    /// <summary>Whether damage was met between the log's start and its end.</summary>
    public bool HasHoles { get; init; }

    /// <summary>The facts about a log whose opening has failed.</summary>
    public static LogFindings Of(Exception refusal) => refusal is LogCorruptException { Remains: { } remains }
        ? new(LogFiles.Short, remains.EndOffset, _ => remains.LastEpoch) { PromisedEnd = remains.PromisedEnd }
        : Missing;
}
