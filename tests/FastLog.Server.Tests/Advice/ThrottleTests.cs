using FastLog.Client;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Advice;

/// <summary>A throttle holds work back, and the operator raises it as health says.</summary>
[Trait("Speed", "Slow")]
public sealed class ThrottleTests
{
    private const string Fast = "1000000000";

    [Theory]
    [InlineData("leader", 1)]
    [InlineData("follower", 2)]
    public async Task A_replica_cannot_catch_up(string side, int brokerId)
    {
        const int Count = 8;
        var key = $"{side}.replication.throttled.rate";
        await using var cluster = new OperatedCluster(1, "replication.quota.window.num=1000");
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(1, 2);
        await cluster.RunAsync($"config set {side}.replication.throttled.replicas=* --topic t");
        await cluster.RunAsync($"config set {key}=1 --broker {brokerId}");
        await cluster.StopAsync(2);
        await ProduceAsync(cluster, Count, 500_000);
        await cluster.StartAsync(2);

        await cluster.UntilAdvisedAsync("throttle", $"'fastlog config set {key}=BYTES --broker {brokerId}'");
        await cluster.RunAsync($"config set {key}={Fast} --broker {brokerId}");

        await cluster.UntilHealthyAsync(OperatedCluster.RecordsCount + Count);
        var report = await ClusterHealthCommand.CheckAsync(cluster.Options, Wait.Timeout());
        Assert.DoesNotContain(report.Checks, check => check.Name == "throttle");
    }

    [Theory]
    [InlineData("log.cleaner.io.max.bytes.per.second", "cleanup.policy=compact")]
    [InlineData("remote.log.manager.copy.max.bytes.per.second", "remote.storage.enable=true")]
    public async Task Closed_segments_wait(string key, string config)
    {
        await using var cluster = new OperatedCluster(
            1,
            $"{key}=1",
            "fastlog.remote.storage.url=file:///store",
            "remote.log.manager.task.interval.ms=5",
            "log.cleaner.backoff.ms=10");
        cluster.DiskOf(1).CreateDirectory("/store");
        await cluster.StartAsync(1);
        await cluster.RunAsync($"topic create t --config {config} --config segment.bytes=1048576");
        await ProduceAsync(cluster, count: 4, sizeInBytes: 600_000);

        await cluster.UntilAdvisedAsync("throttle", $"'fastlog config set {key}=BYTES --broker 1'");
        await cluster.RunAsync($"config set {key}={Fast} --broker 1");

        var log = cluster.NodeOf(1).LogDirectories[0].Find(new("t", 0))!;
        await Wait.UntilAsync(() => log.SizeInBytes < 4 * 600_000
            || cluster.NodeOf(1).Image.FindTopic("t")!.Remote?.LogOf(0).EndOffset == 3);
    }

    private static async Task ProduceAsync(OperatedCluster cluster, int count, int sizeInBytes)
    {
        await using var producer = new Producer(new() { BootstrapServers = cluster.Servers });
        for (var i = 0; i < count; i++)
        {
            await producer.ProduceAsync("t", new ProducerRecord { Key = new byte[1], Value = new byte[sizeInBytes] });
        }
    }
}
