using FastLog.Load.Results;

namespace FastLog.Load.Judging;

/// <summary>Finds the times in which a cluster stood still. A mean rate hides them, and so can a p99.</summary>
internal static class Stalls
{
    private const double LateShareMax = 0.01;

    /// <summary>The longest that a client had to wait, also in the trials that a search repeated.</summary>
    public static double LongestWaitMs(LoadResult result) => Math.Max(
        result.MainLatency?.MaxMs ?? LongestPauseMs(result),
        result.Search?.Steps.Where(step => step.OfferedRecordsPerSecond <= result.Search.SustainedRecordsPerSecond)
            .Max(step => step.StallMs) ?? 0);

    /// <summary>Returns the length of the one stall without which a trial would have met its p99, or null.</summary>
    public static double? SpoilingMs(IReadOnlyList<TimelineSample> timeline, double p99MsMax)
    {
        if (timeline.MaxBy(sample => sample.EndToEndLatency?.MaxMs) is not { EndToEndLatency: { } peak } worst)
        {
            return null;
        }

        // The stall reaches from the worst interval to the nearest good one on each side.
        var before = timeline.Where(sample => sample.AtSeconds < worst.AtSeconds).Reverse().ToList();
        var after = timeline.Where(sample => sample.AtSeconds > worst.AtSeconds).ToList();
        var rest = before.SkipWhile(IsBad).Concat(after.SkipWhile(IsBad)).ToList();

        // An overloaded cluster keeps delivering, and never catches up.
        var hasPaused = before.TakeWhile(IsBad).Any(sample => sample.EndToEndLatency is null);
        var hasCaughtUp = IsBad(worst) && !after.TrueForAll(IsBad);
        return (hasPaused || hasCaughtUp)
            && rest.Sum(sample => sample.Seconds) >= timeline.Sum(sample => sample.Seconds) / 2
            && rest.Sum(LateCountMax) <= LateShareMax * rest.Sum(sample => sample.ConsumedRecordsCount)
                ? peak.MaxMs
                : null;

        bool IsBad(TimelineSample sample) => sample.EndToEndLatency is not { } latency || latency.P99Ms > p99MsMax;

        double LateCountMax(TimelineSample sample) => sample.ConsumedRecordsCount * (1 - (TimelyPercent(sample) / 100));

        double TimelyPercent(TimelineSample sample) =>
            sample.EndToEndLatency?.Percentiles().LastOrDefault(point => point.Ms <= p99MsMax).Percent ?? 0;
    }

    // A reader at the tail waits for producers, and so does one that has read all there is.
    private static double LongestPauseMs(LoadResult result)
    {
        if (result.Conditions?.Consumers is { ReadsTail: true })
        {
            return 0;
        }

        var (longest, lastAt) = (0.0, 0.0);
        foreach (var sample in result.Timeline.Where(sample => sample.ConsumedRecordsCount > 0))
        {
            (longest, lastAt) = (Math.Max(longest, sample.AtSeconds - sample.Seconds - lastAt), sample.AtSeconds);
        }

        var endAt = result is { HasBacklog: true, Timeline: [.., var last] } ? last.AtSeconds : lastAt;
        return Math.Max(longest, endAt - lastAt) * 1e3;
    }
}
