using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Acls;

/// <summary>ACLs through the client, on a broker that asks them.</summary>
public sealed class AclAdminTests : IAsyncLifetime
{
    private static readonly AclBinding Acl = new(
        AclResourceType.Topic, "orders", AclPatternType.Literal, "User:alice", "*", AclOperation.Read,
        AclPermissionType.Allow);

    private readonly BrokerCluster _brokers = new(
        1,
        _ =>
        [
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
        ]);

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public ValueTask DisposeAsync() => _brokers.DisposeAsync();

    [Fact]
    public async Task ACLs_are_created_found_and_deleted()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _brokers.BootstrapServers });
        var others = Acl with
        {
            ResourceName = "or",
            PatternType = AclPatternType.Prefixed,
            Operation = AclOperation.All
        };

        await admin.CreateAclsAsync([Acl, others]);

        Assert.Equal([others, Acl], await admin.DescribeAclsAsync(new AclFilter()));
        Assert.Equal([Acl], await admin.DescribeAclsAsync(new AclFilter { Operation = AclOperation.Read }));
        Assert.Equal(
            2,
            (await admin.DescribeAclsAsync(
                new AclFilter { ResourceName = "orders", PatternType = AclPatternType.Match })).Count);
        Assert.Equal([others], await admin.DeleteAclsAsync(new AclFilter { PatternType = AclPatternType.Prefixed }));
        Assert.Equal([Acl], await admin.DescribeAclsAsync(new AclFilter()));
    }

    [Fact]
    public async Task What_can_be_no_ACL_is_refused_with_the_reason()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = _brokers.BootstrapServers });

        var refusal = await Assert.ThrowsAsync<KafkaException>(
            () => admin.CreateAclsAsync([Acl with { Principal = "alice" }]));

        Assert.Equal(ErrorCode.InvalidRequest, refusal.ErrorCode);
        Assert.Contains("User:alice", refusal.Message, StringComparison.Ordinal);
    }
}
