using System.Net;
using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Broker.Tests.Authentication;

/// <summary>A broker with a listener that asks for a login, and one that does not.</summary>
public sealed class SaslBroker : IAsyncLifetime
{
    internal const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule";

    private static readonly string[] Properties =
    [
        "listeners=CLIENTS://127.0.0.1:0,PLAINTEXT://127.0.0.1:0",
        "listener.security.protocol.map=CLIENTS:SASL_PLAINTEXT,PLAINTEXT:PLAINTEXT",
        "inter.broker.listener.name=PLAINTEXT",
        "sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512",
        $"listener.name.clients.plain.sasl.jaas.config={Module} required user_alice=\"secret\" user_bob=\"other\";",
        "sasl.server.max.receive.size=2000",
        "connection.failed.authentication.delay.ms=0",
        "delegation.token.secret.key=shared",
    ];

    private TestBroker? _broker;

    internal TestBroker Broker => _broker ?? throw new InvalidOperationException("the broker is not started");

    public async ValueTask InitializeAsync() => _broker = await TestBroker.StartAsync(Properties);

    public async ValueTask DisposeAsync() => await Broker.DisposeAsync();

    internal Task RestartAsync() => Broker.RestartAsync(Properties);

    /// <summary>Has the broker read its configuration anew, with other users of PLAIN.</summary>
    internal Task ReloadAsync(string users)
    {
        string[] properties =
        [
            "listeners=CLIENTS://127.0.0.1:0,PLAINTEXT://127.0.0.1:0", $"log.dirs={Broker.DirectoryPath}",
            .. Properties,
            $"listener.name.clients.plain.sasl.jaas.config={Module} required {users};",
        ];
        return Broker.Server.ReloadAsync(
            BrokerConfig.Parse(ServerProperties.Empty.With(properties), "localhost").Config);
    }

    /// <summary>A connection to the listener that asks for a login.</summary>
    internal TestClient Connect() => new(EndPoint("CLIENTS"));

    /// <summary>A connection to the one that does not.</summary>
    internal TestClient ConnectPlaintext() => new(EndPoint("PLAINTEXT"));

    /// <summary>A connection on which a user has logged in.</summary>
    internal TestClient Connect(ISaslClient login, string mechanism)
    {
        var client = Connect();
        var last = LogIn(client, login, mechanism);
        Assert.Equal(ErrorCode.None, last.ErrorCode);
        return client;
    }

    /// <summary>Logs in and returns the last answer.</summary>
    internal static SaslAuthenticateResponse LogIn(TestClient client, ISaslClient login, string mechanism)
    {
        var handshake = client.Send(new SaslHandshakeRequest { Mechanism = mechanism }, 1);
        Assert.Equal(ErrorCode.None, handshake.ErrorCode);
        var answer = new SaslAuthenticateResponse();
        for (var token = login.Begin(); token is not null && answer.ErrorCode == ErrorCode.None;)
        {
            answer = client.Send(new SaslAuthenticateRequest { AuthBytes = token }, 2);
            token = answer.ErrorCode == ErrorCode.None ? login.Answer(answer.AuthBytes.Span) : null;
        }

        return answer;
    }

    /// <summary>Gives a user a password over the listener that asks for none.</summary>
    internal ErrorCode SetPassword(string name, string password, ScramMechanism mechanism, int iterations = 4096)
    {
        using var client = ConnectPlaintext();
        var request = new AlterUserScramCredentialsRequest();
        var upsertion = request.Upsertions.Add();
        var salt = Encoding.UTF8.GetBytes("salt of " + name);
        (upsertion.Name, upsertion.Mechanism, upsertion.Iterations) = (name, mechanism.Code, iterations);
        (upsertion.Salt, upsertion.SaltedPassword) = (salt, mechanism.Salt(password, salt, iterations));
        return Assert.Single(client.Send(request, 0).Results).ErrorCode;
    }

    private IPEndPoint EndPoint(string listener) =>
        Broker.Server.EndPoints.First(bound => bound.Name == listener).EndPoint;
}
