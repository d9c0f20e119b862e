using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>A broker that asks an authorizer. Whoever connects without a name is a super user.</summary>
public sealed class GuardedBroker : IAsyncLifetime
{
    /// <summary>The listener of the controller.</summary>
    public const string Controller = "CONTROLLER";

    /// <summary>The listener for clients.</summary>
    public const string Clients = "PLAINTEXT";

    private TestBroker _broker = null!;
    private TestClient _admin = null!;

    internal TestBroker Broker => _broker;

    internal RecordingLogger Log { get; } = new();

    /// <summary>A super user's connection.</summary>
    internal TestClient Admin => _admin;

    public async ValueTask InitializeAsync()
    {
        string[] properties =
        [
            $"listeners={Clients}://127.0.0.1:0,{Controller}://127.0.0.1:0",
            $"controller.listener.names={Controller}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:root;User:ANONYMOUS",
            "offsets.topic.num.partitions=1",
            "transaction.state.log.num.partitions=1",
            "share.coordinator.state.topic.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
            "delegation.token.secret.key=only-for-tests",
        ];
        _broker = await TestBroker.StartAsync(new PosixFileSystem(), _ => properties, log: Log);
        _admin = _broker.Connect();
    }

    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        await _broker.DisposeAsync();
    }

    /// <summary>A connection of a user of this name.</summary>
    internal TestClient ConnectAs(string user, string listener = Clients)
    {
        var client = new TestClient(_broker.Server.EndPoints.Single(bound => bound.Name == listener).EndPoint);
        // Once it has answered, the connection has its state.
        client.Send(new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" }, 3);
        var connection = _broker.Server.Connections.Single(
            one => one.ListenerName == listener && one.RemoteEndPoint.Port == client.LocalEndPoint.Port);
        ((ConnectionState)connection.State!).Principal = new KafkaPrincipal(KafkaPrincipal.UserType, user);
        return client;
    }

    /// <summary>Creates ACLs, which must be taken.</summary>
    internal void Allow(params AclBinding[] acls)
    {
        var request = new CreateAclsRequest();
        foreach (var acl in acls)
        {
            Describe(request.Creations.Add(), acl);
        }

        Assert.All(_admin.Send(request, 3).Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));
    }

    internal static void Describe(CreateAclsRequest.AclCreation entry, AclBinding acl)
    {
        (entry.ResourceType, entry.ResourceName) = ((sbyte)acl.ResourceType, acl.ResourceName);
        (entry.ResourcePatternType, entry.Principal, entry.Host) = ((sbyte)acl.PatternType, acl.Principal, acl.Host);
        (entry.Operation, entry.PermissionType) = ((sbyte)acl.Operation, (sbyte)acl.Permission);
    }
}
