using System.Buffers.Text;
using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;
using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Security;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Deployment;

/// <summary>
/// Holds the chart against the broker's keys and flags, without Helm: its scripts run with a <c>fastlog</c> that only
/// prints its arguments. FastLog.Interop renders the chart with Helm, and tools/release/deploy-check.sh installs it.
/// </summary>
public sealed class ChartTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly Dictionary<string, string> _variables = new()
    {
        ["POD_NAME"] = "logs-2",
        ["COMPONENT"] = "broker",
        ["FIRST_ID"] = "0",
        ["NODES_DOMAIN"] = "nodes",
        ["NODE_PROTOCOL"] = "PLAINTEXT",
        ["CLIENT_PROTOCOL"] = "PLAINTEXT",
        ["CLUSTER_ID"] = "made-up",
        ["VOTERS"] = "0@logs-0.nodes:9093,1@logs-1.nodes:9093,2@logs-2.nodes:9093",
        ["SAFE_WAIT_SECONDS"] = "120",
        ["STOP_WITHOUT_IDENTITY"] = "true",
    };

    [Theory]
    [InlineData("logs-0", 0, true)]
    [InlineData("logs-2", 2, true)]
    [InlineData("logs-12", 12, false)]
    public async Task A_broker_is_a_controller_too_if_it_is_a_voter(string pod, int id, bool isController)
    {
        _variables["POD_NAME"] = pod;

        var config = await StartAsync();

        Assert.Equal((id, true, isController), (config.NodeId, config.IsBroker, config.IsController));
        Assert.Equal([$"{pod}.nodes:9092", $"{pod}.nodes:9094"], AddressesOf(config.AdvertisedListeners));
        Assert.Equal(("made-up", null), (config.ClusterId, config.Rack));
    }

    [Fact]
    public async Task The_journal_lies_where_its_claim_is_mounted()
    {
        Assert.Null((await StartAsync()).JournalDirectory);
        var pod = Read("templates/_pod.tpl");
        _variables["JOURNAL_FOLDER"] = Regex.Match(pod, @"name: JOURNAL_FOLDER\s+value: (\S+)").Groups[1].Value;

        Assert.Contains($"name: journal, mountPath: {(await StartAsync()).JournalDirectory} ", pod);
    }

    [Fact]
    public async Task Readers_with_certificates_get_a_port_beside_that_of_the_probes()
    {
        var pod = Read("templates/_pod.tpl");
        _variables["HTTPS_PORT"] = Regex.Match(pod, """name: HTTPS_PORT\s+value: "(\d+)""").Groups[1].Value;

        var config = await StartAsync(Read("files/tls.properties"));

        Assert.Equal([(9644, false), (9645, true)], config.HttpListeners.Select(one => (one.Port, one.UsesTls)));
    }

    [Fact]
    public async Task A_dedicated_controller_is_no_broker()
    {
        (_variables["POD_NAME"], _variables["COMPONENT"], _variables["FIRST_ID"]) = ("c-1", "controller", "1000");
        _variables["VOTERS"] = "1000@c-0.nodes:9093,1001@c-1.nodes:9093,1002@c-2.nodes:9093";

        var config = await StartAsync();

        Assert.Equal((1001, false, true), (config.NodeId, config.IsBroker, config.IsController));
        Assert.Equal(["c-1.nodes:9093"], AddressesOf(config.AdvertisedControllerListeners));
    }

    [Theory]
    [InlineData("192.0.2.7", "EXTERNAL_FIRST_PORT", "192.0.2.7:30002")]
    [InlineData("2001:db8::7", "EXTERNAL_FIRST_PORT", "2001:db8::7:30002")]
    [InlineData("kafka-{id}.example", "EXTERNAL_PORT", "kafka-2.example:30000")]
    public async Task Clients_outside_are_told_the_address_of_one_broker(string host, string portName, string told)
    {
        (_variables["EXTERNAL_HOST"], _variables[portName]) = (host, "30000");

        var config = await StartAsync();

        Assert.Equal(told, AddressesOf(config.AdvertisedListeners).Last());
        Assert.All(
            config.Listeners.Concat(config.ControllerListeners),
            listener => Assert.Contains($"containerPort: {listener.Port} ", Read("templates/_pod.tpl")));
    }

    [Fact]
    public async Task Only_clients_log_in_and_the_rack_is_what_the_init_container_wrote()
    {
        (_variables["NODE_PROTOCOL"], _variables["CLIENT_PROTOCOL"]) = ("SSL", "SASL_SSL");
        _variables["SASL_MECHANISMS"] = "SCRAM-SHA-512";
        File.WriteAllText(Path.Combine(_scratch.Path, "rack"), "zone-c\n");

        var config = await StartAsync(Read("files/tls.properties"));

        Assert.Equal(
            [SecurityProtocol.SaslSsl, SecurityProtocol.Ssl, SecurityProtocol.Ssl],
            config.Listeners.Concat(config.ControllerListeners).Select(listener => listener.SecurityProtocol));
        Assert.Equal("zone-c", config.Rack);
    }

    [Theory]
    [InlineData("", "listen")]
    [InlineData("listen", "connect")]
    [InlineData("connect", "done")]
    public async Task Nodes_that_are_one_step_towards_TLS_apart_reach_each_other(string step, string next)
    {
        var (old, moved) = (await StartAtAsync(step), await StartAtAsync(next));

        foreach (var (from, to) in new[] { (old, moved), (moved, old) })
        {
            var controller = to.ControllerListeners.Single(one => one.Port == from.Quorum.Voters[0].Address.Port);
            var broker = to.Listeners.Single(one => one.Name == from.InterBrokerListenerName);
            Assert.Equal(
                (from.ControllerListenerName, from.Quorum.Security.Protocol, from.Replication.Security.Protocol),
                (controller.Name, controller.SecurityProtocol, broker.SecurityProtocol));
        }

        Task<BrokerConfig> StartAtAsync(string migration)
        {
            _variables["TLS_MIGRATION"] = migration;
            return StartAsync(migration == "" ? "" : Read("files/tls.properties"));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(CommandLine.WarningExitCode)]
    public async Task The_stop_hook_asks_whether_its_node_may_stop(int answer) =>
        Assert.Equal(["cluster", "safe-to-stop", "2", "--wait", "10"], await RunAsync("stop.sh", answer));

    [Theory]
    [InlineData("*", 1)]
    [InlineData("no name at all", 1)]
    [InlineData("kubernetes.default.*", 0)]
    public async Task The_stop_hook_waits_its_whole_time_unless_the_release_is_gone(string resolved, int exitCode)
    {
        (_variables["RESOLVED"], _variables["SAFE_WAIT_SECONDS"]) = (resolved, "604800");

        var last = await RunAsync("stop.sh", CommandLine.FailedExitCode, exitCode);

        Assert.Equal(exitCode == 0 ? "" : "cluster safe-to-stop 2 --wait 0", string.Join(' ', last));
    }

    [Theory]
    [InlineData(1, "503", "true", true)]
    [InlineData(1, "503", "false", false)]
    [InlineData(1, null, "true", false)]
    [InlineData(99_999_999_999, "503", "true", false)]
    public async Task The_stop_hook_gives_up_when_the_store_fails_after_its_token_expired(
        long expiry, string? problem, string isWanted, bool givesUp)
    {
        var file = _variables["AZURE_FEDERATED_TOKEN_FILE"] = $"{_scratch.Path}/token";
        var claims = Base64Url.EncodeToString(Encoding.UTF8.GetBytes($$"""{"aud":"???>>>","exp":{{expiry}}}"""));
        await File.WriteAllTextAsync(file, $"header.{claims}.signature");
        _variables["HEALTH"] = UploadFacts.Check([new(2, problem, [("t-0", 0)])]).Single().Reason;
        (_variables["RESOLVED"], _variables["STOP_WITHOUT_IDENTITY"]) = ("*", isWanted);

        var last = await RunAsync("stop.sh", CommandLine.FailedExitCode, exitCode: 1);

        Assert.Equal(givesUp ? "" : "cluster safe-to-stop 2 --wait 0", string.Join(' ', last));
    }

    [Theory]
    [InlineData("Containerfile")]
    [InlineData("chart/files/stop.sh")]
    [InlineData("chart/files/rack.sh")]
    public void No_probe_goes_through_a_proxy(string file) =>
        Assert.Contains("--noproxy", Assert.Single(Regex.Matches(Packaging.Read(file), @"curl\W+-f.*")).Value);

    [Fact]
    public void Every_key_that_the_templates_write_has_an_effect()
    {
        var keys = Regex
            .Matches(Read("templates/_config.tpl").Split("define \"fastlog.client")[0], @"\n([a-z._]+)=")
            .Select(match => Regex.Replace(match.Groups[1].Value, @"^listener\.name\.\w+\.", ""))
            .ToList();

        Assert.NotEmpty(keys);
        Assert.All(keys, key =>
            Assert.True(BrokerConfigDefinitions.Find(key) is { InUse: true } or { InUseByListener: true }, key));
    }

    [Fact]
    public void The_templates_set_the_variables_that_these_tests_give_the_scripts()
    {
        var templates = Read("templates/_pod.tpl") + Read("templates/quorum.yaml");

        Assert.All(
            _variables.Keys.Concat(["EXTERNAL_HOST", "EXTERNAL_PORT", "EXTERNAL_FIRST_PORT", "SASL_MECHANISMS"]),
            name => Assert.Matches($"- name: {name}\n|\n  {name}: ", templates));
    }

    [Fact]
    public void The_schema_knows_the_values_and_no_others()
    {
        using var schema = JsonDocument.Parse(Read("values.schema.json"));

        Assert.Equal(
            Regex.Matches(Read("values.yaml"), @"^\w+(?=:)", RegexOptions.Multiline)
                .Select(match => match.Value).Append("global").Append("enabled").Order(),
            schema.RootElement.GetProperty("properties").EnumerateObject().Select(value => value.Name).Order());
    }

    public void Dispose() => _scratch.Dispose();

    private static string Read(string file) => Packaging.Read($"chart/{file}");

    private static IEnumerable<string> AddressesOf(IEnumerable<Listener> listeners) =>
        listeners.Select(listener => $"{listener.Host}:{listener.Port}");

    private async Task<BrokerConfig> StartAsync(string file = "")
    {
        var overrides = (await RunAsync("start.sh")).SkipWhile(word => word != "--override").Skip(1);
        var (config, warnings) = BrokerConfig.Parse(ServerProperties.Parse(file).With(overrides), "localhost");
        Assert.Empty(warnings);
        return config;
    }

    /// <summary>Returns the arguments that a script gives <c>fastlog</c>, which must be a valid command line.</summary>
    private async Task<string[]> RunAsync(string script, int answer = 0, int exitCode = 0)
    {
        var stubs = $$"""
            fastlog() { [ "$2" != health ] || echo "$HEALTH"; printf '%s\n' "$@"; return {{answer}}; }
            curl() { true; }
            getent() { [[ $2 == $RESOLVED ]]; }
            sleep() { SECONDS=$((SECONDS + 100000)); }
            exec() { "$@"; }
            source "$0"
            """;
        var start = new ProcessStartInfo("bash", ["-c", stubs, Packaging.PathOf($"chart/files/{script}")]);
        start.RedirectStandardOutput = true;
        start.Environment["TMPDIR"] = _scratch.Path;
        foreach (var (name, value) in _variables)
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        var arguments = (await process.StandardOutput.ReadToEndAsync(Wait.Timeout())).TrimEnd().Split('\n');
        await process.WaitForExitAsync(Wait.Timeout());
        Assert.Equal(exitCode, process.ExitCode);
        Assert.True(arguments is [""] || !CommandLine.HasMistake(CommandLine.Parse(CommandTree.Create(), arguments)));
        return arguments;
    }
}
