using FastLog.Load.Conditions;
using FastLog.Load.Judging;
using FastLog.Load.Results;

namespace FastLog.Load.Sustaining;

/// <summary>One rate that a search tried, and what became of it.</summary>
internal sealed record RateStep
{
    private const double OverrunShareMax = 0.02;
    private const double LastLatencyMsMax = 250;

    public required double OfferedRecordsPerSecond { get; init; }

    /// <summary>Whether this is a long run that checks what the short ones found.</summary>
    public bool IsConfirmation { get; init; }

    /// <summary>Whether this repeats the step before it, and counts in its place.</summary>
    public bool IsRetry { get; init; }

    public double Seconds { get; init; }

    public double P50Ms { get; init; }

    public double P99Ms { get; init; }

    /// <summary>Why the rate did not hold; null when it did.</summary>
    public string? Failure { get; init; }

    public string? GeneratorLimit { get; init; }

    /// <inheritdoc cref="LoadResult.Quota"/>
    public string? Quota { get; init; }

    /// <summary>The length of the one stall that made the step fail; null if it held, or failed otherwise.</summary>
    public double? StallMs { get; init; }

    public bool Holds => Failure is null;

    /// <summary>The steps that no retry has replaced.</summary>
    public static List<RateStep> Counted(IReadOnlyList<RateStep> steps) =>
        [.. steps.Where((_, index) => steps.ElementAtOrDefault(index + 1) is not { IsRetry: true })];

    /// <summary>Adds the outcome of the run to this step.</summary>
    public RateStep Judge(LoadResult result, TimeSpan duration, double p99MsMax)
    {
        // A growing backlog can stay below a generous p99 for a whole step, but it makes the step end late.
        var seconds = duration.TotalSeconds;
        var overrunSecondsMax = (seconds * OverrunShareMax) + (Math.Min(p99MsMax, LastLatencyMsMax) / 1e3);
        var (produced, latency) = (result.Produced!, result.EndToEndLatency);

        // The schedule begins when the pacing thread does, so a few missing records are no sign of a backlog.
        var isAllSent = produced.RecordsCount >= Math.Floor(OfferedRecordsPerSecond * (seconds - overrunSecondsMax));
        var failure = !isAllSent || produced.Seconds > seconds + overrunSecondsMax ? "producers fell behind"
            : latency is null || result.Consumed!.Seconds > produced.Seconds + overrunSecondsMax
                ? "consumers fell behind"
            : latency.P99Ms > p99MsMax ? $"p99 above {Wording.Ms(p99MsMax)}"
            : null;
        return this with
        {
            Seconds = seconds,
            P50Ms = latency?.P50Ms ?? 0,
            P99Ms = latency?.P99Ms ?? 0,
            GeneratorLimit = result.GeneratorLimit,
            Quota = result.Quota,
            Failure = failure,
            StallMs = failure is null || result.Quota is not null ? null : Stalls.SpoilingMs(result.Timeline, p99MsMax),
        };
    }
}
