using System.Diagnostics;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Commands;

/// <summary><c>fastlog cluster demo</c>: several processes that begin, are seen, and end as one.</summary>
public sealed partial class DemoTests : IDisposable
{
    private static readonly TimeSpan StepTimeMax = TimeSpan.FromSeconds(90);

    private readonly DataDirectory _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Fact]
    public async Task Three_brokers_are_seen_and_a_node_that_dies_is_told()
    {
        await using var demo = Start();
        var (servers, processes) = await ReadyAsync(demo, "3 brokers ready");
        var seen = await FastLogAsync("cluster", "describe", "-b", servers);
        Assert.Equal(3, Regex.Count(seen.Text, "  running$", RegexOptions.Multiline));
        await FastLogAsync("topic", "create", "t", "--partitions", "3", "-b", servers);
        await using (var admin = new AdminClient(new ClientOptions { BootstrapServers = servers }))
        {
            var created = await admin.CreateTopicAsync(new NewTopic("by-default"));
            Assert.Equal(3, created.ReplicationFactor);
        }

        using var browser = new HttpClient();
        var console = (await LineAsync(demo, "Console: "))["Console: ".Length..];
        var deadline = Stopwatch.StartNew();
        while (await browser.GetStringAsync(new Uri($"{console}/api/v1/brokers/3/traffic")) == "[]")
        {
            Assert.True(deadline.Elapsed < StepTimeMax, "broker 3 has no charts");
            await Task.Delay(100);
        }

        using (var node = Process.GetProcessById(processes[1]))
        {
            node.Kill();
        }

        var told = await LineAsync(demo, "node 2 ");
        Assert.Equal($"node 2 (process {processes[1]}) was killed by signal 9; 2 of 3 nodes run", told);
        await FastLogAsync("topic", "create", "u", "--partitions", "2", "-b", servers);

        Assert.Equal(0, await demo.TerminateAsync());
        Assert.All(processes, id => Assert.False(IsRunning(id), $"process {id} still runs"));
        Assert.Empty(DataOfDemos());
    }

    [Fact]
    public async Task History_goes_to_the_store_and_comes_back_and_what_is_suggested_works()
    {
        await using var demo = Start("--nodes", "1", "--tiered");
        var (servers, _) = await ReadyAsync(demo, "1 broker ready");

        Assert.Matches(@"from offset 0, \d{5} of them from the store", await LineAsync(demo, "  Read all "));
        foreach (var (start, shown) in (ValueTuple<string, string>[])
            [("  fastlog topic ", "UPLOAD LAG"), ("  fastlog consume ", "0: a line"), ("  fastlog log-dirs", "REMOTE")])
        {
            var words = (await LineAsync(demo, start)).Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.Contains(shown, (await FastLogAsync([.. words[1..], "-b", servers])).Text, StringComparison.Ordinal);
        }

        Assert.Equal(0, await demo.TerminateAsync());
        Assert.Empty(DataOfDemos());
    }

    [Fact]
    public async Task The_sample_lives_and_what_is_suggested_works()
    {
        await using var demo = Start("--nodes", "1", "--sample");
        var (servers, _) = await ReadyAsync(demo, "1 broker ready");
        var console = (await LineAsync(demo, "Console: "))["Console: ".Length..];
        await LineAsync(demo, "  fastlog cluster health");
        Assert.Contains($"  export FASTLOG_BOOTSTRAP_SERVER={servers}", $"{demo.Output}", StringComparison.Ordinal);

        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = servers });
        var deadline = Stopwatch.StartNew();
        while (!await HasProgressAsync(admin))
        {
            Assert.True(deadline.Elapsed < StepTimeMax, $"the sample does not live:\n{demo.Output}");
            await Task.Delay(100);
        }

        var registry = (await LineAsync(demo, "Schema registry: "))["Schema registry: ".Length..];
        await LineAsync(demo, $"  export FASTLOG_SCHEMA_REGISTRY={registry}");
        foreach (var start in (string[])["  fastlog consume ", "  fastlog group ", "  fastlog share "])
        {
            var words = (await LineAsync(demo, start)).Split('#')[0].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            string[] decoding = words.Contains("--decode") ? ["--schema-registry", registry] : [];
            var printed = (await FastLogAsync([.. words[1..], .. decoding, "-b", servers])).Text;
            Assert.Matches(decoding is [] ? "." : "\"customer\":", printed);
        }

        using var browser = new HttpClient();
        var metrics = await browser.GetStringAsync(new Uri($"{console}/metrics"));
        Assert.Contains("fastlog_", metrics, StringComparison.Ordinal);
        Assert.Equal("[\"orders-value\"]", await browser.GetStringAsync(new Uri($"{registry}/subjects")));
        Assert.Equal(0, await demo.TerminateAsync());
        Assert.Empty(DataOfDemos());
    }

    [Fact]
    public async Task The_sample_crosses_racks_and_loads_disks_with_a_known_limit()
    {
        await using var demo = Start("--nodes", "2", "--sample");
        var console = (await LineAsync(demo, "Console: "))["Console: ".Length..];

        // Only replication crosses wherever the leaders are. A client without a rack would add a note.
        await UntilAsync($"{console}/api/v1/zones", zones =>
            Rows(zones, "notes") is []
            && Rows(zones, "flows").Any(flow => (string?)flow["path"] == "consume" && (long)flow["bytes"]! > 100_000)
            && Rows(zones, "paths").Any(path => (long)path["betweenBytes"]! > 100_000));

        // The estimate itself also needs free cores.
        await UntilAsync($"{console}/api/v1/capacity", capacity => Rows(capacity, "brokers").Count(IsLoaded) == 2);
        Assert.Equal(0, await demo.TerminateAsync());

        static JsonNode[] Rows(JsonNode parent, string key) => [.. parent[key]!.AsArray().OfType<JsonNode>()];

        static bool IsLoaded(JsonNode broker) =>
            Rows(broker, "topics").Any(topic => (string?)topic["name"] == "clicks")
            && Rows(broker, "resources").Any(use => (string?)use["kind"] == "disk" && (double?)use["load"] > 0);
    }

    [Fact]
    public async Task Nodes_end_and_clean_up_when_the_demo_is_killed()
    {
        await using var demo = Start("--nodes", "1");
        var (_, processes) = await ReadyAsync(demo, "1 broker ready");
        Assert.Single(DataOfDemos());

        await demo.KillAsync();

        var deadline = Stopwatch.StartNew();
        while (IsRunning(processes[0]) || DataOfDemos().Length > 0)
        {
            Assert.True(deadline.Elapsed < StepTimeMax, "the node outlives its demo");
            await Task.Delay(50);
        }
    }

    [Fact]
    public async Task Data_that_is_kept_is_there_again()
    {
        var data = Path.Combine(_temporary.Path, "kept");
        for (var run = 0; run < 2; run++)
        {
            await using var demo = Start("--nodes", "1", "--data", data);
            var (servers, _) = await ReadyAsync(demo, "1 broker ready");
            var topics = await FastLogAsync("topic", "list", "-b", servers);
            Assert.Equal(run == 1, topics.Text.Contains("orders", StringComparison.Ordinal));
            if (run == 0)
            {
                await FastLogAsync("topic", "create", "orders", "-b", servers);
            }

            Assert.Equal(0, await demo.TerminateAsync());
        }

        var refused = await ExternalProgram.RunAsync(
            TestRunPaths.Server, ["cluster", "demo", "--nodes", "2", "--data", data]);
        Assert.Equal(
            (1, $"fastlog: {data} holds the data of 1 node, not 2: add --nodes 1, or use another directory\n"),
            (refused.ExitCode, refused.Errors));
    }

    private static async Task<bool> HasProgressAsync(AdminClient admin)
    {
        if ((await admin.ListGroupsAsync()).Count < 4)
        {
            return false;
        }

        var committed = await admin.ListGroupOffsetsAsync(["analytics", "billing"]);
        var queue = await admin.ListShareGroupOffsetsAsync("mailers");
        return Done("analytics") > 0 && Done("billing") > Done("analytics")
            && queue.Values.Any(at => at.StartOffset > 0);

        long Done(string group) => committed[group].Values.Sum(offset => offset.Offset);
    }

    private static async Task UntilAsync(string url, Func<JsonNode, bool> condition)
    {
        using var browser = new HttpClient();
        var deadline = Stopwatch.StartNew();
        while (true)
        {
            using var response = await browser.GetAsync(new Uri(url));
            var body = await response.Content.ReadAsStringAsync();
            if (response.IsSuccessStatusCode && condition(JsonNode.Parse(body)!))
            {
                return;
            }

            Assert.True(deadline.Elapsed < StepTimeMax, $"{url} still answers {body}");
            await Task.Delay(500);
        }
    }

    private static Task<ProgramResult> FastLogAsync(params string[] arguments) =>
        ExternalProgram.SucceedAsync(TestRunPaths.Server, arguments);

    private static async Task<(string Servers, int[] Processes)> ReadyAsync(RunningProgram demo, string start)
    {
        var match = ReadyLine().Match(await LineAsync(demo, start));
        Assert.True(match.Success, $"It wrote:\n{demo.Output}");
        return (match.Groups["servers"].Value, [.. match.Groups["processes"].Value.Split(", ").Select(int.Parse)]);
    }

    private static async Task<string> LineAsync(RunningProgram demo, string start)
    {
        try
        {
            return await demo.Output.FirstAsync(line => line.StartsWith(start, StringComparison.Ordinal))
                .WaitAsync(StepTimeMax) ?? "";
        }
        catch (TimeoutException)
        {
            throw new TimeoutException($"No line '{start}...'. It wrote:\n{demo.Output}");
        }
    }

    // A process that has ended and was not waited for still has a number: nobody adopts orphans in some containers.
    private static bool IsRunning(int processId)
    {
        try
        {
            return !File.ReadAllText($"/proc/{processId}/status").Contains("State:\tZ", StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false;
        }
    }

    [GeneratedRegex(@"connect to (?<servers>\S+) +\(processes (?<processes>[\d, ]+);")]
    private static partial Regex ReadyLine();

    // The runtime puts sockets there too.
    private string[] DataOfDemos() => Directory.GetDirectories(_temporary.Path, "fastlog-demo-*");

    private RunningProgram Start(params string[] arguments) => RunningProgram.Start(
        "env",
        [$"TMPDIR={_temporary.Path}", TestRunPaths.Server, "cluster", "demo", "--port", "0", .. arguments],
        _ => { });
}
