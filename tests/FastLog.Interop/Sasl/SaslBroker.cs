using System.Globalization;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Sasl;

/// <summary>The broker that the tests of logins share, with TLS. Each mechanism has a user whose password ends in
/// "-secret".</summary>
public sealed class SaslBroker : IAsyncLifetime
{
    private const string Packages = "org.apache.kafka.common.security.";

    private readonly DataDirectory _keys = new();
    private BrokerProcess? _broker;

    /// <summary>The running broker.</summary>
    internal BrokerProcess Broker => _broker ?? throw new InvalidOperationException("The broker is not started.");

    /// <summary>The certificate of the authority that signed the broker's.</summary>
    internal string Authority => Path.Combine(_keys.Path, "ca.pem");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        await ExternalProgram.SucceedAsync(
            TestRunPaths.Server,
            ["tls", "dev", _keys.Path]);
        _broker = await BrokerProcess.StartWithFileAsync((port, directory) => string.Create(
            CultureInfo.InvariantCulture,
            $"""
            listeners=CLIENTS://127.0.0.1:{port}
            listener.security.protocol.map=CLIENTS:SASL_SSL
            ssl.keystore.location={Path.Combine(_keys.Path, "broker.pem")}
            ssl.truststore.location={Authority}
            log.dirs={directory}
            sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER
            sasl.mechanism.inter.broker.protocol=PLAIN
            connections.max.reauth.ms=3000
            delegation.token.secret.key=the shared secret
            listener.name.clients.plain.sasl.jaas.config={Packages}plain.PlainLoginModule required \
              username="admin" password="admin-secret" user_admin="admin-secret" user_alice="alice-secret";
            listener.name.clients.oauthbearer.sasl.server.callback.handler.class={Packages}\
              oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler
            """));
        foreach (var mechanism in new[] { "SCRAM-SHA-256", "SCRAM-SHA-512" })
        {
            var added = await CommandAsync($"$fastlog user add bob --mechanism {mechanism}", "bob-secret\n");
            Assert.True(added.ExitCode == 0, added.Errors);
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await Broker.DisposeAsync();
        _keys.Dispose();
    }

    /// <summary>Runs a line of a shell in which <c>$fastlog</c> is the executable, as a user of PLAIN.</summary>
    internal Task<ProgramResult> CommandAsync(string line, string input = "", string user = "admin") =>
        CommandAsync(line, input, "PLAIN", $"{Packages}plain.PlainLoginModule required "
            + $"username=\"{user}\" password=\"{user}-secret\";");

    /// <summary>The same with any login.</summary>
    internal Task<ProgramResult> CommandAsync(string line, string input, string mechanism, string jaas) =>
        ExternalProgram.RunAsync("sh", ["-c",
            line], System.Text.Encoding.UTF8.GetBytes(input), new Dictionary<string, string>
            {
                ["fastlog"] = TestRunPaths.Server,
                ["FASTLOG_BOOTSTRAP_SERVER"] = Broker.Address,
                ["FASTLOG_SECURITY_PROTOCOL"] = "SASL_SSL",
                ["FASTLOG_SSL_TRUSTSTORE_LOCATION"] = Authority,
                ["FASTLOG_SASL_MECHANISM"] = mechanism,
                ["FASTLOG_SASL_JAAS_CONFIG"] = jaas,
            });
}
