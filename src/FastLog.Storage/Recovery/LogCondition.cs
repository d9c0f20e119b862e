namespace FastLog.Storage;

/// <summary>The worst thing that is wrong with a log. Each value is one row of <see cref="LogCondition.Rows"/>.
/// </summary>
public enum LogFault
{
    /// <summary>Nothing is known to be wrong.</summary>
    None,

    /// <summary>Some offsets cannot be read, and the rest is right.</summary>
    Holes,

    /// <summary>The log may be a backup, which can end in records that were never committed.</summary>
    OlderCopy,

    /// <summary>The log looks like a backup, but damage can make an epoch look older too.</summary>
    OlderCopyWithHoles,

    /// <summary>Sizes, epochs or other replicas contradict the records from some offset on.</summary>
    Contradicted,

    /// <summary>The log starts later than was noted.</summary>
    LostStart,

    /// <summary>The log ends before an offset that it had promised.</summary>
    ShortEnd,

    /// <summary>The log's folder is gone, or may not be read.</summary>
    Missing,
}

/// <summary>How far a log can be trusted. Replication, the reports for elections and health all read this.</summary>
/// <param name="Fault">The worst thing that is wrong with it.</param>
/// <param name="TrustedEnd">The records below it count in an election; -1 when there are none to count.</param>
/// <param name="LastEpoch">The leader epoch of the last of these records; -1 for none.</param>
/// <param name="PromisedEnd">The offset that a short log had reached at least; -1 when that is not known.</param>
public readonly record struct LogCondition(LogFault Fault, long TrustedEnd, int LastEpoch, long PromisedEnd)
{
    /// <summary>The table that decides. Any facts fit exactly one row, so the order of the rows means nothing.
    /// </summary>
    public static IReadOnlyList<Row> Rows { get; } =
    [
        // The columns: files, lost start, contradicted, older, holes. Null fits both yes and no.
        new(LogFiles.Missing, null, null, null, null, LogFault.Missing),
        new(LogFiles.Short, null, null, null, null, LogFault.ShortEnd),
        new(LogFiles.Open, true, null, null, null, LogFault.LostStart),
        new(LogFiles.Open, false, true, null, null, LogFault.Contradicted),
        new(LogFiles.Open, false, false, true, true, LogFault.OlderCopyWithHoles),
        new(LogFiles.Open, false, false, true, false, LogFault.OlderCopy),
        new(LogFiles.Open, false, false, false, true, LogFault.Holes),
        new(LogFiles.Open, false, false, false, false, LogFault.None),
    ];

    public static LogCondition Of(LogFindings found)
    {
        // Contradicted records do not count: a wrong epoch or offset would make the log look the longest.
        var trustedEnd = found.Doubts.FirstOffset ?? found.EndOffset;
        var fault = Rows.Single(row => row.Fits(found)).Fault;
        return new(fault, trustedEnd, found.EpochBefore(trustedEnd), found.PromisedEnd);
    }

    /// <summary>One case of the table. A column that is null fits whatever was found.</summary>
    public sealed record Row(
        LogFiles Files, bool? HasLostStart, bool? IsContradicted, bool? IsOlder, bool? HasHoles, LogFault Fault)
    {
        public bool Fits(LogFindings found) => Files == found.Files
            && HasLostStart != !found.Doubts.HasLostStart
            && IsContradicted != (found.Doubts.FirstOffset is null)
            && IsOlder != (found.Doubts.Age == CopyAge.Current)
            && HasHoles != !found.HasHoles;
    }
}
