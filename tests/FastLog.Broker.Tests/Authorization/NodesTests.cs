using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Hosting;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Security;
using FastLog.Security.Authorization;
using FastLog.Testing.Brokers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>Two nodes that are no super users to each other, but may be nodes and nothing else.</summary>
[Trait("Speed", "Slow")]
public sealed class NodesTests : IAsyncLifetime
{
    private static readonly AclBinding ToBeNodes = new(
        AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, KafkaPrincipal.Anonymous.ToString(),
        "*",
        AclOperation.ClusterAction, AclPermissionType.Allow);

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly ReservedPorts _ports = new(1);
    private NodeHost _first = null!;
    private TestClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _first = await StartAsync(1, NullLoggerFactory.Instance);
        _admin = ConnectAs(_first, "root");
    }

    public async ValueTask DisposeAsync()
    {
        _admin.Dispose();
        await _first.DisposeAsync();
        _ports.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task A_broker_that_may_not_be_a_node_does_not_start_and_says_why()
    {
        var log = new RecordingLogger();

        await Assert.ThrowsAsync<IOException>(() => StartAsync(2, log, "initial.broker.registration.timeout.ms=2000"));

        Assert.Contains(log.Lines, line => line.StartsWith(
            "Node 1 denies this node's requests", StringComparison.Ordinal));
    }

    [Fact]
    public void A_pulse_takes_the_right_to_be_a_node_and_that_shows_no_controllers()
    {
        var pulse = new DescribeClusterRequest { Pulse = new NodePulse { NodeId = 2 }.ToArray(0) };
        using var broker = new TestClient(_first.EndPoints[0].EndPoint);
        using var controller = new TestClient(_first.EndPoints[^1].EndPoint);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, broker.Send(pulse, 2).ErrorCode);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, controller.Send(pulse, 2).ErrorCode);

        Allow(ToBeNodes);

        Assert.Equal(ErrorCode.None, broker.Send(pulse, 2).ErrorCode);
        Assert.Equal(ErrorCode.None, controller.Send(pulse, 2).ErrorCode);
        Assert.Equal(
            ErrorCode.ClusterAuthorizationFailed,
            controller.Send(new DescribeClusterRequest { EndpointType = 2 }, 2).ErrorCode);
    }

    [Fact]
    public void Versions_take_the_right_to_describe_the_cluster()
    {
        var request = new DescribeClusterRequest { IncludeBuilds = true };
        using var client = new TestClient(_first.EndPoints[0].EndPoint);
        Assert.Empty(client.Send(request, 2).Builds);

        Allow(ToBeNodes with { Operation = AclOperation.Describe });

        Assert.Equal(1, Assert.Single(client.Send(request, 2).Builds).NodeId);
    }

    [Fact]
    public async Task To_be_a_node_takes_one_right_and_gives_no_other()
    {
        Allow(ToBeNodes);
        await using var second = await StartAsync(2, NullLoggerFactory.Instance);

        // Records reach the disks of both.
        var creation = new CreateTopicsRequest();
        var topic = creation.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", 2, 2);
        Wait.Until(
            () => _admin.Send(creation, 7).Topics[0].ErrorCode is ErrorCode.None or ErrorCode.TopicAlreadyExists);
        Wait.Until(() => Partition(0).Isr.Length == 2 && Partition(1).Isr.Length == 2);
        var ledByFirst = Partition(0).Leader == 1 ? 0 : 1;
        Assert.Equal(0, _admin.Produce("t", TestBatch.Of("v"), ledByFirst));

        // Whoever connects as nodes do may read nothing.
        using var stranger = new TestClient(_first.EndPoints[0].EndPoint);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, stranger.FetchOne("t", 0, partition: ledByFirst).ErrorCode);

        // The broker makes the coordinators' topics itself, and takes producer ids, for those who may create nothing.
        Allow(
            new AclBinding(
                AclResourceType.Group, "g", AclPatternType.Literal, "User:alice", "*", AclOperation.Read,
                AclPermissionType.Allow),
            new AclBinding(
                AclResourceType.Topic, "a", AclPatternType.Prefixed, "User:alice", "*", AclOperation.Write,
                AclPermissionType.Allow));
        using var alice = ConnectAs(second, "alice");
        Wait.Until(() => alice.Send(new FindCoordinatorRequest { Key = "g" }, 3).ErrorCode == ErrorCode.None);
        Wait.Until(
            () => alice.Send(new InitProducerIdRequest { TransactionalId = null }, 4).ErrorCode == ErrorCode.None);

        // What a broker hands on for her is hers to ask.
        topic.Name = "a-topic";
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, alice.Send(creation, 7).Topics[0].ErrorCode);
        Allow(new AclBinding(
            AclResourceType.Topic, "a", AclPatternType.Prefixed, "User:alice", "127.0.0.1", AclOperation.Create,
            AclPermissionType.Allow));
        Assert.Equal(ErrorCode.None, alice.Send(creation, 7).Topics[0].ErrorCode);
    }

    private PartitionImage Partition(int index) => _first.Server.Image.FindPartition("t", index)!;

    private static TestClient ConnectAs(NodeHost node, string user)
    {
        var client = new TestClient(node.EndPoints[0].EndPoint);
        client.Send(new ApiVersionsRequest { ClientSoftwareName = "t", ClientSoftwareVersion = "1" }, 3);
        var connection = node.Server.Connections.Single(
            connection => connection.RemoteEndPoint.Port == client.LocalEndPoint.Port);
        ((ConnectionState)connection.State!).Principal = new KafkaPrincipal(KafkaPrincipal.UserType, user);
        return client;
    }

    private void Allow(params AclBinding[] acls)
    {
        var request = new CreateAclsRequest();
        foreach (var acl in acls)
        {
            GuardedBroker.Describe(request.Creations.Add(), acl);
        }

        Assert.All(_admin.Send(request, 3).Results, result => Assert.Equal(ErrorCode.None, result.ErrorCode));
    }

    private Task<NodeHost> StartAsync(int id, ILoggerFactory loggers, params string[] more) => NodeHost.StartAsync(
        Path.Combine(_scratch.Path, $"node-{id}"),
        [
            $"node.id={id}",
            "cluster.id=GuardedNodesAAAAAAAAAA",
            $"controller.quorum.voters=1@127.0.0.1:{_ports[0]}",
            "controller.listener.names=CONTROLLER",
            id == 1 ? "process.roles=broker,controller" : "process.roles=broker",
            $"listeners=PLAINTEXT://127.0.0.1:0{(id == 1 ? $",CONTROLLER://127.0.0.1:{_ports[0]}" : "")}",
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:root",
            ScratchDirectory.SmallJournal,
            "offsets.topic.num.partitions=1",
            .. more,
        ],
        new() { Loggers = loggers });
}
