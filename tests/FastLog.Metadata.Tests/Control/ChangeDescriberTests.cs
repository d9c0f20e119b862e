using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Metadata.Tests.Control;

public sealed class ChangeDescriberTests
{
    private readonly TestCluster _cluster = new(brokers: 3);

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
        var ofClient = new ChangeDescriber(_cluster.Image, new("User:ann", "10.0.0.1", "admin"));

        Assert.Equal(
            ["auto.balance.plan deleted"], Assert.Single(ofClient.Describe([RecordVersions.Versioned(plan)])).Details);
        Assert.Empty(Make(plan));
    }

    private List<string> Make(params IMetadataRecord[] records)
    {
        var versioned = records.Select(RecordVersions.Versioned).ToList();
        var changes = new ChangeDescriber(_cluster.Image, Author.OfNode("test")).Describe(versioned);
        _cluster.Apply(versioned);
        return changes.ConvertAll(
            one => $"{one.Kind} {one.ResourceType} {one.Resource}: {string.Join("; ", one.Details)}");
    }
}
