namespace FastLog.Load.Sustaining;

/// <summary>
/// Chooses the next rate to try. Four rates up to the peak give the curve of latency; all are tried, so that one stall
/// at a low rate does not end the search. Bisection then finds the edge, and a long run has to confirm it. A step
/// that one stall spoiled is repeated once.
/// </summary>
/// <param name="Peak">The records a second that the cluster took without a bound on latency.</param>
/// <param name="RateMax">The highest rate that the user allows.</param>
internal sealed record RateSearch(double Peak, double RateMax)
{
    public const int ShortStepsMax = 12;
    public const int ConfirmationsMax = 4;

    /// <summary>Of short steps, and of confirmations. A cluster that stalls more often is judged by its stalls.
    /// </summary>
    public const int RetriesMax = 2;

    private const int LadderSteps = 4;
    private const double Resolution = 0.05;
    private const double Growth = 1.25;
    private const double RetreatShare = 0.1;
    private const double PeakShareMin = 0.005;

    /// <summary>Returns null when the search is over.</summary>
    public RateStep? Next(IReadOnlyList<RateStep> steps) =>
        steps is [.., { StallMs: not null, IsRetry: false } spoiled]
        && steps.Count(step => step.IsRetry && step.IsConfirmation == spoiled.IsConfirmation) < RetriesMax
            ? At(spoiled.OfferedRecordsPerSecond, spoiled.IsConfirmation) with { IsRetry = true }
            : NextRate(RateStep.Counted(steps));

    private RateStep? NextRate(List<RateStep> steps)
    {
        if (steps is [.., { IsConfirmation: true } last])
        {
            // Each failed confirmation retreats further, because the short steps were evidently too hopeful.
            var count = steps.Count(step => step.IsConfirmation);
            return last.Holds || count == ConfirmationsMax
                ? null
                : At(last.OfferedRecordsPerSecond * (1 - (RetreatShare * (1 << (count - 1)))), isConfirmation: true);
        }

        if (steps.Count < LadderSteps)
        {
            return At(Peak * (steps.Count + 1) / LadderSteps);
        }

        var held = steps.Where(step => step.Holds).Max(step => (double?)step.OfferedRecordsPerSecond);
        var failed = steps.Select(step => (double?)step.OfferedRecordsPerSecond)
            .Where(rate => rate > (held ?? 0)).Min();
        double? next = (held, failed) switch
        {
            _ when steps.Count >= ShortStepsMax => null,
            (null, { } high) when high > Peak * PeakShareMin => high / LadderSteps,
            ({ } low, null) when low < RateMax => low * Growth,
            ({ } low, { } high) when high > low * (1 + Resolution) => Math.Sqrt(low * high),
            _ => null,
        };
        return next is not null ? At(next.Value) : held is not null ? At(held.Value, isConfirmation: true) : null;
    }

    // More than three digits would claim a precision that the search does not have.
    private RateStep At(double rate, bool isConfirmation = false)
    {
        var unit = Math.Pow(10, Math.Max(0, Math.Floor(Math.Log10(rate)) - 2));
        var rounded = Math.Max(1, Math.Round(rate / unit) * unit);
        return new()
        {
            OfferedRecordsPerSecond = Math.Max(rate, rounded) >= RateMax ? RateMax : rounded,
            IsConfirmation = isConfirmation,
        };
    }
}
