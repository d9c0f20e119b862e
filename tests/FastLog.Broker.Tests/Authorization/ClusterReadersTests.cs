using System.Net;
using FastLog.Broker.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication.Scram;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>Who reads over HTTP is a user like others.</summary>
public sealed class ClusterReadersTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    [Fact]
    public async Task Who_may_describe_the_cluster_may_read_with_his_password()
    {
        AddUser("prometheus", "right");
        AddUser("bob", "b");
        guarded.Allow(new AclBinding(
            AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:prometheus", "127.0.0.1",
            AclOperation.Describe, AclPermissionType.Allow));
        var readers = guarded.Broker.Server.Readers!;

        Assert.Equal(ReadingRight.Allowed, await readers.CheckAsync("prometheus", "right", null, IPAddress.Loopback));
        Assert.Equal(
            ReadingRight.Forbidden, await readers.CheckAsync("prometheus", "right", null, IPAddress.Parse("10.0.0.1")));
        Assert.Equal(ReadingRight.Unknown, await readers.CheckAsync("prometheus", "wrong", null, IPAddress.Loopback));
        Assert.Equal(ReadingRight.Unknown, await readers.CheckAsync("nobody", "right", null, IPAddress.Loopback));
        Assert.Equal(ReadingRight.Forbidden, await readers.CheckAsync("bob", "b", null, IPAddress.Loopback));
        // A super user here.
        Assert.Equal(ReadingRight.Allowed, await readers.CheckAsync(null, "", null, IPAddress.Loopback));
    }

    [Fact]
    public async Task Without_an_authorizer_and_logins_everybody_may_read()
    {
        await using var open = await TestBroker.StartAsync();

        Assert.Null(open.Server.Readers);
    }

    [Theory]
    [InlineData("")]
    [InlineData("org.apache.kafka.metadata.authorizer.StandardAuthorizer")]
    public async Task Where_clients_log_in_readers_do_too_unless_a_setting_frees_them(string authorizer)
    {
        string[] properties =
        [
            "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            "sasl.enabled.mechanisms=PLAIN",
            $"sasl.jaas.config={Authentication.SaslBroker.Module} required user_alice=right;",
            .. authorizer.Length == 0
                ? Array.Empty<string>()
                : [$"authorizer.class.name={authorizer}", "super.users=User:alice;User:ANONYMOUS"],
        ];
        await using var broker = await TestBroker.StartAsync(properties);
        var readers = broker.Server.Readers!;

        Assert.Equal(ReadingRight.Allowed, await readers.CheckAsync("alice", "right", null, IPAddress.Loopback));
        Assert.Equal(ReadingRight.Unknown, await readers.CheckAsync("alice", "wrong", null, IPAddress.Loopback));
        Assert.Equal(ReadingRight.Unknown, await readers.CheckAsync(null, "", null, IPAddress.Loopback));
        await broker.RestartAsync([.. properties, "http.metrics.anonymous=true"]);
        Assert.Null(broker.Server.Readers);
    }

    private void AddUser(string name, string password)
    {
        var request = new AlterUserScramCredentialsRequest();
        var user = request.Upsertions.Add();
        var salt = "salt"u8.ToArray();
        (user.Name, user.Mechanism, user.Iterations, user.Salt) = (name, 1, 4096, salt);
        user.SaltedPassword = ScramMechanism.Sha256.Salt(password, salt, 4096);
        Assert.Equal(ErrorCode.None, Assert.Single(guarded.Admin.Send(request, 0).Results).ErrorCode);
    }
}
