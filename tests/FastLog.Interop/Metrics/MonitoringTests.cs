using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Metrics;

/// <summary>The dashboard and the alert rules, run by Prometheus itself.</summary>
public sealed class MonitoringTests
{
    private static readonly string Alerts = File.ReadAllText(PathOf("tools/prometheus/alerts.yml"));

    [Fact]
    public async Task Every_alert_fires_in_its_test_and_has_a_line_in_the_manual()
    {
        var tests = PathOf("tools/prometheus/alerts.test.yml");
        await ExternalProgram.SucceedAsync("promtool", ["test", "rules", tests]);

        var names = Find(Alerts, @"- alert: (\w+)");
        Assert.NotEmpty(names);
        Assert.Equal(names, Find(await File.ReadAllTextAsync(tests), @"alertname: (\w+)"));
        Assert.Equal(names, Find(await File.ReadAllTextAsync(PathOf("docs/monitoring.md")), @"\| `(FastLog\w+)` \|"));
    }

    [Fact]
    public async Task Every_query_returns_series_from_a_cluster_under_load()
    {
        // A shell starts kcat, so its absence would be a failure there and no skip.
        Array.ForEach(["prometheus", "kcat"], Needs.Program);
        using var store = new DataDirectory();
        await using var cluster = await ServerCluster.StartCombinedAsync(
            2, "http.listeners=http://127.0.0.1:0", $"fastlog.remote.storage.url=file://{store.Path}");
        await Wait.UntilAsync(() => cluster.Nodes.All(node => HttpAddresses(node).Length > 0));
        await using var prometheus = PrometheusProcess.Start([.. cluster.Nodes.SelectMany(HttpAddresses)]);
        await prometheus.WaitForAsync("sum(fastlog_ready)", ready => ready == 2);

        // Each broker leads one partition, so neither knows the group's lag alone.
        await ShellAsync("$fastlog topic create t --replica-assignment 1:2,2:1 --config remote.storage.enable=true");
        await cluster.UntilKnownAsync("t");
        await cluster.UntilInSyncAsync("t");
        await ShellAsync("""
            for partition in 0 1; do seq 1000 | $fastlog produce t --partition $partition; done
            $fastlog consume t --group billing --count 2000
            for partition in 0 1; do seq 300 | $fastlog produce t --partition $partition; done
            kcat -b $FASTLOG_BOOTSTRAP_SERVER -C -e -t t -p 0 -o 999999 # out of range, for the panel of errors
            """);

        await using var source = await ServerCluster.StartCombinedAsync(1);
        await ShellAsync($"$fastlog topic create far -b {source.BootstrapServers}");
        await ShellAsync($"$fastlog mirror create m --from {source.BootstrapServers}");

        var panels = JsonNode.Parse(await File.ReadAllTextAsync(PathOf("tools/grafana/fastlog.json")))!["panels"]!;
        var queries = panels.AsArray().SelectMany(panel => panel!["targets"]?.AsArray() ?? [])
            .Select(target => Regex.Replace((string)target!["expr"]!, @"\$(instance|topic)", ".*"))
            .Select(query => query.Replace("$__rate_interval", "5m", StringComparison.Ordinal))
            .Select(query => query.Replace("$job", "fastlog", StringComparison.Ordinal)).ToList();
        var lag = queries.Single(query => query.Contains("committed_offset", StringComparison.Ordinal));
        await prometheus.WaitForAsync(lag, records => records == 600);

        // After that check, because a table's writers are one more group.
        await ShellAsync("$fastlog table create t");

        // Only listeners with TLS have certificates.
        foreach (var query in queries.Concat(Find(Alerts, @"[ (]((?:fastlog|process)_(?!certificate_)\w+)")))
        {
            await prometheus.WaitForAsync($"count({query})", count => count > 0);
        }

        Task ShellAsync(string script) => ExternalProgram.SucceedAsync(
            "sh",
            ["-ec", script],
            environment: new Dictionary<string, string>
            {
                ["fastlog"] = TestRunPaths.Server,
                ["FASTLOG_BOOTSTRAP_SERVER"] = cluster.BootstrapServers,
            });
    }

    private static string[] HttpAddresses(ClusterNode node) => Find(node.Output, @"http://([\d.:]+)/metrics");

    private static string[] Find(string text, string pattern) =>
        [.. Regex.Matches(text, pattern).Select(match => match.Groups[1].Value).Distinct()];

    private static string PathOf(string file) => Path.Combine(TestRunPaths.Repository, file);
}
