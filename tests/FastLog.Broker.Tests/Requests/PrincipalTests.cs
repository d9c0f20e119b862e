using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security;

namespace FastLog.Broker.Tests.Requests;

/// <summary>Who a handler is told that it answers.</summary>
public sealed class PrincipalTests : IAsyncLifetime
{
    private readonly BlockPool _blocks = new();
    private readonly SocketListener _listener;

    public PrincipalTests() =>
        _listener = new SocketListener(new NetworkOptions(), new RequestDispatcher([new WhoAmIHandler()]), _blocks);

    public ValueTask InitializeAsync()
    {
        _listener.Start("PLAINTEXT", "127.0.0.1", 0);
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _listener.DisposeAsync();
        _blocks.Dispose();
    }

    [Fact]
    public void A_plaintext_connection_belongs_to_the_anonymous_user()
    {
        using var client = new TestClient(_listener.LocalEndPoint);

        Assert.Equal("User:ANONYMOUS", PrincipalOf(client));
    }

    [Fact]
    public void Requests_after_an_authentication_are_those_of_its_principal_on_this_connection_only()
    {
        using var alice = new TestClient(_listener.LocalEndPoint);
        PrincipalOf(alice);
        var connection = Assert.Single(_listener.Connections);
        using var other = new TestClient(_listener.LocalEndPoint);

        ((ConnectionState)connection.State!).Principal = new KafkaPrincipal(KafkaPrincipal.UserType, "alice");

        Assert.Equal("User:alice", PrincipalOf(alice));
        Assert.Equal("User:ANONYMOUS", PrincipalOf(other));
    }

    private static string PrincipalOf(TestClient client) =>
        client.Send(new FindCoordinatorRequest { Key = "k" }, 3).ErrorMessage!;

    /// <summary>Answers with the principal where the response has room for a text.</summary>
    private sealed class WhoAmIHandler : RequestHandler<FindCoordinatorRequest, FindCoordinatorResponse>
    {
        internal override ValueTask<FindCoordinatorResponse> HandleAsync(
            RequestContext context, FindCoordinatorRequest request) =>
            ValueTask.FromResult(new FindCoordinatorResponse { ErrorMessage = context.Principal.ToString() });
    }
}
