using System.Buffers.Binary;
using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;

namespace FastLog.Broker.Tests.Authentication;

/// <summary>Logins as bytes on the wire.</summary>
public sealed class SaslLoginTests(SaslBroker broker) : IClassFixture<SaslBroker>
{
    private static readonly PlainClient Alice = new("alice", "secret");

    [Fact]
    public void Whoever_logs_in_is_served()
    {
        using var client = broker.Connect();
        Assert.Equal(ErrorCode.None, client.Send(new ApiVersionsRequest(), 0).ErrorCode);

        var answer = SaslBroker.LogIn(client, Alice, SaslMechanism.Plain);

        Assert.Equal(0, answer.SessionLifetimeMs);
        Assert.Single(client.Send(new MetadataRequest(), 1).Brokers);
    }

    [Fact]
    public void Nothing_is_answered_to_who_has_not_logged_in()
    {
        using var client = broker.Connect();
        client.SendOnly(client.Frame(new MetadataRequest(), 1));

        Assert.True(client.IsClosedByBroker());
    }

    [Theory]
    [InlineData("alice", "wrong")]
    [InlineData("nobody", "secret")]
    public void Who_fails_hears_only_that_and_is_gone(string name, string password)
    {
        using var client = broker.Connect();

        var answer = SaslBroker.LogIn(client, new PlainClient(name, password), SaslMechanism.Plain);

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, answer.ErrorCode);
        Assert.Equal("SASL authentication failed.", answer.ErrorMessage);
        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public async Task Users_change_without_a_restart_and_only_those_who_are_removed_lose_their_connections()
    {
        using var alice = broker.Connect(Alice, SaslMechanism.Plain);

        await broker.ReloadAsync("user_alice=changed user_carol=new");
        Assert.Single(alice.Send(new MetadataRequest(), 1).Brokers);
        await broker.ReloadAsync("user_carol=new");

        broker.Connect(new PlainClient("carol", "new"), SaslMechanism.Plain).Dispose();
        using var late = broker.Connect();
        Assert.Equal(
            ErrorCode.SaslAuthenticationFailed, SaslBroker.LogIn(late, Alice, SaslMechanism.Plain).ErrorCode);
        Assert.True(alice.IsClosedByBroker());
        await broker.ReloadAsync("user_alice=secret");
    }

    [Fact]
    public void Who_wants_another_mechanism_hears_which_there_are_and_is_gone()
    {
        using var client = broker.Connect();

        var answer = client.Send(new SaslHandshakeRequest { Mechanism = "GSSAPI" }, 1);

        Assert.Equal(ErrorCode.UnsupportedSaslMechanism, answer.ErrorCode);
        Assert.Equal(["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"], answer.Mechanisms);
        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public void A_token_without_a_handshake_is_an_illegal_state()
    {
        using var client = broker.Connect();

        var answer = client.Send(new SaslAuthenticateRequest { AuthBytes = Alice.Begin() }, 2);

        Assert.Equal(ErrorCode.IllegalSaslState, answer.ErrorCode);
        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public void Nobody_logs_in_where_nobody_has_to()
    {
        using var client = broker.ConnectPlaintext();

        Assert.Equal(
            ErrorCode.IllegalSaslState, client.Send(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 1).ErrorCode);
        Assert.Equal(ErrorCode.IllegalSaslState, client.Send(new SaslAuthenticateRequest(), 2).ErrorCode);
        Assert.Single(client.Send(new MetadataRequest(), 1).Brokers);
    }

    [Fact]
    public void Tokens_without_headers_are_understood_after_the_oldest_handshake()
    {
        using var client = broker.Connect();
        client.Send(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 0);

        Assert.Equal(0, client.SendBytes(Bare(Alice.Begin())).Length);

        Assert.Single(client.Send(new MetadataRequest(), 1).Brokers);
    }

    [Fact]
    public void A_wrong_token_without_a_header_ends_the_connection()
    {
        using var client = broker.Connect();
        client.Send(new SaslHandshakeRequest { Mechanism = "PLAIN" }, 0);
        client.SendOnly(Bare(Encoding.UTF8.GetBytes("\0alice\0wrong")));

        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public void Requests_are_small_until_there_was_a_login()
    {
        using var client = broker.Connect();
        client.SendOnly(client.Frame(new SaslHandshakeRequest { Mechanism = new string('x', 2000) }, 1));
        Assert.True(client.IsClosedByBroker());

        using var alice = broker.Connect(Alice, SaslMechanism.Plain);
        var request = new MetadataRequest { Topics = new() };
        request.Topics.Add().Name = new string('x', 2000);
        Assert.Equal(ErrorCode.InvalidTopicException, Assert.Single(alice.Send(request, 1).Topics).ErrorCode);
    }

    private static byte[] Bare(byte[] token)
    {
        var frame = new byte[sizeof(int) + token.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, token.Length);
        token.CopyTo(frame, sizeof(int));
        return frame;
    }
}
