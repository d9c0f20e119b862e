using System.Collections.Concurrent;
using System.Text;
using FastLog.Interop.Harness;
using FastLog.Testing.Programs;

namespace FastLog.Interop.Cluster;

/// <summary>The active controller goes away in all ways while foreign clients create topics.</summary>
public sealed class ControllerFailoverTests(ITestOutputHelper output)
{
    private const string Created = "created ";

    [Fact]
    public async Task Every_acknowledged_topic_is_known_to_every_broker()
    {
        Needs.Program("kcat");
        var figures = new FailoverFigures(output);
        var acknowledged = new ConcurrentQueue<string>();
        await using var cluster = await ServerCluster.StartApartAsync(3, 2, "auto.create.topics.enable=true");
        await using var kafkaJs = await NodePackage.KafkaJs.StartAsync(
            TakeDown, "creator.js", cluster.BootstrapServers, "js");
        using var stop = new CancellationTokenSource();
        var kcat = Task.Run(() => CreateByKcatAsync(cluster, acknowledged, stop.Token));
        await cluster.UntilAsync("topics are created", () => Task.FromResult(acknowledged.Count > 5));

        for (var round = 1; round <= FailoverFigures.Rounds; round++)
        {
            await LoseControllerAsync(round, "killed", node => node.KillAsync(), node => node.StartAsync());
            await LoseControllerAsync(round, "paused", PauseAsync, ContinueAsync);
            await LoseControllerAsync(round, "restarted", node => node.TerminateAsync(), node => node.StartAsync());
        }

        await stop.CancelAsync();
        await kcat;
        Assert.Equal(0, await kafkaJs.TerminateAsync());
        figures.TellAll();
        figures.Tell($"{acknowledged.Count} topics acknowledged");
        Assert.DoesNotContain(kafkaJs.Output.Lines, line => line.StartsWith("refused", StringComparison.Ordinal));
        foreach (var broker in cluster.Brokers)
        {
            await cluster.UntilAsync($"node {broker.Id} knows all topics", async () =>
            {
                await using var client = await broker.OpenAsync();
                return acknowledged.Except(await client.TopicsAsync()).Any() is false;
            });
        }

        void TakeDown(string line)
        {
            if (line.StartsWith(Created, StringComparison.Ordinal))
            {
                acknowledged.Enqueue(line.Split(' ')[1]);
            }
        }

        async Task LoseControllerAsync(
            int round, string how, Func<ClusterNode, Task> lose, Func<ClusterNode, Task> bringBack)
        {
            var topic = $"after-{how}-{round}";
            var active = await cluster.ActiveControllerAsync();
            await using var client = await cluster.Brokers.First().OpenAsync();
            figures.Add(
                $"controllers apart, without an active one ({how})",
                $"{round} controller {active.Id} {how}",
                await FailoverFigures.WithoutControllerAsync(client, topic, () => lose(active)));
            acknowledged.Enqueue(topic);
            await bringBack(active);
        }
    }

    private static Task PauseAsync(ClusterNode node)
    {
        node.Pause();
        return Task.CompletedTask;
    }

    private static Task ContinueAsync(ClusterNode node)
    {
        node.Continue();
        return Task.CompletedTask;
    }

    // A topic comes into being by being written to; kcat fails unless its record was acknowledged.
    private static async Task CreateByKcatAsync(
        ServerCluster cluster, ConcurrentQueue<string> acknowledged, CancellationToken stop)
    {
        for (var number = 0; !stop.IsCancellationRequested; number++)
        {
            await ExternalProgram.SucceedAsync(
                "kcat", ["-P", "-b", cluster.BootstrapServers, "-t", $"kcat-{number}"],
                Encoding.UTF8.GetBytes("first\n"));
            acknowledged.Enqueue($"kcat-{number}");
        }
    }
}
