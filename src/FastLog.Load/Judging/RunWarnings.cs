using FastLog.Load.Conditions;
using FastLog.Load.Local;
using FastLog.Load.Results;

namespace FastLog.Load.Judging;

/// <summary>The reasons not to take the figures of one run at face value.</summary>
internal static class RunWarnings
{
    private const double SteadySecondsMin = 30;
    private const double DeliveredShareMin = 0.95;

    public static IEnumerable<string> Of(LoadResult result)
    {
        if (result.IsInterrupted)
        {
            yield return "The run was interrupted.";
        }

        foreach (var warning in LocalText.Warnings(result))
        {
            yield return warning;
        }

        if (result.Quota is { } quota)
        {
            yield return $"A quota ({quota}) held the run back, so the figures do not show the cluster's limit. "
                + "See fastlog quota list.";
        }

        if (!result.IsAcknowledged)
        {
            yield return "With acks=0 a record counts when it is sent, although the cluster may never store it. "
                + "Producers do not learn of a quota either.";
        }

        if (result.ForeignRecordsCount > 0)
        {
            yield return $"The consumers skipped {Wording.Count(result.ForeignRecordsCount, "record")} of other "
                + "producers. Reading them took time, so a topic of its own may give the run lower latencies.";
        }

        if (result.EmptyOffsetsCount > 0)
        {
            yield return $"{Wording.Count(result.EmptyOffsetsCount, "offset")} had no record. Only compaction, "
                + "transactions and retention should leave such gaps.";
        }

        if (result.GeneratorLimit is { } limit)
        {
            yield return limit;
        }

        if (result.Search is { IsCapped: true })
        {
            yield return "The cluster sustained the highest rate that was tried, so it may sustain more.";
        }

        if (result.Search?.Steps.Count(step => step.IsRetry) is > 0 and var retries)
        {
            yield return $"The search repeated {Wording.Count(retries, "trial")} because of a stall of up to "
                + $"{Wording.Ms(result.Search.Steps.Max(step => step.StallMs ?? 0))}. The rate does not show that.";
        }

        if (result.Search?.WasLimitedByStall() == true)
        {
            yield return "A stall may have ended the search too low, because a much higher rate had a lower p99 than "
                + "the lowest rate that failed. Run the search again.";
        }

        if (result.Search is { SustainedRecordsPerSecond: null })
        {
            yield return "No rate was confirmed. The figures are those of the last rate that was tried.";
        }

        if (result.Pacing is { IsCutShort: true })
        {
            yield return "Some records were still waiting at the end and were never sent, so the true latencies are "
                + "higher.";
        }

        if (IsBelowItsRate(result))
        {
            yield return $"Only {result.Produced!.RecordsPerSecond:N0} of the offered "
                + $"{result.Pacing!.TargetRecordsPerSecond:N0} a second were {result.ProducedVerb}, so the latencies "
                + "would grow in a longer run.";
        }

        if (result.Conditions?.Cluster?.UnderReplicatedCount is > 0 and var count)
        {
            yield return $"{Wording.Count(count, "partition")} lacked an in-sync replica, so fewer copies were made.";
        }

        if (result.Warmup is { IsLevel: false })
        {
            yield return "The warm-up ended before the figures were level, or while a broker's JIT compiler was still "
                + "busy. Raise --warmup-seconds-max.";
        }

        if (result.Measured.Seconds < SteadySecondsMin)
        {
            yield return $"The measurement lasted less than {SteadySecondsMin} s, "
                + "so caching and JIT compilation may distort the results.";
        }
    }

    /// <summary>Whether a run at a fixed rate left records unsent, or moved clearly less than it was to.</summary>
    public static bool FellBehind(LoadResult result) => result.Pacing is { IsCutShort: true } || IsBelowItsRate(result);

    private static bool IsBelowItsRate(LoadResult result) => result is { Pacing: { } pacing, Produced.Seconds: >= 1 }
        && result.Produced.RecordsPerSecond < DeliveredShareMin * pacing.TargetRecordsPerSecond;
}
