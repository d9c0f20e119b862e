using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;

namespace FastLog.Interop.Replicas;

/// <summary>Two brokers, of which the first is the only controller too, and goes down.</summary>
public sealed class OnlyControllerTests(SharedCluster shared) : IClassFixture<SharedCluster>
{
    [Fact]
    public async Task It_fetches_what_a_power_cut_took_from_a_log_that_it_led()
    {
        const string Topic = "unsynced";
        var cluster = await TakeAsync();
        var controller = cluster.Node(1);
        await cluster.CreateTopicOnAsync(Topic, [1, 2], "min.insync.replicas=2", $"flush.messages={long.MaxValue}");
        var keys = await cluster.WriteAsync(Topic, count: 100);

        await controller.KillAsync();
        var segment = controller.Segment(Topic);
        FileDamage.Shorten(segment.FullName, segment.Length / 10);
        await controller.StartAsync();

        await cluster.UntilServedAsync(Topic, keys);
        await cluster.UntilStoredEverywhereAsync(Topic, keys);
    }

    [Fact]
    public async Task It_leads_again_after_a_clean_restart_where_it_has_the_only_replica()
    {
        const string Topic = "alone";
        var cluster = await TakeAsync();
        await cluster.CreateTopicOnAsync(Topic, [1]);
        var keys = await cluster.WriteAsync(Topic, count: 1);

        await cluster.Node(1).TerminateAsync();
        await cluster.Node(1).StartAsync();

        await cluster.UntilServedAsync(Topic, keys);
    }

    [Fact]
    public async Task The_other_broker_acknowledges_writes_to_idle_partitions_after_it_has_stopped_in_order()
    {
        var cluster = await TakeAsync();
        await cluster.CreateTopicOnAsync("idle-led", [1, 2], "min.insync.replicas=1");
        await cluster.CreateTopicOnAsync("idle-followed", [2, 1], "min.insync.replicas=1");
        await using var producer = cluster.OpenProducer();
        await producer.WriteAsync("idle-led", "before", "the stop");
        await producer.WriteAsync("idle-followed", "before", "the stop");

        await cluster.Node(1).TerminateAsync();

        Assert.Equal(1, await producer.WriteAsync("idle-led", "after", "the stop"));
        Assert.Equal(1, await producer.WriteAsync("idle-followed", "after", "the stop"));
    }

    private Task<ServerCluster> TakeAsync() => shared.TakeAsync(() => ServerCluster.StartWithOneControllerAsync(2));
}
