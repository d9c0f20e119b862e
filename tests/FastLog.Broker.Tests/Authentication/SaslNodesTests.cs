using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Authentication;

/// <summary>Nodes that log in to each other, as brokers and as controllers.</summary>
[Trait("Speed", "Slow")]
public sealed class SaslNodesTests : IAsyncLifetime
{
    private readonly BrokerCluster _nodes = new(3, _ =>
    [
        "listener.security.protocol.map=PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256",
        "sasl.mechanism.inter.broker.protocol=PLAIN",
        "sasl.mechanism.controller.protocol=PLAIN",
        $"sasl.jaas.config={SaslBroker.Module} required username=node password=secret user_node=secret;",
        "listener.name.plaintext.scram-sha-256.sasl.jaas.config="
            + "org.apache.kafka.common.security.scram.ScramLoginModule required;",
        "listener.name.controller.scram-sha-256.sasl.jaas.config="
            + "org.apache.kafka.common.security.scram.ScramLoginModule required;",
    ]);

    public ValueTask InitializeAsync() => _nodes.InitializeAsync();

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task They_elect_replicate_and_hand_on_requests()
    {
        using var client = Connect(1, new PlainClient("node", "secret"), SaslMechanism.Plain);
        var create = new CreateTopicsRequest();
        var topic = create.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", 1, 3);
        Assert.Equal(ErrorCode.None, Assert.Single(client.Send(create, 7).Topics).ErrorCode);
        await _nodes.AgreeAsync();
        var leaderId = _nodes[1].Image.FindPartition("t", 0)!.Leader;
        using var leader = Connect(leaderId, new PlainClient("node", "secret"), SaslMechanism.Plain);

        // Acknowledged when all three have it.
        Assert.Equal(0, leader.Produce("t", TestBatch.Of("value")));
        Assert.Equal(3, _nodes[leaderId].Image.FindPartition("t", 0)!.Isr.Length);

        // Whichever node is asked, the active controller decides, and every node knows the user then.
        for (var id = 1; id <= 3; id++)
        {
            using var any = Connect(id, new PlainClient("node", "secret"), SaslMechanism.Plain);
            var request = new AlterUserScramCredentialsRequest();
            var upsertion = request.Upsertions.Add();
            (upsertion.Name, upsertion.Mechanism, upsertion.Iterations) = ($"user-{id}", 1, 4096);
            (upsertion.Salt, upsertion.SaltedPassword) =
                (new byte[] { 1 }, ScramMechanism.Sha256.Salt("secret", [1], 4096));
            Assert.Equal(ErrorCode.None, Assert.Single(any.Send(request, 0).Results).ErrorCode);
        }

        for (var id = 1; id <= 3; id++)
        {
            await Wait.UntilAsync(() => CanLogIn(id, "user-1") && CanLogIn(id, "user-2") && CanLogIn(id, "user-3"));
        }
    }

    [Fact]
    public async Task A_deleted_user_loses_the_connections_to_every_listener_of_every_node()
    {
        using var admin = Connect(1, new PlainClient("node", "secret"), SaslMechanism.Plain);
        var (add, delete) = (new AlterUserScramCredentialsRequest(), new AlterUserScramCredentialsRequest());
        var upsertion = add.Upsertions.Add();
        (upsertion.Name, upsertion.Mechanism, upsertion.Iterations) = ("former", 1, 4096);
        (upsertion.Salt, upsertion.SaltedPassword) =
            (new byte[] { 1 }, ScramMechanism.Sha256.Salt("secret", [1], 4096));
        delete.Deletions.Add(new() { Name = "former", Mechanism = 1 });
        Assert.Equal(ErrorCode.None, Assert.Single(admin.Send(add, 0).Results).ErrorCode);
        int[] ids = [1, 2, 3];
        await Wait.UntilAsync(() => ids.All(id => CanLogIn(id, "former")));
        var clients = ids.SelectMany(id => _nodes[id].EndPoints, (_, bound) => new TestClient(bound.EndPoint)).ToList();
        try
        {
            Assert.Equal(6, clients.Count);
            Assert.All(clients, client => Assert.Equal(ErrorCode.None, SaslBroker.LogIn(
                client, new ScramClient(ScramMechanism.Sha256, "former", "secret", "n"), "SCRAM-SHA-256").ErrorCode));

            Assert.Equal(ErrorCode.None, Assert.Single(admin.Send(delete, 0).Results).ErrorCode);

            Assert.All(clients, client => Assert.True(client.IsClosedByBroker()));
        }
        finally
        {
            clients.ForEach(client => client.Dispose());
        }
    }

    private bool CanLogIn(int id, string name)
    {
        using var client = new TestClient(_nodes[id].EndPoints[0].EndPoint);
        return SaslBroker.LogIn(
            client, new ScramClient(ScramMechanism.Sha256, name, "secret", "nonce"), SaslMechanism.ScramSha256)
            .ErrorCode == ErrorCode.None;
    }

    private TestClient Connect(int id, ISaslClient login, string mechanism)
    {
        var client = new TestClient(_nodes[id].EndPoints[0].EndPoint);
        Assert.Equal(ErrorCode.None, SaslBroker.LogIn(client, login, mechanism).ErrorCode);
        return client;
    }
}
