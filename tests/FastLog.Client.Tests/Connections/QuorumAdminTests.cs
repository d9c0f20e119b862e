using FastLog.Client.Tests.Fakes;
using FastLog.Protocol;

namespace FastLog.Client.Tests.Connections;

/// <summary>Questions about the metadata quorum and changes of it, asked of brokers and of controllers.</summary>
public sealed class QuorumAdminTests
{
    [Fact]
    public async Task Controllers_name_the_active_one_and_it_is_asked()
    {
        await using var cluster = new FakeCluster(brokersCount: 3) { AreControllers = true };
        await using var admin = new AdminClient(OfControllers(cluster.Brokers[0].EndPoint.ToString()));

        var quorum = await admin.DescribeQuorumAsync();

        Assert.Equal((3, 3), (quorum.LeaderId, quorum.Voters.Count));
        Assert.Equal(
            new ControllerListener("CONTROLLER", new BrokerEndpoint("h", 9002)),
            Assert.Single(quorum.Nodes.Single(node => node.NodeId == 2).Listeners));
        var described = await admin.DescribeClusterAsync();
        Assert.Equal(("fake", 3, 3), (described.ClusterId, described.ControllerId, described.Brokers.Count));
    }

    [Fact]
    public async Task Versions_come_from_any_node_that_tells_them()
    {
        await using var cluster = new FakeCluster(brokersCount: 3) { AreControllers = true };
        await using var admin = new AdminClient(OfControllers(cluster.Brokers[0].EndPoint.ToString()));
        Assert.Empty(await admin.ListVersionsAsync());

        cluster.Brokers[1].SoftwareVersion = "1.2.0";

        Assert.Equal(KeyValuePair.Create(2, "1.2.0"), Assert.Single(await admin.ListVersionsAsync()));
    }

    [Fact]
    public async Task Voters_are_added_and_removed()
    {
        await using var cluster = new FakeCluster(brokersCount: 2) { AreControllers = true };
        await using var admin = new AdminClient(OfControllers(cluster.BootstrapServers));
        var directory = Guid.NewGuid();

        await admin.AddRaftVoterAsync(7, directory, [new("CONTROLLER", new BrokerEndpoint("host7", 9093))]);
        await admin.RemoveRaftVoterAsync(1, directory);

        var added = cluster.AddedVoter!;
        Assert.Equal((null, 7, directory), (added.ClusterId, added.VoterId, added.VoterDirectoryId));
        var listener = Assert.Single(added.Listeners);
        Assert.Equal(("CONTROLLER", "host7", 9093), (listener.Name, listener.Host, listener.Port));
        var removed = cluster.RemovedVoter!;
        Assert.Equal((null, 1, directory), (removed.ClusterId, removed.VoterId, removed.VoterDirectoryId));
    }

    [Fact]
    public async Task A_broker_that_is_gone_is_forgotten_once()
    {
        await using var cluster = new FakeCluster();
        await using var admin = new AdminClient(OfBrokers(cluster));

        await admin.UnregisterBrokerAsync(1);

        var unknown = await Assert.ThrowsAsync<KafkaException>(() => admin.UnregisterBrokerAsync(9));
        Assert.Equal(ErrorCode.BrokerIdNotRegistered, unknown.ErrorCode);
        Assert.Equal(
            $"broker 9: {ErrorCode.BrokerIdNotRegistered.Message()} (BROKER_ID_NOT_REGISTERED)", unknown.Message);
    }

    [Fact]
    public async Task A_broker_takes_changes_when_the_one_to_send_them_to_has_died()
    {
        await using var cluster = new FakeCluster(brokersCount: 3);
        await using var admin = new AdminClient(OfBrokers(cluster));
        await cluster.Brokers[^1].DisposeAsync();

        await admin.CreateTopicAsync(new NewTopic("t", 1));

        Assert.NotNull(cluster.Topic("t"));
    }

    [Fact]
    public async Task Who_names_a_broker_as_a_controller_is_told_so()
    {
        await using var cluster = new FakeCluster();
        await using var admin = new AdminClient(OfControllers(cluster.BootstrapServers));

        var refused = await Assert.ThrowsAsync<KafkaException>(() => admin.DescribeQuorumAsync());

        Assert.Equal($"{cluster.BootstrapServers} is a broker listener, not a controller listener", refused.Message);
    }

    [Fact]
    public async Task Who_names_a_controller_as_a_broker_is_told_so()
    {
        await using var cluster = new FakeCluster { AreControllers = true };
        await using var admin = new AdminClient(OfBrokers(cluster));

        var refused = await Assert.ThrowsAsync<KafkaException>(() => admin.ListTopicsAsync());

        Assert.Equal(
            $"{cluster.BootstrapServers} is a controller listener, but this request needs a broker",
            refused.Message);
    }

    private static ClientOptions OfControllers(string controllers) =>
        new() { BootstrapControllers = controllers, RetryBackoffMs = 1 };

    private static ClientOptions OfBrokers(FakeCluster cluster) =>
        new() { BootstrapServers = cluster.BootstrapServers, RetryBackoffMs = 1 };
}
