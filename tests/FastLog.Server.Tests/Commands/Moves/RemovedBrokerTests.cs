using FastLog.Client;
using FastLog.Protocol;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Moves;

public sealed class RemovedBrokerTests
{
    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_broker_that_a_deleted_topic_needs_is_drained_but_leaves_only_if_the_operator_agrees()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var cluster = new BrokerCluster(3, _ => []);
        await cluster.InitializeAsync();
        await using var admin = new AdminClient(new() { BootstrapServers = cluster.BootstrapServers });
        await CreateAsync("alone", 3);
        await CreateAsync("pair", 2, 3);
        await CreateAsync("live", 3);
        await cluster.AgreeAsync();
        await admin.DeleteTopicAsync("alone");
        await admin.DeleteTopicAsync("pair");
        await cluster.AgreeAsync();

        var together = await RunAsync("topic list --needing-broker=2 --needing-broker=3");
        var drain = await RunAsync("cluster drain 3 --execute");
        await cluster.AgreeAsync();

        Assert.Matches("(?s)alone.*pair", together.Output);
        Assert.Equal(1, drain.ExitCode);
        Assert.Contains("alone", drain.Errors, StringComparison.Ordinal);
        Assert.DoesNotContain("pair", drain.Errors, StringComparison.Ordinal);
        Assert.False(cluster[1].Image.FindPartition("live", 0)!.HasReplica(3));
        Assert.Equal(0, (await RunAsync("cluster drain 3 --execute --ignore-deleted-topics")).ExitCode);

        // Broker 3 is cordoned by now, so its replica is no reason to let broker 2 go too.
        Assert.Equal("pair", Assert.Single(await admin.ListDeletedTopicsNeedingAsync([2])).Name);

        await cluster.StopAsync(3);
        await Wait.UntilAsync(() => cluster.ActiveId != 0);
        var refused = await Assert.ThrowsAsync<KafkaException>(() => admin.UnregisterBrokerAsync(3));

        Assert.Equal(ErrorCode.PolicyViolation, refused.ErrorCode);
        Assert.Contains("broker 3: alone.", refused.Message, StringComparison.Ordinal);
        Assert.Equal(1, (await RunAsync("cluster unregister 3")).ExitCode);
        Assert.Equal(0, (await RunAsync("cluster unregister 3 --ignore-deleted-topics")).ExitCode);
        await Wait.UntilAsync(() => cluster[1].Image.FindBroker(3) is null);

        Task CreateAsync(string name, params int[] replicas) =>
            admin.CreateTopicAsync(new(name) { Replicas = [replicas] });

        Task<(int ExitCode, string Output, string Errors)> RunAsync(string line) =>
            new Executable(scratch.Path).RunAsync($"fastlog {line} -b {cluster.BootstrapServers}");
    }
}
