using System.Diagnostics.Metrics;

namespace FastLog.Broker.Memory;

/// <summary>The instruments of the state that clients pile up. They show the last census.</summary>
internal static class StateMetrics
{
    /// <summary>Makes the instruments; they live as long as the meter.</summary>
    public static void Attach(Meter meter, StateBudget budget)
    {
        meter.CreateObservableGauge(
            "fastlog.client.state.entries",
            () => ByKind(budget.Report().Census.Counts),
            null,
            "What clients have piled up, by kind. Producer ids count once for each replica, and sessions for each "
            + "partition.");
        meter.CreateObservableGauge(
            "fastlog.client.state", () => ByKind(budget.Report().Census.Bytes), "By", "The heap that it takes.");
        meter.CreateObservableGauge(
            "fastlog.client.state.limit", () => budget.Report().Census.BoundBytes, "By", "The heap that it may take.");
        meter.CreateObservableGauge(
            "fastlog.client.state.used.ratio",
            () => RatioOf(budget.Report().Census),
            null,
            "The fraction of that limit which is taken, or kept free for coordinators that may move here.");
        meter.CreateObservableGauge(
            "fastlog.client.state.largest",
            () => Largest(budget.Report()),
            "By",
            "The five topics or families of names that hold the most, and the five clients that added the most.");
        meter.CreateObservableCounter(
            "fastlog.client.state.refusals",
            () => ByKind(budget.Report().RefusalsCounts),
            null,
            "How often new state was refused for lack of memory, by kind.");
    }

    private static double RatioOf(StateCensus census) => (double)census.UsedBytes / census.BoundBytes;

    private static IEnumerable<Measurement<long>> ByKind(long[] values) => StateCensus.Kinds.Select(kind =>
        new Measurement<long>(values[(int)kind], new KeyValuePair<string, object?>("kind", StateReport.LabelOf(kind))));

    private static IEnumerable<Measurement<long>> Largest(StateReport report) => report.Holders
        .Concat(report.Clients.Select(one => (Holder: one.Client, one.Bytes)))
        .Select(one => new Measurement<long>(
            one.Bytes, new("type", one.Holder.Type), new KeyValuePair<string, object?>("name", one.Holder.Name)));
}
