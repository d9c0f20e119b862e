namespace FastLog.Configs.Tests;

public sealed class ClusterRolesTests
{
    private const string Three = "controller.quorum.voters=1@a:9093,2@b:9093,3@[::1]:9093";

    private const string Controller = "process.roles=controller\nlisteners=C://h:9093\ncontroller.listener.names=C";

    [Fact]
    public void Without_any_key_a_node_is_a_cluster_by_itself_and_listens_for_no_other()
    {
        var config = Parse("");

        Assert.True(config is { IsBroker: true, IsController: true, Quorum.IsOfOne: true, ClusterId: null });
        Assert.Empty(config.ControllerListeners);
        Assert.Null(config.ControllerListenerName);
        Assert.Equal("PLAINTEXT", config.InterBrokerListenerName);
        Assert.Equal(config.LogDirs[0], config.MetadataLog.Directory);
    }

    [Fact]
    public void A_node_of_both_roles_is_one_voter_of_several()
    {
        var config = Parse(
            $"node.id=2\n{Three}\nlisteners=PLAINTEXT://b:9092,C://b:9093\ncontroller.listener.names=C\n"
            + "controller.quorum.election.timeout.ms=700\nmetadata.log.dir=/meta\ncluster.id=ThreeNodeStaticAAAAAAA");

        Assert.True(config is { IsBroker: true, IsController: true, Quorum.IsOfOne: false });
        Assert.Equal(
            ["1 a:9093", "2 b:9093", "3 [::1]:9093"],
            config.Quorum.Voters.Select(voter => $"{voter.NodeId} {voter.Address}"));
        Assert.Equal("C://b:9093", Assert.Single(config.ControllerListeners).ToString());
        Assert.Equal("PLAINTEXT://b:9092", Assert.Single(config.Listeners).ToString());
        Assert.Equal(700, config.Quorum.ElectionTimeoutMs);
        Assert.Equal("/meta", config.MetadataLog.Directory);
        Assert.Equal("ThreeNodeStaticAAAAAAA", config.ClusterId);
    }

    [Fact]
    public void A_controller_alone_has_no_listener_for_clients()
    {
        var config = Parse($"{Controller}\n{Three}");

        Assert.True(config is { IsBroker: false, IsController: true });
        Assert.Empty(config.Listeners);
        Assert.Empty(config.AdvertisedListeners);
        Assert.Equal("C://h:9093", Assert.Single(config.AdvertisedControllerListeners).ToString());
        Assert.Null(config.InterBrokerListenerName);
    }

    [Theory]
    [InlineData("1@a:7000,2@b:7001", "C://:9093,D://:9094", "C://b:7001 D://box:9094")]
    [InlineData("1@127.0.0.1:7000,2@127.0.0.1:7001", "C://0.0.0.0:9093", "C://127.0.0.1:7001")]
    [InlineData("2@b:9093", "C://:9093", "C://b:9093")]
    [InlineData("2@127.0.0.1:9093", "C://:9093", "C://box:9093")]
    [InlineData("2@0.0.0.0:9093", "C://:9093", "C://box:9093")]
    [InlineData("1@a:9093,2@b:9093", "C://own:9093", "C://own:9093")]
    [InlineData("1@a:9093,2@b:9093", "C://:9093\nadvertised.listeners=C://told:9093", "C://told:9093")]
    public void A_static_voter_on_every_interface_advertises_the_address_that_the_voters_name(
        string voters, string listeners, string expected)
    {
        var config = Parse(
            $"node.id=2\nprocess.roles=controller\ncontroller.quorum.voters={voters}\n"
            + $"controller.listener.names=C,D\nlisteners={listeners}");

        Assert.Equal(expected, string.Join(' ', config.AdvertisedControllerListeners));
    }

    [Fact]
    public void A_broker_alone_finds_its_controllers_and_has_no_listener_for_them()
    {
        var config = Parse($"node.id=4\nprocess.roles=broker\n{Three}\ncontroller.listener.names=C");

        Assert.True(config is { IsBroker: true, IsController: false, Quorum.IsOfOne: false });
        Assert.Empty(config.ControllerListeners);
        Assert.Equal("C", config.ControllerListenerName);
    }

    [Theory]
    [InlineData("localhost:9093", true)]
    [InlineData("h:9093", true)]
    [InlineData("localhost:9094", false)]
    [InlineData("other:9093", false)]
    [InlineData("localhost:9093,other:9093", false)]
    public void A_bootstrap_server_is_this_node_when_it_is_its_own_listener(string servers, bool isOfOne) =>
        Assert.Equal(isOfOne, Parse($"{Controller}\ncontroller.quorum.bootstrap.servers={servers}").Quorum.IsOfOne);

    [Theory]
    [InlineData(
        "process.roles=controller\nlisteners=C://:1\ncontroller.listener.names=C",
        "controller.quorum.voters: no voter is given (expected id@host:port of every controller)")]
    [InlineData(
        "process.roles=controller\ncontroller.quorum.voters=1@a:1",
        "listeners: PLAINTEXT is a client listener, but this node is only a controller (expected only names from "
        + "controller.listener.names)")]
    [InlineData(
        "controller.quorum.voters=2@a:1",
        "controller.quorum.voters: this node, 1, is a controller but not among the voters (expected 1@host:port too)")]
    [InlineData(
        "controller.quorum.voters=1@a:1,1@b:1",
        "controller.quorum.voters: voter 1 is listed twice (expected each id once)")]
    [InlineData(
        "controller.quorum.voters=1@a:1,2@b:1",
        "controller.listener.names: no listener is given (expected a listener name, such as CONTROLLER)")]
    [InlineData(
        "controller.quorum.voters=1@a:1,2@b:1\ncontroller.listener.names=C",
        "controller.listener.names: C is not a listener (expected a name from listeners)")]
    [InlineData(
        "process.roles=broker\ncontroller.quorum.voters=1@a:1",
        "controller.quorum.voters: this node, 1, is listed as a voter but is only a broker (expected other nodes, or "
        + "controller in process.roles)")]
    [InlineData(
        "process.roles=broker\ncontroller.quorum.voters=2@a:1",
        "controller.listener.names: no listener is given (expected a listener name, such as CONTROLLER)")]
    [InlineData(
        "process.roles=broker\ncontroller.quorum.voters=2@a:1\nlisteners=PLAINTEXT://:1,C://:2\n"
        + "controller.listener.names=C",
        "listeners: C is a controller listener, but this node is only a broker (expected no name from "
        + "controller.listener.names)")]
    [InlineData("cluster.id=my own", "cluster.id: 'my own' is not an id (expected one word)")]
    public void What_contradicts_itself_is_one_clear_line(string text, string expected) =>
        Assert.Equal(expected, Assert.Throws<ConfigException>(() => Parse(text)).Message);

    [Fact]
    public void A_session_that_one_late_heartbeat_ends_is_warned_of() =>
        Assert.StartsWith(
            "broker.heartbeat.interval.ms: 2000 is more than half of broker.session.timeout.ms (3000)",
            Assert.Single(BrokerConfig.Parse(ServerProperties.Parse("broker.session.timeout.ms=3000"), "box").Warnings),
            StringComparison.Ordinal);

    private static BrokerConfig Parse(string text) => BrokerConfig.Parse(ServerProperties.Parse(text), "box").Config;
}
