using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Clients;

namespace FastLog.Server.Tests.Commands.Clients;

public sealed class ClientListTests
{
    [Fact]
    public async Task Connections_and_logs_are_told_only_to_those_with_the_right()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));

        var refused = await Assert.ThrowsAsync<KafkaException>(() => ClientList.ReadAsync(bob, [], Wait.Timeout()));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, refused.ErrorCode);
        refused = await Assert.ThrowsAsync<KafkaException>(() => bob.ListLogLinesAsync(1));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, refused.ErrorCode);

        var list = await ClientList.ReadAsync(root, [1, 7], Wait.Timeout());
        var open = list.Connections.First(each => each.Principal == "User:bob");
        Assert.Equal(
            (1, "SASL_PLAINTEXT", "127.0.0.1", "app-of-bob", "fastlog"),
            (open.BrokerId, open.Listener, open.Host, open.ClientId, open.SoftwareName));
        Assert.True(open is { RequestsCount: > 2, ReceivedBytes: > 0, SentBytes: > 0, SoftwareVersion: not null });
        Assert.Equal(7, Assert.Single(list.Unlisted).BrokerId);
    }
}
