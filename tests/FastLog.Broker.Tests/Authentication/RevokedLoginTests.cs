using System.Text;
using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Broker.Tests.Authentication;

/// <summary>A connection ends with the password or the token that it logged in with.</summary>
public sealed class RevokedLoginTests(SaslBroker broker) : IClassFixture<SaslBroker>
{
    private static readonly ScramMechanism Sha256 = ScramMechanism.Sha256;
    private static readonly ScramMechanism Sha512 = ScramMechanism.Sha512;

    [Fact]
    public void A_new_password_closes_no_connection_and_a_deletion_closes_those_of_both_passwords()
    {
        using var other = AddAndConnect("other", Sha256);
        using var before = AddAndConnect("former", Sha256, "first");
        using var after = AddAndConnect("former", Sha256, "second");
        AssertServed(before);

        Delete("former", Sha256);
        using var namesake = AddAndConnect("former", Sha256, "second");

        Assert.True(before.IsClosedByBroker());
        Assert.True(after.IsClosedByBroker());
        AssertServed(namesake);
        AssertServed(other);
    }

    [Fact]
    public void Tokens_and_the_other_mechanism_last_until_the_last_password_is_deleted()
    {
        using var weak = AddAndConnect("twice", Sha256);
        using var strong = AddAndConnect("twice", Sha512);
        var token = CreateToken(strong);
        using var holder = broker.Connect(LoginOf(token), Sha256.Name);
        using var bob = broker.Connect(new PlainClient("bob", "other"), SaslMechanism.Plain);
        using var bobsHolder = broker.Connect(LoginOf(CreateToken(bob)), Sha256.Name);

        Delete("twice", Sha256);
        Assert.True(weak.IsClosedByBroker());
        AssertServed(strong);
        AssertServed(holder);

        Delete("twice", Sha512);
        Assert.True(strong.IsClosedByBroker());
        Assert.True(holder.IsClosedByBroker());
        AssertServed(bobsHolder);
        using var late = broker.Connect();
        Assert.Equal(
            ErrorCode.SaslAuthenticationFailed, SaslBroker.LogIn(late, LoginOf(token), Sha256.Name).ErrorCode);
    }

    [Fact]
    public void A_token_for_another_owner_ends_with_the_user_who_requested_it()
    {
        using var requester = AddAndConnect("requester", Sha256);
        var token = CreateToken(requester, forUser: "bob");
        using var holder = broker.Connect(LoginOf(token), Sha256.Name);

        Delete("requester", Sha256);

        Assert.Equal("bob", token.PrincipalName);
        Assert.True(holder.IsClosedByBroker());
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(200)]
    public void A_token_that_is_deleted_or_expires_closes_a_silent_connection(long periodMs)
    {
        using var owner = AddAndConnect("owner", Sha256);
        var (ending, lasting) = (CreateToken(owner), CreateToken(owner));
        using var holder = broker.Connect(LoginOf(ending), Sha256.Name);
        using var other = broker.Connect(LoginOf(lasting), Sha256.Name);

        var renewal = new RenewDelegationTokenRequest { Hmac = lasting.Hmac, RenewPeriodMs = -1 };
        Assert.Equal(ErrorCode.None, owner.Send(renewal, 2).ErrorCode);
        var expiry = new ExpireDelegationTokenRequest { Hmac = ending.Hmac, ExpiryTimePeriodMs = periodMs };
        Assert.Equal(ErrorCode.None, owner.Send(expiry, 2).ErrorCode);

        Assert.True(holder.IsClosedByBroker());
        AssertServed(other);
        AssertServed(owner);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_login_that_began_before_the_deletion_does_not_end_after_it(bool isCreatedAgain)
    {
        broker.SetPassword("slow", "old", Sha256);
        using var client = broker.Connect();
        var login = new ScramClient(Sha256, "slow", "old", "nonce");
        client.Send(new SaslHandshakeRequest { Mechanism = Sha256.Name }, 1);
        var challenge = client.Send(new SaslAuthenticateRequest { AuthBytes = login.Begin() }, 2);
        var proof = new SaslAuthenticateRequest { AuthBytes = login.Answer(challenge.AuthBytes.Span) };

        Delete("slow", Sha256);
        if (isCreatedAgain)
        {
            broker.SetPassword("slow", "new", Sha256);
        }

        client.SendOnly([.. client.Frame(proof, 2), .. client.Frame(new MetadataRequest(), 1)]);

        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public void Users_who_delete_themselves_hear_that_it_is_done()
    {
        using var client = AddAndConnect("leaves", Sha256);

        Delete(client, "leaves", Sha256);

        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public async Task A_fetch_that_waits_ends_without_an_answer()
    {
        using var client = AddAndConnect("waits", Sha256);
        client.CreateTopic("quiet", 1);
        client.Produce("quiet", TestBatch.Of("before"));
        var fetch = new FetchRequest { MaxWaitMs = 600_000, MinBytes = 1 };
        var topic = fetch.Topics.Add();
        topic.Topic = "quiet";
        var partition = topic.Partitions.Add();
        (partition.FetchOffset, partition.PartitionMaxBytes) = (1, 1_000);
        client.SendOnly(client.Frame(fetch, 11));
        await Wait.UntilAsync(() => broker.Broker.Server.Connections.Any(
            one => one.State is ConnectionState { LastApi: ApiKey.Fetch }));

        Delete("waits", Sha256);
        using var writer = broker.ConnectPlaintext();
        writer.Produce("quiet", TestBatch.Of("after"));

        Assert.True(client.IsClosedByBroker());
    }

    [Fact]
    public void The_salts_of_tokens_and_of_unknown_names_are_text()
    {
        using var owner = AddAndConnect("salted", Sha256);
        ScramClient[] logins = [LoginOf(CreateToken(owner)), new(Sha256, "nobody", "any", "nonce")];

        Assert.All(logins, login =>
        {
            using var client = broker.Connect();
            client.Send(new SaslHandshakeRequest { Mechanism = Sha256.Name }, 1);
            var challenge = client.Send(new SaslAuthenticateRequest { AuthBytes = login.Begin() }, 2).AuthBytes;
            var salt = Convert.FromBase64String(Encoding.UTF8.GetString(challenge.Span).Split(',')[1][2..]);
            Assert.Matches("^[0-9a-z]+$", Encoding.Latin1.GetString(salt));
        });
    }

    private static void AssertServed(TestClient client) => Assert.Single(client.Send(new MetadataRequest(), 1).Brokers);

    private static CreateDelegationTokenResponse CreateToken(TestClient requester, string? forUser = null)
    {
        var request = new CreateDelegationTokenRequest { MaxLifetimeMs = -1 };
        if (forUser is not null)
        {
            (request.OwnerPrincipalType, request.OwnerPrincipalName) = ("User", forUser);
        }

        var token = requester.Send(request, 3);
        Assert.Equal(ErrorCode.None, token.ErrorCode);
        token.Hmac = token.Hmac.ToArray();
        return token;
    }

    private static ScramClient LoginOf(CreateDelegationTokenResponse token) =>
        new(Sha256, token.TokenId, Convert.ToBase64String(token.Hmac.Span), "nonce", isToken: true);

    private static void Delete(TestClient client, string name, ScramMechanism mechanism)
    {
        var request = new AlterUserScramCredentialsRequest();
        request.Deletions.Add(new() { Name = name, Mechanism = mechanism.Code });
        Assert.Equal(ErrorCode.None, Assert.Single(client.Send(request, 0).Results).ErrorCode);
    }

    private void Delete(string name, ScramMechanism mechanism)
    {
        using var admin = broker.ConnectPlaintext();
        Delete(admin, name, mechanism);
    }

    private TestClient AddAndConnect(string name, ScramMechanism mechanism, string password = "secret")
    {
        Assert.Equal(ErrorCode.None, broker.SetPassword(name, password, mechanism));
        return broker.Connect(new ScramClient(mechanism, name, password, "nonce"), mechanism.Name);
    }
}
