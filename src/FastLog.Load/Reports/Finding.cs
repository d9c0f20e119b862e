using FastLog.Load.Judging;
using FastLog.Load.Local;
using FastLog.Load.Results;
using static FastLog.Load.Conditions.Wording;

namespace FastLog.Load.Reports;

/// <summary>Says in sentences what runs achieved, and which was faster where they can be ranked.</summary>
internal static class Finding
{
    // Two runs against one cluster often differ by this much.
    private const double ClearRatioMin = 1.1;

    // Where latency is not what runs are ranked by, it varies far more, and a short wait is no stall.
    private const double WeaknessRatioMin = 2;
    private const double StallMsMin = 500;

    private const string FellBehind = "fell behind the offered rate";

    public static string Headline(IReadOnlyList<NamedRun> runs)
    {
        if (runs is [var only])
        {
            return Of(only);
        }

        LoadResult[] results = [.. runs.Select(run => run.Result)];
        if (results.DistinctBy(one => (one.Kind, one.Produced is null, one.Pacing is null, one.Search?.P99MsMax))
            .Count() > 1)
        {
            return "These runs measured different things, so they cannot be ranked.";
        }

        if (results.Any(result => result is { Search: not null, IsInterrupted: true }))
        {
            return "A search was interrupted, so these runs cannot be ranked.";
        }

        if (runs.FirstOrDefault(run => run.Result.Quota is not null) is { } throttled)
        {
            return $"A quota held {throttled.Name} back, so these runs cannot be ranked.";
        }

        if (runs.FirstOrDefault(run => IsOnlySent(run.Result)) is { } unconfirmed)
        {
            return $"{unconfirmed.Name} only sent its records (acks=0), so these runs cannot be ranked.";
        }

        if (results.DistinctBy(result => result.IsAcknowledged).Count() > 1)
        {
            return "Only some of these runs used acks=0, so they cannot be ranked.";
        }

        var hasOneRate = results.DistinctBy(result => result.Pacing?.TargetRecordsPerSecond).Count() == 1;
        return results[0] switch
        {
            { Search: not null } => OfSearches(runs),
            { Kind: LoadKind.Groups } => ByLatency(runs),
            { Pacing: null } or { Kind: LoadKind.Mixed } => ByRate(runs),
            _ when !hasOneRate => "These runs were offered different rates, so they cannot be ranked.",
            _ => AtOnePace(runs),
        };
    }

    /// <summary>What one run achieved.</summary>
    public static string Of(NamedRun run)
    {
        var result = run.Result;
        if (result.Local is not null)
        {
            return LocalText.Headline(run);
        }

        if (result.Search is { SustainedRecordsPerSecond: null } search)
        {
            return result.IsInterrupted
                ? $"{run.Name} has no confirmed rate, because the search was interrupted."
                : $"{run.Name} sustained no rate with p99 within {Ms(search.P99MsMax)}.";
        }

        var verb = IsOnlySent(result) ? "sent"
            : result.Search is null ? "handled"
            : result.Search.IsCapped ? "sustained at least" : "sustained";
        var arrived = result.EndToEndLatency is not null ? "the records reached their consumer"
            : result.Kind == LoadKind.Replay ? "the requests were answered"
            : $"them were {result.ProducedVerb}";
        var waitMs = Stalls.LongestWaitMs(result);
        var hasStalled = waitMs >= Math.Max(StallMsMin, WeaknessRatioMin * P99Ms(run));
        return $"{run.Name} {verb} {Throughput(result)}"
            + (result.MainLatency is { } latency ? $", and 99 % of {arrived} within {Ms(latency.P99Ms)}." : ".")
            + (hasStalled ? $" It stalled for {Ms(waitMs)}." : "");
    }

    /// <summary>The rate with the size of a record, without which it says little.</summary>
    public static string Throughput(LoadResult result) =>
        $"{RateOf(result):N0} {UnitOf(result)} a second" + (result is { BytesCount: > 0, ShownRecordSize: { } size }
            ? $" (each {size}, {result.ShownMegabytesPerSecond:N1} MB/s)"
            : "");

    public static double RateOf(LoadResult result) =>
        result.Search is { } search ? search.SustainedRecordsPerSecond ?? 0 : result.RecordsPerSecond;

    public static string UnitOf(LoadResult result) => result.Kind switch
    {
        LoadKind.Commits => "commits",
        LoadKind.Groups => "heartbeats",
        LoadKind.Connections => "connections",
        _ => "records",
    };

    private static bool IsOnlySent(LoadResult result) => result is { IsAcknowledged: false, EndToEndLatency: null };

    // The rate of a run that kept up is only what it was offered, so such runs differ in their latency alone.
    private static string AtOnePace(IReadOnlyList<NamedRun> runs)
    {
        var behind = runs.ToLookup(run => RunWarnings.FellBehind(run.Result));
        return behind[false].Count() < 2
            ? ByRate(runs)
            : ByLatency([.. behind[false]]) + string.Concat(behind[true].Select(run => $" {run.Name} {FellBehind}."));
    }

    private static string OfSearches(IReadOnlyList<NamedRun> runs)
    {
        NamedRun[] ranked = [.. runs.OrderByDescending(run => RateOf(run.Result))];
        var capped = string.Join(" or ", runs.Where(run => run.Result.Search!.IsCapped).Select(run => run.Name));
        return ranked.Skip(1).Any(run => run.Result.Search!.IsCapped)
            ? $"The search did not reach the limit of {capped}, so these runs cannot be ranked."
            : ByRate(runs);
    }

    private static string ByRate(IReadOnlyList<NamedRun> runs)
    {
        NamedRun[] ranked = [.. runs.OrderByDescending(run => RateOf(run.Result))];
        var (best, next) = (ranked[0], ranked[1]);
        var ratio = RateOf(best.Result) / RateOf(next.Result);
        var (verb, goal) = best.Result.Search is { } search
            ? (search.IsCapped ? "sustained at least" : "sustained", $" with p99 latency within {Ms(search.P99MsMax)}")
            : ("handled", "");
        return ratio switch
        {
            double.NaN => $"No run reached any rate{goal}.",
            double.PositiveInfinity => $"Only {best.Name} reached any rate{goal}.",
            < ClearRatioMin =>
                OfTie([.. ranked.Where(run => RateOf(best.Result) / RateOf(run.Result) < ClearRatioMin)], "rates"),

            // One failed confirmation lowers a result by a tenth, while the limit may lie just below the failed rate.
            _ when RateOf(best.Result) <= next.Result.Search?.LimitingStep()?.OfferedRecordsPerSecond =>
                $"{best.Name} and {next.Name} are too close to rank: they are only one step of the search apart.",
            _ when best.Result.MegabytesPerSecond < next.Result.MegabytesPerSecond =>
                $"{best.Name} moved more records a second, but {next.Name} more bytes.",
            _ => $"{best.Name} was {Rank(runs)}: it {verb} {ratio:N1} times the rate of {next.Name}{goal}."
                + Caveat(best, next),
        };
    }

    private static string ByLatency(IReadOnlyList<NamedRun> runs)
    {
        NamedRun[] ranked = [.. runs.OrderBy(P99Ms)];
        var (best, next) = (ranked[0], ranked[1]);
        NamedRun[] tied = [.. ranked.Where(run => P99Ms(run) < ClearRatioMin * P99Ms(best))];
        return P99Ms(best) <= 0 ? $"{best.Name} measured no latency, so these runs cannot be ranked."
            : tied.Length > 1 ? OfTie(tied, "p99 latencies")
            : $"{best.Name} was {Rank(runs)}: at the same pace its p99 latency was {Ms(P99Ms(best))}, against "
                + $"{Ms(P99Ms(next))} for {next.Name}.{Caveat(best, next)}";
    }

    // Runs whose main figures are close are equal only if none has a weakness that another lacks.
    private static string OfTie(NamedRun[] tied, string figures)
    {
        var judged = Array.ConvertAll(tied, run =>
            (run.Name, Weakness: tied.Select(other => WeaknessOf(run, other)).FirstOrDefault(one => one is not null)));
        string[] good = [.. from run in judged where run.Weakness is null select run.Name];
        string[] weak = [.. from run in judged where run.Weakness is not null select $"{run.Name} {run.Weakness}"];
        var verdict = good switch
        {
            [] => "No run was clearly faster: the",
            [var only] => $"{only} was {Rank(tied)}: the",
            _ => $"{string.Join(" and ", good)} were about equally fast: their",
        };
        return $"{verdict} {figures} are within 10 %{(weak is [] ? "" : ", but ")}{string.Join(", and ", weak)}.";
    }

    private static string Caveat(NamedRun best, NamedRun next) =>
        WeaknessOf(best, next) is { } weakness ? $" But {best.Name} {weakness}." : "";

    private static string? WeaknessOf(NamedRun run, NamedRun other)
    {
        var waitMs = Stalls.LongestWaitMs(run.Result);

        // Searches end wherever their p99 meets the goal.
        var isSlow = run.Result.Search is null && P99Ms(other) > 0 && P99Ms(run) >= WeaknessRatioMin * P99Ms(other);
        return isSlow ? $"had a p99 latency of {Ms(P99Ms(run))} against {Ms(P99Ms(other))}"
            : waitMs >= Math.Max(StallMsMin, WeaknessRatioMin * Stalls.LongestWaitMs(other.Result))
                ? $"stalled for {Ms(waitMs)}"
            : RunWarnings.FellBehind(run.Result) && !RunWarnings.FellBehind(other.Result) ? FellBehind
            : null;
    }

    private static double P99Ms(NamedRun run) => run.Result.MainLatency?.P99Ms ?? 0;

    private static string Rank(IReadOnlyList<NamedRun> runs) => runs.Count > 2 ? "fastest" : "faster";
}
