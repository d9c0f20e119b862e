using System.Globalization;
using FastLog.Load.Measuring;

namespace FastLog.Load.Results;

/// <summary>What tables show of results, on the terminal and in the report alike.</summary>
internal static class ResultColumns
{
    /// <summary>What is shown where a result has no such figure.</summary>
    public const string Nothing = "-";

    /// <summary>Every column: its head, and what it shows of a result.</summary>
    public static IReadOnlyList<(string Head, Func<LoadResult, string> Show)> All { get; } =
    [
        ("scenario", result => result.Scenario.Length > 0 ? result.Scenario : result.Kind.ToString()),
        ("records", result => Moved(result, IsOfRecords(result))),
        ("records/s", result => MovedPerSecond(result, IsOfRecords(result))),
        ("size of each", result => result.ShownRecordSize ?? Nothing),
        ("commits", result => Moved(result, result.Commits is not null)),
        ("commits/s", result => MovedPerSecond(result, result.Commits is not null)),
        ("heartbeats", result => Moved(result, result.Groups is not null)),
        ("heartbeats/s", result => MovedPerSecond(result, result.Groups is not null)),
        ("MB/s", result => IsOfRecords(result) ? Number(result.ShownMegabytesPerSecond, "N1") : Nothing),
        ("requests/s", result => Number(result.RequestsCount / result.Measured.Seconds, "N0")),
        ("groups / connections", result =>
            Of(result.Commits, commits => $"{commits.GroupsCount:N0} / {commits.ConnectionsCount:N0}")),
        ("offsets verified", result => Number(result.Commits?.OffsetsVerifiedCount, "N0")),
        ("groups / members / connections", result => Of(result.Groups, groups =>
            $"{groups.GroupsCount:N0} {groups.Protocol} / {groups.MembersCount:N0} / {groups.ConnectionsCount:N0}")),
        ("stable after s", result => Number(result.Groups?.StableSeconds, "N2")),
        ("broker CPU s until stable", result => Number(result.Groups?.FormingBrokerCpuSeconds, "N2")),
        ("rebalances until stable / after", result =>
            Of(result.Groups, groups => $"{groups.FormingRebalancesCount:N0} / {groups.RestRebalancesCount:N0}")),
        ("broker MB before / at rest", result => Grown(result, result.Groups?.ResidentBytesBefore)),
        ("errors", result => Errors(result.Commits?.ErrorsByName ?? result.Groups?.ErrorsByName)),
        ("transactions/s of records", result => Of(result.Transactions, summary =>
            $"{summary.TransactionsCount / result.Measured.Seconds:N0} of {summary.RecordsPerTransaction:N0}")),
        ("commit p50 / p99 / max ms", result => Percentiles(result.Transactions?.CommitLatency)),
        ("resting ids", result => Number(result.Transactions?.RestingIdsCount, "N0")),
        ("broker MB before / with them", result => Grown(result, result.Transactions?.ResidentBytesBefore)),
        ("batches/s", result => IsOfRecords(result) ? Number(result.Produced?.BatchesPerSecond, "N0") : Nothing),
        ("produced + consumed records/s", result => result is { Produced: { } produced, Consumed: { } consumed }
            && result.Search?.SustainedRecordsPerSecond is null
            ? $"{Number(produced.RecordsPerSecond, "N0")} + {Number(consumed.RecordsPerSecond, "N0")}"
            : Nothing),
        ("ack p50 / p99 / max ms", result => Percentiles(result.IsAcknowledged ? result.AcknowledgementLatency : null)),
        ("send p50 / p99 / max ms", result =>
            Percentiles(result.IsAcknowledged ? null : result.AcknowledgementLatency)),
        ("ack p99.9 ms", result => IsOfRecords(result) ? Nothing : Number(result.AcknowledgementLatency?.P999Ms, "N2")),
        ("end-to-end p50 / p99 / max ms", result => Percentiles(result.EndToEndLatency)),
        ("pacing late p50 / p99 / max ms", result => Percentiles(result.Pacing?.Lateness)),
        ("timer late p50 / p99 / max ms", result => Percentiles(result.Pacing?.WakeLateness)),
        ("broker CPU s/GB", result => Number(result.BrokerCpuSecondsPerGigabyte, "N2")),
        ("broker CPU us/record", result => Number(result.BrokerCpuMicrosecondsPerRecord, "N2")),
        ("broker CPU us/batch", result => !IsOfRecords(result) ? Nothing : Number(result.BrokerCpuMicrosecondsPerBatch, "N1")),
        ("broker CPU us/request", result =>
            Number(result.Measured.Broker?.CpuSeconds * 1e6 / result.RequestsCount, "N1")),
        ("user + system s", result => OfBroker(result, broker =>
            $"{Number(broker.CpuUserSeconds, "N2")} + {Number(broker.CpuSystemSeconds, "N2")}")),
        ("broker CPUs busy", result => Number(result.BrokerCpus, "N2")),
        ("generator CPU s/GB", result => IsOfRecords(result) ? Number(result.GeneratorCpuSecondsPerGigabyte, "N2") : Nothing),
        ("generator CPUs busy", result => Number(result.Measured.Generator.CpuSeconds / result.Measured.Seconds, "N2")),
        ("broker peak / now MB", result => OfBroker(result, broker =>
            $"{Number(broker.PeakResidentBytes / 1e6, "N0")} / {Number(broker.ResidentBytes / 1e6, "N0")}")),
        ("switches", result => OfBroker(result, broker =>
            Number(broker.VoluntarySwitches + broker.InvoluntarySwitches, "N0"))),
        ("read / write calls", result => OfBroker(result, broker =>
            $"{Number(broker.ReadCalls, "N0")} / {Number(broker.WriteCalls, "N0")}")),
        ("written MB", result => Number(result.Measured.DeviceWrittenBytes / 1e6, "N0")),
        ("minor faults", result => OfBroker(result, broker => Number(broker.MinorFaults, "N0"))),
        ("others' CPU", result => Number(result.Measured.OthersCpuSeconds / result.Measured.Seconds * 100, "N0") + " %"),
    ];

    private static bool IsOfRecords(LoadResult result) => result.Commits is null && result.Groups is null;

    private static string Moved(LoadResult result, bool isShown) =>
        isShown ? Number(result.RecordsCount, "N0") + (result.IsInterrupted ? " (interrupted)" : "") : Nothing;

    private static string MovedPerSecond(LoadResult result, bool isShown) =>
        isShown ? Number(result.ShownRecordsPerSecond, "N0") : Nothing;

    private static string Percentiles(LatencySummary? latency) =>
        Of(latency, known => $"{known.P50Ms:N2} / {known.P99Ms:N2} / {known.MaxMs:N2}");

    private static string Grown(LoadResult result, long? bytesBefore) =>
        Of(bytesBefore, before => $"{before / 1e6:N0} / {result.Measured.Broker?.ResidentBytes / 1e6:N0}");

    private static string Errors(IReadOnlyDictionary<string, long>? counts) => counts is null
        ? Nothing
        : string.Join(", ", counts.Select(pair => $"{pair.Key} {Number(pair.Value, "N0")}").DefaultIfEmpty("none"));

    private static string Of<T>(T? part, Func<T, FormattableString> show) =>
        part is null ? Nothing : show(part).ToString(CultureInfo.InvariantCulture);

    private static string OfBroker(LoadResult result, Func<ProcessUse, string> show) =>
        result.Measured.Broker is { } broker ? show(broker) : Nothing;

    private static string Number(double? value, string format) =>
        value?.ToString(format, CultureInfo.InvariantCulture) ?? Nothing;
}
