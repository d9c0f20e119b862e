using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Broker.Tests.Authentication;

/// <summary>Tokens with which others act as a user for some time.</summary>
public sealed class DelegationTokenTests(SaslBroker broker) : IClassFixture<SaslBroker>
{
    [Fact]
    public void The_holder_of_a_token_acts_as_its_owner_until_it_ends()
    {
        using var alice = broker.Connect(new PlainClient("alice", "secret"), SaslMechanism.Plain);
        var token = alice.Send(new CreateDelegationTokenRequest { MaxLifetimeMs = 3_600_000 }, 3);
        Assert.Equal(ErrorCode.None, token.ErrorCode);
        Assert.Equal(("User", "alice"), (token.PrincipalType, token.PrincipalName));
        Assert.Equal(token.IssueTimestampMs + 3_600_000, token.MaxTimestampMs);
        Assert.Equal(token.MaxTimestampMs, token.ExpiryTimestampMs);
        Assert.Equal(64, token.Hmac.Length);

        foreach (var mechanism in new[] { ScramMechanism.Sha256, ScramMechanism.Sha512 })
        {
            using var holder = broker.Connect();
            var answer = SaslBroker.LogIn(holder, Login(token, mechanism), mechanism.Name);
            Assert.InRange(answer.SessionLifetimeMs, 1, 3_600_000);
            // A token is not to be had with another one.
            Assert.Equal(
                ErrorCode.DelegationTokenRequestNotAllowed,
                holder.Send(new CreateDelegationTokenRequest(), 3).ErrorCode);
            Assert.Equal(
                ErrorCode.DelegationTokenRequestNotAllowed,
                holder.Send(new DescribeDelegationTokenRequest { Owners = null }, 3).ErrorCode);
        }

        using var wrong = broker.Connect();
        Assert.Equal(
            ErrorCode.SaslAuthenticationFailed,
            SaslBroker.LogIn(
                wrong, new ScramClient(ScramMechanism.Sha256, token.TokenId, "x", "n", isToken: true), "SCRAM-SHA-256")
                .ErrorCode);

        var ended = alice.Send(
            new ExpireDelegationTokenRequest { Hmac = token.Hmac.ToArray(), ExpiryTimePeriodMs = -1 }, 2);
        Assert.Equal(ErrorCode.None, ended.ErrorCode);
        using var late = broker.Connect();
        Assert.Equal(
            ErrorCode.SaslAuthenticationFailed,
            SaslBroker.LogIn(late, Login(token, ScramMechanism.Sha256), "SCRAM-SHA-256").ErrorCode);
    }

    [Fact]
    public void A_token_is_renewed_and_shown_by_those_who_may()
    {
        using var alice = broker.Connect(new PlainClient("alice", "secret"), SaslMechanism.Plain);
        using var bob = broker.Connect(new PlainClient("bob", "other"), SaslMechanism.Plain);
        var own = alice.Send(new CreateDelegationTokenRequest { MaxLifetimeMs = -1 }, 3);
        var wanted = new CreateDelegationTokenRequest { MaxLifetimeMs = -1 };
        var renewer = wanted.Renewers.Add();
        (renewer.PrincipalType, renewer.PrincipalName) = ("User", "bob");
        var shared = alice.Send(wanted, 3);

        Assert.Equal([shared.TokenId], Tokens(bob));
        var filtered = new DescribeDelegationTokenRequest { Owners = [] };
        Assert.Empty(alice.Send(filtered, 3).Tokens);
        var named = filtered.Owners.Add();
        (named.PrincipalType, named.PrincipalName) = ("User", "bob");
        Assert.Equal(shared.TokenId, Assert.Single(alice.Send(filtered, 3).Tokens).TokenId);
        Assert.Equal(
            [own.TokenId, shared.TokenId], Tokens(alice).Where(id => id == own.TokenId || id == shared.TokenId));
        Assert.Equal(ErrorCode.None, Renew(bob, shared.Hmac));
        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, Renew(bob, own.Hmac));
        Assert.Equal(ErrorCode.DelegationTokenNotFound, Renew(bob, new byte[64]));
        var longest = alice.Send(
            new ExpireDelegationTokenRequest { Hmac = own.Hmac.ToArray(), ExpiryTimePeriodMs = long.MaxValue }, 2);
        Assert.Equal(own.MaxTimestampMs, longest.ExpiryTimestampMs);
        renewer.PrincipalType = "Group";
        Assert.Equal(ErrorCode.InvalidPrincipalType, alice.Send(wanted, 3).ErrorCode);
    }

    [Fact]
    public async Task Nobody_gets_one_who_has_not_logged_in_or_where_there_is_no_secret()
    {
        using var anonymous = broker.ConnectPlaintext();
        Assert.Equal(
            ErrorCode.DelegationTokenRequestNotAllowed,
            anonymous.Send(new CreateDelegationTokenRequest(), 3).ErrorCode);

        await using var other = await TestBroker.StartAsync(
            "listeners=CLIENTS://127.0.0.1:0",
            "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT",
            "sasl.enabled.mechanisms=PLAIN",
            "sasl.mechanism.inter.broker.protocol=PLAIN",
            $"sasl.jaas.config={SaslBroker.Module} required username=\"a\" password=\"b\" user_a=\"b\";");
        using var user = other.Connect();
        SaslBroker.LogIn(user, new PlainClient("a", "b"), SaslMechanism.Plain);
        Assert.Equal(
            ErrorCode.DelegationTokenAuthDisabled, user.Send(new CreateDelegationTokenRequest(), 3).ErrorCode);
    }

    [Theory]
    [InlineData(1, "")]
    [InlineData(2, "")]
    [InlineData(3, "alice")]
    public void Only_newer_clients_are_told_who_asked_for_a_token(short version, string requester)
    {
        using var alice = broker.Connect(new PlainClient("alice", "secret"), SaslMechanism.Plain);

        var made = alice.Send(new CreateDelegationTokenRequest { MaxLifetimeMs = -1 }, version);
        Assert.Equal((ErrorCode.None, requester), (made.ErrorCode, made.TokenRequesterPrincipalName));

        var shown = alice.Send(new DescribeDelegationTokenRequest { Owners = null }, version).Tokens;
        Assert.All(shown, token => Assert.Equal(requester, token.TokenRequesterPrincipalName));
        Assert.Contains(made.TokenId, shown.Select(token => token.TokenId));
    }

    private static ScramClient Login(CreateDelegationTokenResponse token, ScramMechanism mechanism) =>
        new(mechanism, token.TokenId, Convert.ToBase64String(token.Hmac.Span), "nonce", isToken: true);

    private static IEnumerable<string> Tokens(TestClient client) =>
        client.Send(new DescribeDelegationTokenRequest { Owners = null }, 3).Tokens.Select(token => token.TokenId);

    private static ErrorCode Renew(TestClient client, ReadOnlyMemory<byte> hmac) =>
        client.Send(new RenewDelegationTokenRequest { Hmac = hmac.ToArray(), RenewPeriodMs = 1000 }, 2).ErrorCode;
}
