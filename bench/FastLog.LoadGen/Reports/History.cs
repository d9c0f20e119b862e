using System.Text.Json;
using System.Text.Json.Nodes;
using FastLog.Load.Results;
using FastLog.LoadGen.Drivers;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Targets;
using static FastLog.LoadGen.Results.KnownFigures;

namespace FastLog.LoadGen.Reports;

/// <summary>The lines of history.jsonl: the medians of one command each.</summary>
internal static class History
{
    private static readonly Figure[] Kept =
    [
        RecordsPerSecond, MegabytesPerSecond, BrokerCpuSecondsPerGigabyte, BrokerCpuMicrosecondsPerRecord, P50Ms, P99Ms,
        MaxMs, ResidentMegabytes, StartSeconds, FailedRequests, LedAgainSeconds, OthersCpuShare,
    ];

    public static string LineOf(BenchResult whole) => ReportJson.Write(
        new { whole.Date, whole.Commit, whole.Command, whole.Machine, Scenarios = whole.Rows.Select(EntryOf) },
        isIndented: false);

    /// <summary>FastLog's last median; null when it never ran. Old lines name neither driver nor broker.</summary>
    public static double? Last(IEnumerable<string> lines, string scenario, Driver driver, Figure figure) =>
        (double?)lines.SelectMany(EntriesIn).LastOrDefault(entry => (string?)entry["scenario"] == scenario
            && ((string?)entry["driver"] ?? Driver.Own.Name()) == driver.Name()
            && (string?)entry["broker"] is null or Target.OwnName)?[KeyOf(figure)];

    private static string KeyOf(Figure figure) => JsonNamingPolicy.CamelCase.ConvertName(figure.Key);

    private static JsonObject EntryOf(ResultRow row) => new(
    [
        new("scenario", row.Scenario.Name),
        new("driver", row.Case.Driver.Name()),
        new("broker", row.Case.Target),
        .. Kept.Select(figure => new KeyValuePair<string, JsonNode?>(
            KeyOf(figure),
            row.Case[figure] is { } median ? Math.Round(median, figure == RecordsPerSecond ? 0 : 3) : null)),
    ]);

    private static IEnumerable<JsonObject> EntriesIn(string line)
    {
        try
        {
            return ((JsonNode.Parse(line) as JsonObject)?["scenarios"] as JsonArray ?? []).OfType<JsonObject>();
        }
        catch (JsonException)
        {
            return [];
        }
    }
}
