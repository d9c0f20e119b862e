using System.Diagnostics;
using System.Text.Json;
using FastLog.Client;
using FastLog.Operations.Restarts;
using FastLog.Security.Authorization;
using FastLog.Server.Commands.Restart;
using FastLog.Server.Tests.Advice;

namespace FastLog.Server.Tests.Commands.Restart;

/// <summary>Rolling restarts of whole nodes.</summary>
[Trait("Speed", "Slow")]
public sealed class RestartClusterTests
{
    [Fact]
    public async Task A_rolling_restart_under_load_fails_no_write()
    {
        await using var cluster = new OperatedCluster(3, "min.insync.replicas=2");
        await cluster.StartAsync(1, 2, 3);
        await using var admin = new AdminClient(cluster.Options);
        await admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1, 2, 3], [2, 3, 1], [3, 1, 2]] });
        using var done = new CancellationTokenSource();
        var writing = WriteAsync(cluster, done.Token);

        // The only broker that the operator names is restarted too.
        var (run, plan) = await PlanAsync(cluster, cluster.Servers.Split(',')[0], new(new("{id}")));
        var trouble = await run.RunAsync(CancellationToken.None) ?? await run.ElectAsync(CancellationToken.None);
        await done.CancelAsync();

        Assert.Null(trouble);
        Assert.Equal([1, 2, 3], run.Steps.Restarted.Order());
        var written = await writing;
        await Wait.UntilAsync(() => Enumerable.Range(1, 3).All(id => written == cluster.NodeOf(id).LogDirectories[0]
            .Logs.Where(log => log.Partition.Topic == "t").Sum(log => log.LogEndOffset)));
        await Wait.UntilAsync(() => Enumerable.Range(0, 3)
            .All(index => cluster.NodeOf(1).Image.FindPartition("t", index)!.Leader == index + 1));

        // A run that is resumed with the plan's time finds nothing left to do.
        var (_, resumed) = await PlanAsync(
            cluster, cluster.Servers, plan.Request with { StartedBeforeMs = plan.Cluster.TimeMs + 1 });
        Assert.Equal((0, 3), (resumed.Pending.Count, resumed.Done.Count));
    }

    [Fact]
    public async Task A_node_that_is_only_a_controller_proves_its_restart()
    {
        await using var cluster = new OperatedCluster(1);
        var listener = cluster.PropertiesOf(1).Single(one => one.StartsWith("listeners=")).Split(',')[1];
        string[] controller = [.. cluster.PropertiesOf(1), "process.roles=controller", $"listeners={listener}"];
        await cluster.StartWithAsync(1, controller);
        await cluster.StartAsync(2);
        var reader = new ClusterReader(new() { BootstrapServers = cluster[2].BootstrapServers });
        var request = new RestartRequest(new("{host}")) { NodeIds = [1], AcceptsOutage = true, Wait = Wait.Limit };
        var plan = new RestartPlan(request, await ReadSettledAsync(reader));
        var run = new RestartRun(plan, reader, TextWriter.Null)
        {
            ExecuteAsync = async (_, _) =>
            {
                await cluster.StopAsync(1);
                await cluster.StartWithAsync(1, controller);
                return 0;
            },
        };

        Assert.Equal(
            new RestartReport.PlannedNode(1, "active controller", listener.Split("//")[1], null, "127.0.0.1"),
            Assert.Single(RestartReport.Of(plan).Nodes) with { Version = null });
        Assert.Null(await run.RunAsync(CancellationToken.None));
        Assert.Equal([1], run.Steps.Restarted);
    }

    [Fact]
    public async Task A_topic_that_the_operator_may_not_describe_refuses_the_plan_and_is_not_named()
    {
        using var scratch = new ScratchDirectory();
        await using var cluster = new OperatedCluster(
            1,
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "allow.everyone.if.no.acl.found=true");
        await cluster.StartAsync(1);
        await using var admin = new AdminClient(cluster.Options);
        await admin.CreateTopicAsync(new NewTopic("secret", 1, 1));
        await Wait.UntilAsync(() => cluster.NodeOf(1).LogDirectories[0].Find(new("secret", 0)) is not null);
        await ReadSettledAsync(new(cluster.Options));
        var fastlog = new Executable(scratch.Path);
        var line = $"fastlog cluster restart -b {cluster.Servers} --command true --accept-outage --dry-run";
        await fastlog.SucceedAsync(line);

        await admin.CreateAclsAsync(
        [
            new(
                AclResourceType.Topic, "secret", AclPatternType.Literal, "User:*", "*", AclOperation.Describe,
                AclPermissionType.Deny),
        ]);
        await Wait.UntilAsync(async () => (await admin.ListTopicsAsync()).All(topic => topic.Name != "secret"));
        var (exitCode, output, errors) = await fastlog.RunAsync(line);

        Assert.Equal(1, exitCode);
        Assert.Matches("refused: .* You need Describe and DescribeConfigs on all topics", output);
        Assert.DoesNotContain("secret", output + errors);
    }

    [Fact]
    public async Task The_executable_stops_at_a_command_that_restarts_nothing_or_fails_or_hangs()
    {
        using var scratch = new ScratchDirectory();
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1);
        await ReadSettledAsync(new(cluster.Options));
        var fastlog = new Executable(scratch.Path);
        var (script, ran) = (Path.Combine(scratch.Path, "restart"), Path.Combine(scratch.Path, "ran"));
        var line = $"fastlog cluster restart -b {cluster.Servers} --command .\t./restart";
        await File.WriteAllTextAsync(script, "echo spoken; touch ran");

        Assert.Contains("refused: Node 1 can never be safe to stop", (await FailAsync("--yes")).Output);
        Assert.Contains("add --yes", (await FailAsync("--accept-outage")).Errors);
        Assert.Contains("./restart", await fastlog.SucceedAsync($"{line} --accept-outage --yes --dry-run"));
        Assert.False(File.Exists(ran));

        var (output, errors) = await FailAsync("--accept-outage --yes --wait 2 --json");
        using var json = JsonDocument.Parse(output);
        Assert.Contains("node 1 still runs as the same process", json.RootElement.GetProperty("trouble").GetString());
        Assert.Matches("(?s)spoken\n.*resume with:\n  fastlog cluster restart [^\n]* --yes --node 1\n", errors);

        await File.WriteAllTextAsync(script, "exit 7");
        Assert.Contains("failed with exit code 7", (await FailAsync("--accept-outage --yes")).Errors);

        await File.WriteAllTextAsync(script, "touch ran; exec sleep 600");
        Assert.Contains("did not end within 1 s", (await FailAsync("--accept-outage --yes --wait 1")).Errors);

        File.Delete(ran);
        using var interrupted = fastlog.Start($"{line} --accept-outage --yes");
        await Wait.UntilAsync(() => File.Exists(ran));
        using var signal = Process.Start("/bin/sh", ["-c", $"kill -TERM {interrupted.Id}"]);
        Assert.Contains("Interrupted during the restart of node 1", await interrupted.StandardError.ReadToEndAsync());
        await interrupted.WaitForExitAsync();
        Assert.Equal(1, interrupted.ExitCode);

        async Task<(string Output, string Errors)> FailAsync(string options)
        {
            var result = await fastlog.RunAsync($"{line} {options}");
            Assert.True(result.ExitCode == 1, $"{result}");
            return (result.Output, result.Errors);
        }
    }

    private static async Task<ClusterState> ReadSettledAsync(ClusterReader reader)
    {
        var limit = Wait.Timeout();
        while (true)
        {
            var state = await reader.ReadAsync(limit);
            if (state.Problem is null && state.Nodes.All(one => one is { IsRunning: true, Process.Version: { } }))
            {
                return state;
            }

            await Task.Delay(50, limit);
        }
    }

    private static async Task<(RestartRun Run, RestartPlan Plan)> PlanAsync(
        OperatedCluster cluster, string servers, RestartRequest request)
    {
        var reader = new ClusterReader(new() { BootstrapServers = servers });
        var plan = new RestartPlan(request with { Wait = Wait.Limit }, await ReadSettledAsync(reader));
        Assert.Empty(plan.Refusals);
        return (new(plan, reader, TextWriter.Null) { ExecuteAsync = RestartAsync }, plan);

        async Task<int> RestartAsync(string id, CancellationToken cancellationToken)
        {
            await cluster.RestartAsync(int.Parse(id));
            return 0;
        }
    }

    /// <summary>Writes with acks=all until it is told to end. A write that fails throws.</summary>
    private static async Task<long> WriteAsync(OperatedCluster cluster, CancellationToken done)
    {
        await using var producer = new Producer(new() { BootstrapServers = cluster.Servers });
        var count = 0L;
        for (; count == 0 || !done.IsCancellationRequested; count++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Key = BitConverter.GetBytes(count) });
        }

        return count;
    }
}
