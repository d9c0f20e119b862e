namespace FastLog.Load.Sustaining;

/// <summary>What a search for the sustainable rate tried and found.</summary>
/// <param name="P99MsMax">The end-to-end p99 that had to hold.</param>
/// <param name="Steps">The rates in the order in which they were tried.</param>
internal sealed record SearchSummary(double P99MsMax, IReadOnlyList<RateStep> Steps)
{
    /// <summary>Null when no long run held.</summary>
    public double? SustainedRecordsPerSecond =>
        Steps is [.., { IsConfirmation: true, Holds: true } last] ? last.OfferedRecordsPerSecond : null;

    /// <summary>Whether no higher rate failed, so that the cluster's limit was not found.</summary>
    public bool IsCapped => SustainedRecordsPerSecond is not null && LimitingStep() is null;

    /// <summary>The lowest rate above the sustained one that failed.</summary>
    public RateStep? LimitingStep() => RateStep.Counted(Steps)
        .Where(step => !step.Holds && step.OfferedRecordsPerSecond > (SustainedRecordsPerSecond ?? 0))
        .MinBy(step => step.OfferedRecordsPerSecond);

    /// <summary>Whether twice the limiting rate or more had at most half its p99, which load cannot explain.</summary>
    public bool WasLimitedByStall() => LimitingStep() is { } limit && Steps.Any(step =>
        step.OfferedRecordsPerSecond >= 2 * limit.OfferedRecordsPerSecond
        && step.P99Ms > 0
        && step.P99Ms <= limit.P99Ms / 2);
}
