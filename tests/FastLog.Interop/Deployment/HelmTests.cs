using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Interop.Harness;
using FastLog.Security.Properties;
using YamlDotNet.Serialization;

namespace FastLog.Interop.Deployment;

/// <summary>The chart as <c>helm template</c> renders it, which needs no Kubernetes cluster.</summary>
public sealed class HelmTests(ITestOutputHelper output)
{
    private const string SignOn = "singleSignOn: {issuerUrl: 'https://i', baseUrl: 'https://c', clientId: a$$b}";
    private const string Sasl = "tls: {secretName: t}, sasl: {mechanisms: [OAUTHBEARER]}";

    private static readonly string Chart = Path.Combine(TestRunPaths.Repository, "tools/packaging/chart");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Another_chart_switches_it_with_the_usual_condition(bool isEnabled)
    {
        using var parent = new DataDirectory(isInMemory: true);
        Directory.CreateDirectory($"{parent.Path}/charts");
        await ExternalProgram.SucceedAsync("cp", ["-r", Chart, $"{parent.Path}/charts/fastlog"]);
        await File.WriteAllTextAsync($"{parent.Path}/Chart.yaml", """
            apiVersion: v2
            name: shop
            version: 1.0.0
            dependencies: [{name: fastlog, version: "*", condition: fastlog.enabled}]
            """);

        var result = await ExternalProgram.SucceedAsync(
            "helm", ["template", "shop", parent.Path, "--set", $"fastlog.enabled={(isEnabled ? "true" : "false")}"]);

        Assert.Equal(isEnabled, result.Text.Contains("kind: StatefulSet", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("prod", "fastlog", "fastlog/prod/fastlog")]
    [InlineData("staging", "fastlog", "fastlog/staging/fastlog")]
    [InlineData("prod", "audit", "fastlog/prod/audit-fastlog")]
    public async Task Each_release_has_a_job_of_its_own(string space, string release, string job)
    {
        var rule = Assert.Single(await RelabelingsAsync("{}", space, release))!;

        Assert.Equal(("job", job), ((string?)rule["targetLabel"], (string?)rule["replacement"]));
    }

    [Fact]
    public async Task The_users_relabelings_come_after_that_of_the_job()
    {
        var rules = await RelabelingsAsync("{relabelings: [{targetLabel: job, replacement: mine}]}", "a", "fastlog");

        Assert.Equal(["fastlog/a/fastlog", "mine"], rules.Select(rule => (string?)rule!["replacement"]));
    }

    [Theory]
    [InlineData("restProxy: {enabled: true}", "http")]
    [InlineData("restProxy: {enabled: true}, tls: {secretName: t, clientAuth: required}", "https")]
    public async Task The_rest_proxy_has_a_port_of_the_service_and_the_tls_of_clients(string values, string scheme)
    {
        var file = (string)ManifestOf(await RenderAsync("config.yaml", $"{{{values}}}"))["data"]!["server.properties"]!;

        Assert.Contains($"rest.proxy.listeners={scheme}://0.0.0.0:8082\n", file + "\n");
        Assert.Equal(scheme == "https", file.Contains("listener.name.restproxy.ssl.client.auth=required"));
        Assert.Contains("port: 8082", (await RenderAsync("services.yaml", $"{{{values}}}")).Text);
        Assert.Contains("containerPort: 8082", (await RenderAsync("nodes.yaml", $"{{{values}}}")).Text);
    }

    [Fact]
    public async Task Any_text_reaches_the_node_unchanged()
    {
        string[] pieces =
        [
            .. Enumerable.Range(0, 0xA1).Select(code => $"{(char)code}"),
            "\u2028", "\u2029", "\uFEFF", "\uFFFD", "\uFFFE", "\uFFFF", "é", "日本", "😀",
            "\r\n", "\n---\n", "\\u0041",
            "\\n", "<no value>", "{{ .Release.Name }}", "${env:HOME}", " #", ": ", "1e6", "007", "off", "null",
        ];
        var random = TestSeed.Begin(output);
        var texts = pieces.SelectMany(piece => new[] { piece, $"a{piece}b" })
            .Concat(Enumerable.Range(0, 200).Select(_ => string.Concat(random.GetItems(pieces, random.Next(12)))))
            .Index().ToDictionary(text => $"key{text.Index}", text => text.Item);
        var entries = texts.Select(text =>
            $"  {text.Key}: \"{string.Concat(text.Value.EnumerateRunes().Select(rune => $"\\U{rune.Value:X8}"))}\"\n");

        var properties = await PropertiesAsync($"config:\n{string.Concat(entries)}");

        // A properties file has no way to keep white space around a value.
        Assert.All(texts, text => Assert.Equal(text.Value.Trim(), properties[text.Key]));
    }

    [Fact]
    public async Task Numbers_and_booleans_reach_the_node_unchanged()
    {
        string[] values =
            ["0", "-1", "0.5", "1000000", "9007199254740991", "'9223372036854775807'", "'010'", "true", "false"];

        var properties = await PropertiesAsync(
            $"config: {{{string.Join(", ", values.Select((value, index) => $"key{index}: {value}"))}}}");

        Assert.Equal(values.Select(value => value.Trim('\'')), values.Select((_, index) => properties[$"key{index}"]));
    }

    [Fact]
    public async Task Values_outside_of_config_are_escaped_too()
    {
        const string Url = @"azure://account/container/a\tb";

        var properties = await PropertiesAsync($"azure: {{url: '{Url}', identity: managed}}");
        var pods = await RenderAsync("nodes.yaml", $"{{{Sasl}, {SignOn}}}");

        Assert.Equal(Url, properties["fastlog.remote.storage.url"]);
        Assert.Contains("value: \"a$$$$b\"", pods.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_chart_knows_which_keys_of_the_manual_take_texts()
    {
        var manual = await File.ReadAllTextAsync(Path.Combine(TestRunPaths.Repository, "docs/keys.md"));
        var keys = Regex.Matches(manual.Split("## Node keys")[1], @"(?m)^\| `([\w.]+)`[^|]*\|[^|]*\| (\w+)").ToLookup(
            key => key.Groups[2].Value is "string" or "list" or "password" or "class", key => key.Groups[1].Value);
        var checks = await File.ReadAllTextAsync($"{Chart}/templates/config-checks.yaml");
        var endings = Regex.Split(Regex.Match(checks, @"textEndings := `([^`]+)`").Groups[1].Value.Trim(), @"\s+");

        // The chart sets the ids itself.
        var texts = keys[true].Except(["cluster.id"]).ToList();
        var numbers = keys[false].Except(["node.id", "broker.id"]).ToList();
        var properties = await PropertiesAsync($"config: {{{string.Join(", ", numbers.Select(key => $"{key}: 7"))}}}");

        Assert.NotEmpty(texts);
        Assert.All(texts, key => Assert.Matches($@"\.({string.Join('|', endings)})$|^listeners$", key));
        Assert.NotEmpty(numbers);
        Assert.All(numbers, key => Assert.Equal("7", properties[key]));
    }

    [Theory]
    [InlineData("config: {log.retention.ms: 9223372036854775807}", "Helm rounds")]
    [InlineData("config: {log.retention.ms: -9007199254740993}", "Helm rounds")]
    [InlineData("config: {http.console: off}", "http.console takes a text, but Helm read false")]
    [InlineData("config: {listener.name.client.ssl.key.password: 007}", "takes a text, but Helm read 7")]
    [InlineData("config: {broker.rack: 010}", "takes a text, but Helm read 8")]
    [InlineData("config: {config.providers.dir.param.allowed.paths: 010}", "takes a text, but Helm read 8")]
    [InlineData("config: {log.cleanup.policy: [compact, delete]}", "log.cleanup.policy")]
    [InlineData("config: {log.retention.ms: }", "log.retention.ms")]
    [InlineData("config: {'num.partitions=3': ''}", "is not a key")]
    [InlineData("config: {'#num.partitions': 3}", "is not a key")]
    [InlineData("config: {listeners: 'A://:1'}", "sets listeners itself")]
    [InlineData("config: {log.dir: /data}", "sets log.dir itself")]
    [InlineData("config: {broker.rack: a}, rack: {enabled: true}", "rack.enabled sets")]
    [InlineData("config: {log.flush.journal.dir: /j}, journal: {enabled: true}", "journal.enabled sets")]
    [InlineData("config: {sasl.enabled.mechanisms: PLAIN}, " + Sasl, "sasl.mechanisms sets")]
    [InlineData("config: {http.console.oidc.scopes: email}, " + Sasl + ", " + SignOn, "singleSignOn.scopes sets")]
    [InlineData(
        "config: {fastlog.remote.storage.azure.sas.token: t}, azure: {url: 'azure://a/b', secretName: s}",
        "azure.secretName sets")]
    public async Task An_entry_that_would_not_arrive_unchanged_is_refused(string values, string message)
    {
        var result = await RenderAsync("config.yaml", $"{{{values}}}");

        Assert.NotEqual(0, result.ExitCode);
        Assert.Contains(message, result.Errors, StringComparison.Ordinal);
    }

    private static async Task<Dictionary<string, string>> PropertiesAsync(string values)
    {
        var file = (string)ManifestOf(await RenderAsync("config.yaml", values))["data"]!["server.off.properties"]!;
        return PropertiesFile.Parse(file).GroupBy(pair => pair.Key)
            .ToDictionary(key => key.Key, key => key.Last().Value);
    }

    private static async Task<JsonArray> RelabelingsAsync(string endpoint, string space, string release)
    {
        var values = $"serviceMonitor: {{enabled: true, endpoint: {endpoint}}}";
        var monitor = ManifestOf(await RenderAsync("monitor.yaml", values, space, release));
        return monitor["spec"]!["endpoints"]![0]!["relabelings"]!.AsArray();
    }

    private static JsonNode ManifestOf(ProgramResult result)
    {
        Assert.True(result.ExitCode == 0, result.Errors);
        return JsonSerializer.SerializeToNode(new Deserializer().Deserialize<object>(result.Text))!;
    }

    private static Task<ProgramResult> RenderAsync(
        string template, string values, string space = "logs", string release = "fastlog") => ExternalProgram.RunAsync(
        "helm",
        ["template", release, Chart, "--namespace", space, "--show-only", $"templates/{template}", "--values", "-"],
        Encoding.UTF8.GetBytes(values));
}
