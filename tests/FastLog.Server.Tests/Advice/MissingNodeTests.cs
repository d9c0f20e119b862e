using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Server.Commands.Health;

namespace FastLog.Server.Tests.Advice;

/// <summary>Nodes are down or not registered, and the operator does what health says.</summary>
[Trait("Speed", "Slow")]
public sealed class MissingNodeTests
{
    [Fact]
    public async Task A_broker_is_down()
    {
        await using var cluster = new OperatedCluster(1, "min.insync.replicas=2");
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(2);
        await cluster.RunAsync("topic create both --replication-factor 2");
        await cluster.StopAsync(2);

        await cluster.UntilAdvisedAsync("brokers", "Start node 2");
        await cluster.UntilAdvisedAsync("no-leader", "Bring back broker 2.");
        foreach (var name in (string[])["offline", "under-min-isr", "under-replicated"])
        {
            await cluster.UntilAdvisedAsync(name, $"'fastlog topic describe --{name}'");
            await cluster.RunAsync($"topic describe --{name}");
        }

        await cluster.StartAsync(2);
        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_broker_is_gone_for_good()
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2, 3);
        await cluster.WriteAsync(1, 2);
        await cluster.StopAsync(2);

        await cluster.UntilAdvisedAsync("brokers", "'fastlog cluster unregister");
        await cluster.RunAsync("cluster drain 2 --execute");
        await cluster.RunAsync("cluster unregister 2");

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_running_broker_was_unregistered()
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(1, 2);
        await using var admin = new AdminClient(cluster.Options);
        await admin.UnregisterBrokerAsync(2);

        await cluster.UntilAdvisedAsync(2, "registration", "Restart it");
        await cluster.RestartAsync(2);

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task A_broker_is_shutting_down()
    {
        await using var cluster = new OperatedCluster(1);
        await cluster.StartAsync(1, 2);
        await cluster.WriteAsync(2, 1);
        await cluster.NodeOf(2).LeaveAsync();

        await cluster.UntilAdvisedAsync(2, "registration", "Start it again when it has stopped.");
        await cluster.UntilAdvisedAsync(2, "replicas", "Let them catch up");
        await cluster.RestartAsync(2);

        await cluster.UntilHealthyAsync();
    }

    [Fact]
    public async Task One_of_three_nodes_is_down()
    {
        await using var cluster = new OperatedCluster(3, "controlled.shutdown.enable=false");
        await cluster.StartAsync(1, 2, 3);
        await cluster.WriteAsync(2, 3);

        await cluster.StopAsync(3);
        await cluster.UntilAdvisedAsync("quorum", "Start node 3 before you stop another controller");
        await cluster.RunAsync("cluster quorum");
        // Node 1 is named too until it has fetched from a new leader, and whenever it stalls for two seconds.
        string[] advice =
            ["Start these if they are down, and let them catch up: 3.", "Wait until their other replicas are in sync."];
        await cluster.UntilAsync(
            async () => (await MayStopAsync()).Checks,
            checks => checks.Select(check => check.Advice).OfType<string>().SequenceEqual(advice));

        await cluster.StartAsync(3);
        await cluster.UntilHealthyAsync();
        await Wait.UntilAsync(async () => (await MayStopAsync()).Status == HealthStatus.Ok);

        Task<CheckReport> MayStopAsync() => SafeToStopCommand.CheckAsync(cluster.Options, 2, Wait.Timeout());
    }

    [Theory]
    [InlineData(true, "quorum|controller")]
    [InlineData(false, "controller")]
    public async Task One_of_two_controllers_is_down(bool isActive, string check)
    {
        await using var cluster = new OperatedCluster(2, "controlled.shutdown.enable=false");
        await cluster.StartAsync(1, 2);
        var (stopped, left) = cluster.NodeOf(1).Controller.IsActive == isActive ? (1, 2) : (2, 1);
        await cluster.StopAsync(stopped);

        // Which check fails depends on whether an election began before the active one was gone.
        await cluster.UntilAdvisedAsync(left, check, "a majority of the controllers runs");
        await cluster.StartAsync(stopped);

        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Fact]
    public async Task No_node_runs()
    {
        await using var cluster = new OperatedCluster(1);

        await cluster.UntilAdvisedAsync("brokers", "Check that the nodes run");
        await cluster.StartAsync(1);

        await cluster.UntilHealthyAsync(recordsCount: 0);
    }

    [Fact]
    public async Task New_topics_get_one_replica()
    {
        await using var cluster = new OperatedCluster(1, "default.replication.factor=1");
        await cluster.StartAsync(1, 2, 3);

        await cluster.UntilAdvisedAsync("new-topics", "Set default.replication.factor=3 on all nodes");
        await cluster.RunAsync("topic create asked --replication-factor 3");
        cluster.Properties.Add("default.replication.factor=3");
        await cluster.StopAsync(2, 3);
        await cluster.RestartAsync(1);
        await cluster.StartAsync(2, 3);
        await cluster.RunAsync("topic create t");

        await cluster.UntilHealthyAsync(recordsCount: 0);
        Assert.Equal([3, 3], cluster.NodeOf(1).Image.Topics.Select(topic => topic.Partitions[0].Isr.Length));
    }
}
