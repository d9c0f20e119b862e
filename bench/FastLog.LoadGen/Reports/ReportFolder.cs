using FastLog.Load.Results;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Scenarios;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Reports;

/// <summary>Writes a report in place of the one before, and one line of it into the history.</summary>
internal static class ReportFolder
{
    private const string Kept = "perf-reports";
    private const string Unfinished = "unfinished";

    /// <returns>The folder, which is below the root unless the user named one.</returns>
    public static string Write(BenchResult whole, Workbench bench, string root = "")
    {
        var plan = bench.Plan;
        var folder = plan.ReportFolder is { } named
            ? Path.Combine(root, named, whole.HasEndedEarly ? Unfinished : "")
            : Path.Combine(root, Of(whole, plan.Suite));

        // A folder that the user names may hold other things.
        if (plan.ReportFolder is null && Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }

        Directory.CreateDirectory(Path.Combine(folder, "raw"));
        var history = Path.Combine(root, Kept, "history.jsonl");
        var charts = new ReportCharts(whole, File.Exists(history) ? File.ReadAllLines(history) : []);
        var files = charts.Draw();
        files["report.md"] = new Report(whole).Page(files.Keys.Where(chart => files[chart] is not null));
        files["results.json"] = ReportJson.Write(whole, isIndented: true) + "\n";
        foreach (var path in Directory.EnumerateFiles(bench.RawFolder))
        {
            files[$"raw/{Path.GetFileName(path)}"] = File.ReadAllText(path);
        }

        foreach (var (name, text) in files)
        {
            File.Delete(Path.Combine(folder, name));
            if (text is not null)
            {
                File.WriteAllText(Path.Combine(folder, name), bench.Scrub(text));
            }
        }

        if (whole.HasEndedEarly)
        {
            return folder;
        }

        if (plan.ReportFolder is null && Suite.Tracked.Contains(plan.Suite))
        {
            Directory.CreateDirectory(Path.Combine(root, Kept));
            File.AppendAllLines(history, [History.LineOf(whole)]);
        }

        if (whole.Extent.PublishedName is not null)
        {
            charts.Published().Publish(folder);
        }

        return folder;
    }

    /// <summary>Only a whole run replaces a report that is kept: a part or a quick run would say less.</summary>
    public static string Of(BenchResult whole, Suite suite)
    {
        var ran = whole.Results.Select(result => result.Scenario.Name).ToHashSet();
        var isFullSize = whole.Extent is { RecordsScale: >= 1, RunSeconds: null or >= Extent.ThoroughSeconds };
        var isFull = isFullSize && whole.Extent.RunsCount >= Extent.Full.RunsCount
            && whole.Results.All(result => result.Failure is null);
        var lacksKafka = (suite == Suite.Versus || suite == Suite.Headline || suite == Suite.Applications)
            && !whole.Rows.Any(row => row.Case.Target.StartsWith(Target.KafkaName, StringComparison.OrdinalIgnoreCase));
        var (name, isKept) =
            whole.HasEndedEarly ? (Unfinished, false)
            : whole.Extent.PublishedName is { } published ? ($"versus-{published}", isFullSize)
            : !Suite.Tracked.Contains(suite) ? (suite.Name, false)
            : isFull && !lacksKafka && RanJust(suite.Scenarios) ? (suite.Name, true)
            : isFull && RanJust(suite.Scenarios.Where(scenario => scenario.Load.IsOfGroups)) ? ("groups", true)
            : ("report", false);
        return $"{(isKept ? Kept : "artifacts/bench")}/{name}";

        bool RanJust(IEnumerable<Scenario> scenarios) => ran.SetEquals(scenarios.Select(scenario => scenario.Name));
    }
}
