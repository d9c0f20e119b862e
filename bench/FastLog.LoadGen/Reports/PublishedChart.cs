using System.Text.Json;
using FastLog.Load.Charts;
using FastLog.Load.Results;

namespace FastLog.LoadGen.Reports;

/// <summary>The bars of a published report. Each disk needs a run of its own, so every report keeps its bars, and one
/// chart beside the reports shows them all.</summary>
internal sealed record PublishedChart(int CpusCount, IReadOnlyList<BarGroup> Groups)
{
    private const string BarsName = "bars.json";

    public string Draw() =>
        BarChart.Draw($"On {CpusCount} cores that brokers and load share (bars compare within a group)", Groups);

    /// <summary>Keeps the bars in a report's folder, and draws all reports with as many cores again.</summary>
    public void Publish(string folder)
    {
        File.WriteAllText(Path.Combine(folder, BarsName), ReportJson.Write(this, isIndented: true) + "\n");
        var parent = Path.GetDirectoryName(folder)!;
        var groups = Directory.EnumerateDirectories(parent).Order(StringComparer.Ordinal)
            .Select(report => Path.Combine(report, BarsName))
            .Where(File.Exists)
            .Select(file => File.ReadAllText(file))
            .Select(json => JsonSerializer.Deserialize<PublishedChart>(json, JsonSerializerOptions.Web))
            .SelectMany(chart => chart?.CpusCount == CpusCount ? chart.Groups : []);
        File.WriteAllText(Path.Combine(parent, "versus.svg"), (this with { Groups = [.. groups] }).Draw());
    }
}
