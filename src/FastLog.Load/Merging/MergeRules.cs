using FastLog.Load.Conditions;
using FastLog.Load.Loads;
using FastLog.Load.Reports;
using FastLog.Load.Results;

namespace FastLog.Load.Merging;

/// <summary>Decides whether results are parts of one load. A sum of others is a rate that no cluster had.</summary>
internal static class MergeRules
{
    private const double SpanShareMax = 0.1;

    /// <summary>Returns why the runs cannot be merged, or null.</summary>
    public static string? FaultOf(IReadOnlyList<NamedRun> runs) => runs.Select(FaultOf)
        .Concat(runs.SelectMany((run, index) => runs.Skip(index + 1).Select(other =>
            FaultOf(run.Result, other.Result) is { } fault ? $"{run.Name} and {other.Name} {fault}" : null)))
        .FirstOrDefault(fault => fault is not null);

    private static string? FaultOf(NamedRun run) => run.Result switch
    {
        { Search: not null } => $"{run.Name} is a result of sustain, which cannot be merged: use compare",
        { Kind: not (LoadKind.Produce or LoadKind.Consume or LoadKind.EndToEnd or LoadKind.Replay) } =>
            $"{run.Name} is not a result of produce, consume, end-to-end, replay or a workload without a backlog",
        { Conditions: null or { Cluster: null } } or { AcknowledgementLatency.Histogram: null }
            or { EndToEndLatency.Histogram: null } =>
            $"{run.Name} lacks its conditions or histograms: measure again with this version",
        { Conditions.Generators.Count: not 1 } => $"{run.Name} is already merged: name the results that it came from",
        _ => null,
    };

    private static string? FaultOf(LoadResult one, LoadResult other)
    {
        var (mine, theirs) = (one.Conditions!, other.Conditions!);
        var apart = (one.StartedAt - other.StartedAt).Duration();
        var spansDiffer = Math.Abs(one.Measured.Seconds - other.Measured.Seconds)
            > JointStart.Tolerance.TotalSeconds + (SpanShareMax * one.Measured.Seconds);
        var differing = Settings(mine).Except(Settings(theirs)).Concat(Settings(theirs).Except(Settings(mine)));
        return apart == TimeSpan.Zero && one.Measured == other.Measured ? "are the same run"
            : mine.Cluster!.ClusterId != theirs.Cluster!.ClusterId ? "ran against different clusters: use compare"
            : mine.Work != theirs.Work || (one.Pacing is null) != (other.Pacing is null) ? "ran different loads"
            : differing.FirstOrDefault() is { } line ? $"differ in {line.Name}"
            : apart > JointStart.Tolerance ? $"started {Wording.Time(apart)} apart: give both the same --start-at"
            : spansDiffer ? "did not run equally long: give both the same --duration-seconds"
            : one.Consumed is not null && one.Produced is not null && mine.Cluster.Topic == theirs.Cluster.Topic
                ? "read each other's records: give each generator its own --topic"
            : null;
    }

    private static IEnumerable<ConditionLine> Settings(RunConditions conditions) =>
        ConditionLines.Of(conditions).Where(line => line.IsCompared);
}
