namespace FastLog.Embedded.Tests;

[Trait("Speed", "Slow")]
public sealed class EmbeddedClusterTests : OtherSystem
{
    [Fact]
    public async Task No_record_is_lost_when_leaders_are_killed_and_stopped_and_then_all_are_killed()
    {
        await using var broker = await StartAsync(options =>
        {
            options.NodesCount = 3;
            options.Topics.Add(new("t"));
        });
        var config = Clients.ConfigOf(broker);
        await Clients.ProduceAsync(config, "t", "0");

        var killed = await broker.LeaderOfAsync("t");
        await killed.KillAsync();
        Assert.NotSame(killed, await broker.LeaderOfAsync("t"));
        await Clients.ProduceAsync(config, "t", "1");
        await killed.StartAsync();
        await broker.WaitUntilInSyncAsync();
        Assert.Contains(killed.Id, killed.Image!.FindPartition("t", 0)!.Isr);

        await (await broker.LeaderOfAsync("t")).StopAsync();
        await Clients.ProduceAsync(config, "t", "2");

        await Task.WhenAll(broker.Nodes.Select(node => node.KillAsync()));
        await Task.WhenAll(broker.Nodes.Select(node => node.StartAsync()));
        Assert.Equal(["0", "1", "2"], await Clients.ConsumeAsync(config, "t", 3));

        // One node is no majority, and disposing ends its wait for one.
        await Task.WhenAll(broker.Nodes.Select(node => node.KillAsync()));
        var alone = broker.Nodes[0].StartAsync();
        await broker.DisposeAsync();
        Assert.True(await Record.ExceptionAsync(() => alone) is OperationCanceledException or ObjectDisposedException);
    }
}
