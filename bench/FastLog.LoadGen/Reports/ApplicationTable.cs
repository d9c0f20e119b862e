using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Reports;

/// <summary>The applications in one small table, with a column for each broker, and all that must go with it when it
/// is copied elsewhere.</summary>
internal static class ApplicationTable
{
    /// <summary>Empty when no application ran.</summary>
    public static string Of(BenchResult whole)
    {
        var rows = whole.Rows.Where(row => row.Scenario.Load.Type == LoadType.Application).ToList();
        if (rows.Count == 0)
        {
            return "";
        }

        var table = TextTable.Of(rows.GroupBy(row => row.Scenario),
        [
            new("application", cases => cases.Key.Title),
            new("figure", cases => string.Join(" / ", cases.Key.Compared.Select(figure => figure.Name))),
            .. rows.GroupBy(row => row.Case.Target).Select(broker => new Column<IGrouping<Scenario, ResultRow>>(
                HeadOf(broker), cases => cases.Intersect(broker).Select(CellOf).FirstOrDefault(), IsNumber: true)),
        ]);
        var remarks =
            from row in rows
            let words = string.Join(", ", Remarks.On(row.Scenario, row.Case, whole.Extent))
            where words != ""
            select $"\n- {row.Case.Target} in `{row.Scenario.Name}`: {words}.";

        // A peer has a row for each way to sync, such as "kafka, defaults".
        var peers = rows.Select(row => row.Case.Target.Split(',')[0]).Except([Target.OwnName, Target.EarlierName])
            .Select(name => $" The harness had no control of the distance and the TLS of {name}.");
        var caption = Caption(whole, rows[0].Scenario.Load) + string.Concat(peers);
        return $"{caption}\n\n{table}\n{string.Concat(remarks)}".TrimEnd();
    }

    /// <summary>What the reader must know of a cluster that the user started.</summary>
    public static string NoteOn(Target peer) =>
        $"{peer.Name} was not started by this run, which neither sets nor checks the distance and the TLS between its "
        + $"nodes. They have FastLog's distance only if they reach each other at {Zones.Host}."
        + (peer.CaFile is null ? " It has no ca=FILE, so its clients ran without TLS." : "");

    private static string Caption(BenchResult whole, LoadShape load) =>
        "Confluent.Kafka with its defaults"
        + string.Concat(load.ProducerProperties.Concat(load.ConsumerProperties).Select(one => $" and {one}"))
        + $", records of {load.RecordSizeBytes} bytes and a consumer. "
        + $"Three replicas with TLS and a round trip of {whole.NodesRoundTripMs:0.0} ms between them, on "
        + (whole.VolumeCaps is { } caps ? $"modelled volumes of {caps}" : whole.FileSystem)
        + $". Runs of {whole.Extent.ReplayTime.TotalSeconds:0.#} s"
        + (whole.Extent.IsThorough ? "" : " after too short a warm-up for a JVM")
        + $", with nodes and clients on {whole.Machine.CpusCount} cores.";

    private static string HeadOf(IGrouping<string, ResultRow> broker) => broker.Key
        + broker.Select(row => Remarks.Synced(row.Scenario, row.Case)).FirstOrDefault(words => words != "");

    private static string CellOf(ResultRow row) => row.Case is { HasFailed: true } or { Runs: [] }
        ? "FAILED"
        : string.Join(" / ", row.Scenario.Compared.Select(figure => figure.Show(row.Case[figure])));
}
