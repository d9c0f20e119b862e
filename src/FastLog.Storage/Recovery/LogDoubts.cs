namespace FastLog.Storage;

/// <summary>
/// What speaks against an open log although its records pass their checks. No repair of single records can put that
/// right. The value is immutable, and these methods are all the ways in which it changes.
/// </summary>
/// <param name="FirstOffset">From where on the records may be wrong; null when nothing contradicts them.</param>
/// <param name="HasLostStart">Whether the log starts later than the copy of its checkpoint says.</param>
/// <param name="Age">Whether its folder may be a backup.</param>
public sealed record LogDoubts(long? FirstOffset, bool HasLostStart, CopyAge Age)
{
    public static LogDoubts None { get; } = new(null, false, CopyAge.Current);

    /// <summary>Sizes, epochs or other replicas contradict the records from an offset on.</summary>
    public LogDoubts ContradictedAt(long offset) => this with { FirstOffset = Math.Min(offset, FirstOffset ?? offset) };

    /// <summary>The log should start at an offset, and starts later.</summary>
    public LogDoubts WithLostStart(long notedOffset) => ContradictedAt(notedOffset) with { HasLostStart = true };

    /// <summary>The start has held the log's last epoch against the one that it had committed.</summary>
    public LogDoubts WithAge(CopyAge age) => this with { Age = age };

    /// <summary>An operator takes the records as they are.</summary>
    public LogDoubts Accepted() => None.WithAge(Age);
}
