using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Tests.Control;

public sealed class ChangeDescriberTests
{
    private readonly TestCluster _cluster = new(brokers: 3);
    private BrokerConfig _file = FileWith();

    [Fact]
    public void No_secret_of_a_config_a_token_or_a_mirror_is_described()
    {
        var password = new ConfigRecord { ResourceType = 4, ResourceName = "1", Value = "s" };
        password.Name = "ssl.key.password";
        var login = new ConfigRecord { ResourceType = 4, ResourceName = "1", Value = "s" };
        login.Name = "listener.name.internal.plain.sasl.jaas.config";
        var token = new DelegationTokenRecord { Owner = "User:ann", TokenId = "s" };
        var mirror = new MirrorRecord { MirrorId = Guid.NewGuid(), Name = "m", BootstrapServers = "old:9092" };
        mirror.Properties.Add(new() { Name = "sasl.password", Value = "s" });

        Assert.Equal(
            [
                $"config-changed broker 1: ssl.key.password=[hidden]; {login.Name}=[hidden]",
                "token-changed user ann: token created",
                "mirror-changed mirror m: created for old:9092",
            ],
            Make(password, login, token, mirror));
        Assert.Equal(
            ["config-changed broker 1: ssl.key.password deleted", "token-changed user ann: token expired"],
            Make(
                new ConfigRecord { ResourceType = 4, ResourceName = "1", Name = password.Name, Value = null },
                new RemoveDelegationTokenRecord { TokenId = "s" }));
    }

    [Fact]
    public void A_deleted_ACL_is_described_as_it_was()
    {
        var id = Guid.NewGuid();
        Make(AclImage.ToRecord(
            id,
            new(AclResourceType.Group, "shop.", AclPatternType.Prefixed, "User:a", "*", AclOperation.Read,
                AclPermissionType.Deny)));

        Assert.Equal(
            ["acl-deleted group shop.: deny User:a to read from *; by prefix"],
            Make(new RemoveAccessControlEntryRecord { Id = id }));
    }

    [Fact]
    public void A_reassignment_and_its_cancellation_name_the_replicas()
    {
        _cluster.Create(new NewTopic { Name = "t", Assignments = [new(0, [1, 2])] });

        Assert.Equal(["partitions-reassigned topic t: partition 0: from 1,2 to 1,3"], Reassign([1, 3]));
        Assert.Equal(["partitions-reassigned topic t: partition 0: from 1,3 to 1,2"], Reassign(null));

        List<string> Reassign(int[]? brokers) => Make(
            [.. _cluster.State.AlterReassignments(_cluster.Image, [new("t", 0, brokers)]).Records
                .Select(one => one.Record)]);
    }

    [Fact]
    public void The_plan_of_automatic_balancing_is_described_only_when_a_client_changes_it()
    {
        var plan = new ConfigRecord { ResourceType = 4, ResourceName = "", Name = "auto.balance.plan", Value = null };
        var ofClient = new ChangeDescriber(_cluster.Image, new("User:ann", "10.0.0.1", "admin"), _file);

        Assert.Equal(
            ["auto.balance.plan deleted"], Assert.Single(ofClient.Describe([RecordVersions.Versioned(plan)])).Details);
        Assert.Empty(Make(plan));
    }

    [Fact]
    public void A_first_override_names_the_value_that_was_inherited_and_where_from()
    {
        Assert.Equal("retention.ms=1 (was 604800000, by default)", OfNewTopic("a"));

        _file = FileWith("log.retention.hours=1");
        Assert.Equal("retention.ms=1 (was 3600000, from the file of broker 1)", OfNewTopic("b"));
        Assert.Equal("log.retention.ms=7", Set(4, "2", "log.retention.ms", "7"));
        Set(4, "2", "log.retention.ms", null);
        Assert.Equal(
            "log.retention.ms=30 (was 3600000, from the file of broker 1)", Set(4, "", "log.retention.ms", "30"));
        Assert.Equal("retention.ms=1 (was 30, from all brokers)", OfNewTopic("c"));
        Assert.Equal("log.retention.ms=20 (was 30, from all brokers)", Set(4, "3", "log.retention.ms", "20"));
        Assert.Equal("retention.ms=1 (was 30, from all brokers, or 20, from broker 3)", OfNewTopic("d"));

        Assert.Equal("retention.ms=2 (was 1)", Set(2, "d", "retention.ms", "2"));
        Assert.Equal("delete.topic.enable=false (was true, by default)", Set(2, "d", "delete.topic.enable", "false"));
        Assert.Equal(
            "share.delivery.count.limit=3 (was 5, by default)", Set(32, "g", "share.delivery.count.limit", "3"));
        Assert.Equal("interval.ms=500", Set(16, "new", "interval.ms", "500"));
    }

    [Fact]
    public void A_dedicated_controller_does_not_take_its_file_for_that_of_the_brokers()
    {
        _file = FileWith(
            "process.roles=controller",
            "listeners=CONTROLLER://127.0.0.1:9093",
            "controller.listener.names=CONTROLLER",
            "controller.quorum.voters=1@127.0.0.1:9093",
            "log.retention.hours=1");

        Assert.Equal("retention.ms=1 (was 604800000, by default, unless a broker's file sets it)", OfNewTopic("a"));
    }

    private static BrokerConfig FileWith(params string[] properties) =>
        BrokerConfig.Parse(ServerProperties.Empty.With(["node.id=1", .. properties]), "localhost").Config;

    private string OfNewTopic(string name)
    {
        _cluster.Create(new NewTopic { Name = name, Assignments = [new(0, [1])] });
        return Set(2, name, "retention.ms", "1");
    }

    private string Set(sbyte type, string name, string key, string? value) =>
        Assert.Single(Make(new ConfigRecord { ResourceType = type, ResourceName = name, Name = key, Value = value }))
            .Split(": ", 2)[1];

    private List<string> Make(params IMetadataRecord[] records)
    {
        var versioned = records.Select(RecordVersions.Versioned).ToList();
        var changes = new ChangeDescriber(_cluster.Image, Author.OfNode("test"), _file).Describe(versioned);
        _cluster.Apply(versioned);
        return changes.ConvertAll(
            one => $"{one.Kind} {one.ResourceType} {one.Resource}: {string.Join("; ", one.Details)}");
    }
}
