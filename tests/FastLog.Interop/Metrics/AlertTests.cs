using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Interop.Harness;
using YamlDotNet.Serialization;

namespace FastLog.Interop.Metrics;

/// <summary>
/// Runs all cases of alerts.test.yml under one Prometheus, each in four clusters whose nodes have the same names: two
/// have the case's trouble, one stays healthy, and the series of one end.
/// </summary>
public sealed class AlertTests
{
    private const string SeriesEnded = "160m";

    private readonly JsonArray _series = [];
    private readonly JsonArray _checks = [];

    [Fact]
    public async Task Every_alert_tells_clusters_apart_and_survives_absent_series()
    {
        var folder = Path.Combine(TestRunPaths.Repository, "tools/prometheus");
        var yaml = new Deserializer().Deserialize<object>(await File.ReadAllTextAsync($"{folder}/alerts.test.yml"));
        var cases = JsonSerializer.SerializeToNode(yaml)!["tests"]!.AsArray()
            .Where(one => one!["input_series"] is not null).ToList();
        Assert.NotEmpty(cases);
        foreach (var (number, one) in cases.Index())
        {
            AddCase($"case{number}", one!);
        }

        // This cluster outlives the others, and exports none of the series that the rules read.
        _series.Add(new JsonObject { ["series"] = """up{job="fastlog/bare",instance="a"}""", ["values"] = "1x170" });
        Expect("""count_over_time(ALERTS{job="fastlog/bare"}[3h])""", SeriesEnded, []);
        Expect("""count_over_time(ALERTS{job=~".*-healthy"}[80m])""", "69m", []);
        Expect("""count_over_time(ALERTS{job=""}[3h])""", SeriesEnded, []);

        using var scratch = new DataDirectory(isInMemory: true);
        var test = new JsonObject { ["interval"] = "1m", ["input_series"] = _series, ["promql_expr_test"] = _checks };
        var file = new JsonObject
        {
            ["rule_files"] = new JsonArray($"{folder}/alerts.yml"),
            ["tests"] = new JsonArray(test),
        };
        await File.WriteAllTextAsync($"{scratch.Path}/test.yml", file.ToJsonString());
        await ExternalProgram.SucceedAsync("promtool", ["test", "rules", $"{scratch.Path}/test.yml"]);
    }

    private void AddCase(string name, JsonNode given)
    {
        foreach (var input in given["input_series"]!.AsArray())
        {
            var values = (string)input!["values"]!;
            AddSeries(input, $"{name}-first", values);
            AddSeries(input, $"{name}-second", values);
            AddSeries(input, $"{name}-healthy", $"{values.Split('x')[0]}x90");
            AddSeries(input, $"{name}-gone", $"{values} stale");
        }

        foreach (var check in given["alert_rule_test"]!.AsArray())
        {
            var firing = $"alertname=\"{check!["alertname"]}\",alertstate=\"firing\"";
            Expect(
                $$"""ALERTS{{{firing}},job=~".*/{{name}}-(first|second)"}""",
                (string)check["eval_time"]!,
                from alert in check["exp_alerts"]!.AsArray()
                let labels = alert!["exp_labels"]!.AsObject().Select(label => $"{label.Key}=\"{label.Value}\"")
                from cluster in new[] { $"{name}-first", $"{name}-second" }
                select InCluster($"ALERTS{{{firing},{string.Join(',', labels)}}}", cluster));
        }

        // Once the rules' windows have passed, the one alert that is left says that nothing is known.
        var job = $"job=\"fastlog/{name}-gone\"";
        Expect(
            $"group by (alertname, alertstate) (ALERTS{{{job}}})",
            SeriesEnded,
            ["""{alertname="FastLogClusterMissing",alertstate="firing"}"""]);
    }

    private void AddSeries(JsonNode input, string cluster, string values) =>
        _series.Add(new JsonObject { ["series"] = InCluster((string)input["series"]!, cluster), ["values"] = values });

    private void Expect(string query, string time, IEnumerable<string> series) => _checks.Add(new JsonObject
    {
        ["expr"] = query,
        ["eval_time"] = time,
        ["exp_samples"] = JsonSerializer.SerializeToNode(series.Select(labels => new { labels, value = 1 })),
    });

    private static string InCluster(string series, string cluster) =>
        Regex.Replace(series, "job=\"[^\"]+", $"$0/{cluster}");
}
