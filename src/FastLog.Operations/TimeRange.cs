namespace FastLog.Operations;

/// <summary>A range of time, in ms since 1970. Producers set timestamps, so they need not rise with offsets: every
/// record from the first one of the range to the end of the log has to be checked.</summary>
/// <param name="SinceMs">The first time within it; null for no limit.</param>
/// <param name="UntilMs">The first time after it; null for no limit.</param>
public readonly record struct TimeRange(long? SinceMs, long? UntilMs)
{
    /// <summary>Whether a record with this timestamp belongs to the range.</summary>
    public bool Contains(long timestampMs) =>
        timestampMs >= (SinceMs ?? long.MinValue) && (UntilMs is null || timestampMs < UntilMs);
}
