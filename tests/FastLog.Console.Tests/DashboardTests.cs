using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Hosting;
using FastLog.WebConsole.Collecting;
using FastLog.WebConsole.Exposition;

namespace FastLog.WebConsole.Tests;

/// <summary>The dashboard asks for nothing that a broker does not tell.</summary>
public sealed class DashboardTests
{
    // An ApiVersions request of version 0 without a client id.
    private static readonly byte[] ApiVersionsFrame = [0, 0, 0, 10, 0, 18, 0, 0, 0, 0, 0, 1, 0xff, 0xff];

    private static readonly string[] FunctionsAndLabels =
    [
        "sum", "max", "rate", "by", "le", "histogram_quantile", "api", "phase", "topic", "way", "mode", "error", "instance",
        "job", "total", "directory", "gc_heap_generation", "clamp_min", "partition", "without", "on",
        "clamp_max", "deriv", "group_right", "and", "or", "unless",
    ];

    [Fact]
    public async Task Every_metric_of_the_dashboard_is_one_of_the_brokers()
    {
        IReadOnlySet<string> names = await ExposedNamesAsync();
        string[] queries = [.. Queries()];

        Assert.True(queries.Length >= 20, $"only {queries.Length} queries were found in the dashboard");
        Assert.All(queries, query =>
        {
            string[] used = [.. MetricsIn(query)];
            Assert.NotEmpty(used);
            Assert.All(used, metric => Assert.True(names.Contains(metric), $"{metric}, in: {query}"));
        });
    }

    [Fact]
    public void Every_metric_of_the_dashboard_is_read_from_the_chosen_cluster() => Assert.All(
        Queries(), query => Assert.DoesNotMatch(@"\b(fastlog|process|dotnet)_\w+\b(?!\{job=""\$job"")", query));

    // Over a range of time, a panel would go on showing the last count that passed its guard.
    [Theory]
    [InlineData("Under-replicated partitions")]
    [InlineData("Offline partitions")]
    public void A_count_that_rests_on_old_metadata_is_unknown(string title)
    {
        var dashboard = JsonNode.Parse(File.ReadAllText(Checkout.PathOf("tools/grafana/fastlog.json")))!;
        var panel = dashboard["panels"]!.AsArray().Single(one => (string?)one!["title"] == title)!;

        Assert.Equal("Unknown", (string?)panel["fieldConfig"]!["defaults"]!["noValue"]);
        Assert.All(panel["targets"]!.AsArray(), target =>
        {
            Assert.True((bool?)target!["instant"]);
            Assert.Matches(" unless fastlog_controller_silence_seconds", (string?)target["expr"]);
        });
    }

    [Fact]
    public void A_name_that_nobody_tells_is_found_in_a_query() =>
        Assert.Equal(
            ["fastlog_nonsense_total", "other_bytes"],
            MetricsIn("sum by (topic) (rate(fastlog_nonsense_total{topic=~\"$topic\"}[1m])) / sum(other_bytes)"));

    private static IEnumerable<string> Queries()
    {
        using var dashboard = JsonDocument.Parse(File.ReadAllText(Checkout.PathOf("tools/grafana/fastlog.json")));
        foreach (JsonElement panel in dashboard.RootElement.GetProperty("panels").EnumerateArray())
        {
            if (panel.TryGetProperty("targets", out JsonElement targets))
            {
                foreach (JsonElement target in targets.EnumerateArray())
                {
                    yield return target.GetProperty("expr").GetString()!;
                }
            }
        }
    }

    // What is left of a query without label selectors, ranges, grouping and functions.
    private static IEnumerable<string> MetricsIn(string query)
    {
        string plain = Regex.Replace(query, @"\{[^}]*\}|\[[^\]]*\]|\$\w+|\b(by|without|on)\s*\([^)]*\)", " ");
        return Regex.Matches(plain, "[a-zA-Z_][a-zA-Z0-9_]*").Select(match => match.Value).Except(FunctionsAndLabels);
    }

    private static async Task<IReadOnlySet<string>> ExposedNamesAsync()
    {
        using var scratch = new ScratchDirectory();
        using var store = new ScratchDirectory();
        await using var broker =
            await NodeHost.StartAsync(scratch.Path, [$"fastlog.remote.storage.url=file://{store.Path}"]);
        var metrics = broker.Server.AttachMetrics();
        using var process = new ProcessMetrics(metrics);
        using var collector = new MetricsCollector(metrics, new RecordingLogger());
        await AskAsync(broker);
        return collector.Collect().SelectMany(NamesOf).ToHashSet(StringComparer.Ordinal);
    }

    // The instruments of an API come with its first request.
    private static async Task AskAsync(NodeHost broker)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(broker.EndPoints[0].EndPoint);
        await client.GetStream().WriteAsync(ApiVersionsFrame);
        await client.GetStream().ReadExactlyAsync(new byte[4]);
    }

    private static IEnumerable<string> NamesOf(MetricFamily family) => family.Kind == MetricKind.Histogram
        ? [family.Name + "_bucket", family.Name + "_sum", family.Name + "_count"]
        : [family.Name];
}
