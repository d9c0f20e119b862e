using FastLog.Load.Charts;
using FastLog.Load.Conditions;
using FastLog.Load.Local;
using static System.Net.WebUtility;

namespace FastLog.Load.Reports;

/// <summary>One run, or several side by side, as an HTML page that has no script and loads nothing.</summary>
internal static class ReportPage
{
    private const string TrialsCaption = "Each dot is one trial. Lower and further right is better. A dot below the "
        + "goal counts only if producers and consumers kept up, and the result had to hold in a longer run too.";

    public static string Render(IReadOnlyList<NamedRun> runs)
    {
        var title = HtmlEncode($"Benchmark: {string.Join(" against ", runs.Select(run => run.Name))}");
        var latency = runs.All(run => run.Result.EndToEndLatency is not null)
            ? "Latency is end-to-end: from the time at which a record was due until a consumer had it."
            : "Latency ends at the consumer where the run measured that, and otherwise when the record was "
                + $"{string.Join(" or ", runs.Select(run => run.Result.ProducedVerb).Distinct())}.";
        var queueing = runs.Any(run => run.Result.Pacing is null)
            ? " At full speed, most of it is waiting in the load generator's own queue."
            : "";
        var ownRates = runs.Any(run => run.Result.Search is not null)
            ? " Each run is shown at the rate where its search ended."
            : "";
        var merged = runs.Any(run => run.Result.Conditions?.Generators.Count > 1)
            ? " Of several generators, each point shows the slowest."
            : "";
        return $"""
            <!DOCTYPE html>
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <title>{title}</title>
            <style>{ReadStyle()}</style>
            </head>
            <body>
            <p class="quiet">{title}</p>
            <h1>{HtmlEncode(Finding.Headline(runs))}</h1>
            {(runs.Count > 1 ? Comparison(runs) : Each("p", LocalText.Details(runs[0].Result)))}
            {Notice("Read the figures with care", [.. ReportRows.Warnings(runs)])}
            <h2>Conditions</h2>
            {Table(runs, ReportRows.Conditions(runs))}
            <p class="quiet">Hardware, quotas and other settings of the brokers are not known to this page.</p>
            <h2>Rate and latency</h2>
            <p>{latency} p99 is the latency that 99 % stayed within, and p50 is the median.{queueing}</p>
            {Figure(RunCharts.LatencyAgainstRate(runs), TrialsCaption)}
            {Figure(RunCharts.Percentiles(runs), $"The rare, slow cases are on the right. Lower is better.{ownRates}")}
            {Figure(RunCharts.RateOverTime(runs), $"A dip is a stall.{ownRates}")}
            {Figure(RunCharts.LatencyOverTime(runs), $"A line that keeps rising shows a growing backlog.{merged}")}
            <h2>Figures</h2>
            {Table(runs, ReportRows.Figures(runs))}
            {string.Concat(runs.Select(Steps))}
            <h2>Commands</h2>
            <pre>{HtmlEncode(string.Join("\n\n", runs.Select(run => run.Result.Command)))}</pre>
            </body>
            </html>

            """;
    }

    private static string ReadStyle()
    {
        using var reader = new StreamReader(typeof(ReportPage).Assembly.GetManifestResourceStream("report.css")!);
        return reader.ReadToEnd();
    }

    private static string Comparison(IReadOnlyList<NamedRun> runs) =>
        string.Concat(runs.Select((run, index) => $"<p>{Swatch(index)}{HtmlEncode(Finding.Of(run))}</p>\n"))
        + $"<figure>{RunCharts.Bars(runs)}</figure>\n"
        + (Notice("The conditions differ", [.. ReportRows.Differences(runs)])
            ?? "<p>The runs had the same load, and the settings below are equal.</p>");

    private static string? Notice(string title, string[] items) =>
        items.Length == 0 ? null : $"<aside><h2>{title}</h2><ul>{Each("li", items)}</ul></aside>";

    private static string Figure(string? svg, string caption) =>
        svg is null ? "" : $"<figure>{svg}<figcaption>{caption}</figcaption></figure>";

    private static string Table(IReadOnlyList<NamedRun> runs, IReadOnlyList<ReportRow> rows) =>
        "<div class=\"wide\"><table><thead><tr><td></td>"
        + string.Concat(runs.Select((run, index) => $"<th>{Swatch(index)}{HtmlEncode(run.Name)}</th>"))
        + "</tr></thead><tbody>\n"
        + string.Concat(rows.Select(row =>
            $"<tr><th>{HtmlEncode(row.Name)}{(row.Differs ? " <mark>differs</mark>" : "")}</th>"
            + $"{Each("td", row.Cells)}</tr>\n"))
        + "</tbody></table></div>";

    private static string Steps(NamedRun run) => run.Result.Search is not { } search
        ? ""
        : $"<details><summary>The rates that were tried on {HtmlEncode(run.Name)}</summary><table><thead><tr>"
            + $"{Each("th", ["records a second", "for", "p50", "p99", "outcome"])}</tr></thead><tbody>\n"
            + string.Concat(search.Steps.Select(step => "<tr>" + Each("td",
            [
                $"{step.OfferedRecordsPerSecond:N0}", Wording.Seconds(step.Seconds), Wording.Ms(step.P50Ms),
                Wording.Ms(step.P99Ms), step.Failure ?? "held",
            ]) + "</tr>\n"))
            + "</tbody></table></details>\n";

    private static string Swatch(int index) =>
        $"<span class=\"swatch\" style=\"background:{SvgDrawing.Colour(index)}\"></span>";

    private static string Each(string tag, IEnumerable<string> texts) =>
        string.Concat(texts.Select(text => $"<{tag}>{HtmlEncode(text)}</{tag}>"));
}
