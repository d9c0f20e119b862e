using System.Diagnostics.Metrics;
using System.Security.Cryptography.X509Certificates;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Hosting;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Security.Tls;
using FastLog.Server.Commands.Health;
using Microsoft.Extensions.Logging;
using BrokerConfig = FastLog.Configs.BrokerConfig;
using ConfigException = FastLog.Configs.ConfigException;
using ServerProperties = FastLog.Configs.ServerProperties;

namespace FastLog.Server.Tests.Hosting;

/// <summary>A controller and a broker with different files: only the broker knows whether a change suits it.</summary>
[Trait("Speed", "Slow")]
public sealed class BrokerConfigChangeTests : IAsyncLifetime
{
    private const string KeyStore = "listener.name.ssl.ssl.keystore.location";

    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly CertificateAuthority _authority = CertificateAuthority.Create("CN=authority", Now.AddDays(90));
    private readonly RecordingLogger _log = new();
    private readonly ReservedPorts _ports = new(3);
    private NodeHost _controller = null!;
    private NodeHost _broker = null!;
    private AdminClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        File.WriteAllText(PathOf("ca.pem"), _authority.Certificate.ExportCertificatePem());
        Issue("first.pem", "CN=broker", Now.AddDays(1));
        Issue("controller.pem", "CN=controller", Now.AddDays(1));
        _controller = await StartAsync(OfController("ca.pem"));
        _broker = await StartAsync(OfBroker("first.pem"));
        _admin = new AdminClient(new ClientOptions { BootstrapServers = $"127.0.0.1:{_ports[1]}" });
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
        await _controller.DisposeAsync();
        _authority.Dispose();
        _ports.Dispose();
        _scratch.Dispose();
    }

    [Fact]
    public async Task What_suits_the_broker_is_in_force_with_the_answer()
    {
        Assert.Equal(1, RemainingDays());

        await SetAsync("2", KeyStore, Issue("next.pem", "CN=broker", Now.AddDays(30)));

        Assert.Equal(30, RemainingDays());
        // Less than twice the broker's count, and more than twice the controller's.
        await SetAsync("", "num.io.threads", "48");
        await Assert.ThrowsAsync<KafkaException>(() => SetAsync("", "num.io.threads", "100"));
    }

    [Fact]
    public async Task What_the_broker_would_not_take_is_refused_and_not_stored()
    {
        using var other = CertificateAuthority.Create("CN=other", Now.AddDays(90));
        File.WriteAllText(PathOf("other-ca.pem"), other.Certificate.ExportCertificatePem());
        (string Key, string File, string Reason)[] changes =
        [
            (KeyStore, PathOf("typo.pem"), "no such file"),
            (KeyStore, Issue("renamed.pem", "CN=renamed", Now.AddDays(30)), "ssl.allow.dn.changes"),
            (KeyStore, Issue("expired.pem", "CN=broker", Now.AddMinutes(-1)), "expired"),
            (KeyStore, Issue("foreign.pem", "CN=broker", Now.AddDays(30), other), "not trusted"),
            ("listener.name.controller.ssl.keystore.location", PathOf("expired.pem"), "expired"),
            ("ssl.truststore.location", PathOf("other-ca.pem"), "not trusted"),
        ];

        foreach (var (key, file, reason) in changes)
        {
            var refused = await Assert.ThrowsAsync<KafkaException>(() => SetAsync("2", key, file));
            Assert.Equal(ErrorCode.InvalidConfig, refused.ErrorCode);
            Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
        }

        await Assert.ThrowsAsync<ConfigException>(() => _broker.ReloadAsync(OfBroker("expired.pem")));
        Assert.Empty(_controller.Server.Image.FindConfigs(new(Metadata.Images.ConfigResourceType.Broker, "2")));
        Assert.Equal(1, RemainingDays());
    }

    [Fact]
    public async Task The_broker_shows_a_new_certificate_to_the_controller_too()
    {
        await SetAsync("2", "ssl.keystore.location", Issue("next.pem", "CN=broker", Now.AddDays(30)));
        await _controller.DisposeAsync();

        _controller = await StartAsync(OfController(trustStore: "next.pem"));

        await SetAsync("2", "num.io.threads", "33");
    }

    [Fact]
    public async Task An_expired_certificate_is_told_at_the_start_and_by_doctor()
    {
        Issue("expired.pem", "CN=broker", Now.AddMinutes(-1));
        Issue("long.pem", "CN=broker", Now.AddDays(30));
        await _broker.DisposeAsync();

        _broker = await StartAsync(OfBroker("expired.pem"));

        Assert.Contains(_log.Of(LogLevel.Warning), line => line.Contains("expired at", StringComparison.Ordinal));
        string[] files = ["long.pem", "first.pem", "expired.pem", "typo.pem"];
        Assert.Equal(
            [HealthStatus.Ok, HealthStatus.Warning, HealthStatus.Failed, HealthStatus.Failed],
            files.Select(file => Assert.Single(CertificateChecks.Of(OfBroker(file), Now)).Status));
    }

    private Task SetAsync(string broker, string key, string value) => _admin.IncrementalAlterConfigsAsync(
        ConfigResourceType.Broker, broker, [new ConfigChange(key, ConfigChangeKind.Set, value)]);

    private double RemainingDays()
    {
        var (scope, seconds) = (_broker.Server.AttachMetrics(), double.NaN);
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope == scope && instrument is { Name: "fastlog.certificate.remaining", Unit: "s" })
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((_, value, tags, _) =>
            seconds = tags[0].Value is "SSL" ? value : seconds);
        listener.Start();
        listener.RecordObservableInstruments();
        return Math.Round(seconds / TimeSpan.SecondsPerDay);
    }

    private string PathOf(string file) => Path.Combine(_scratch.Path, file);

    private string Issue(string file, string name, DateTimeOffset end, CertificateAuthority? authority = null)
    {
        using var issued = (authority ?? _authority).Issue(name, ["127.0.0.1"], Now.AddMinutes(-10), end);
        File.WriteAllText(
            PathOf(file),
            $"{issued.ExportCertificatePem()}\n{issued.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        return PathOf(file);
    }

    private Task<NodeHost> StartAsync(BrokerConfig config) =>
        NodeHost.StartAsync(config, new() { Loggers = _log }, Wait.Timeout());

    private BrokerConfig OfController(string trustStore) => ConfigOf(
        1,
        "process.roles=controller",
        $"listeners=CONTROLLER://127.0.0.1:{_ports[0]}",
        "ssl.client.auth=required",
        $"ssl.keystore.location={PathOf("controller.pem")}",
        $"ssl.truststore.location={PathOf(trustStore)}");

    private BrokerConfig OfBroker(string keyStore) => ConfigOf(
        2,
        "process.roles=broker",
        $"listeners=PLAINTEXT://127.0.0.1:{_ports[1]},SSL://127.0.0.1:{_ports[2]}",
        "inter.broker.listener.name=SSL",
        "num.io.threads=32",
        $"ssl.keystore.location={PathOf("first.pem")}",
        $"{KeyStore}={PathOf(keyStore)}",
        $"ssl.truststore.location={PathOf("ca.pem")}");

    private BrokerConfig ConfigOf(int id, params string[] properties) => BrokerConfig.Parse(
        ServerProperties.Empty.With(
        [
            $"node.id={id}",
            "cluster.id=made-up",
            "controller.listener.names=CONTROLLER",
            $"controller.quorum.voters=1@127.0.0.1:{_ports[0]}",
            "listener.security.protocol.map=CONTROLLER:SSL,PLAINTEXT:PLAINTEXT,SSL:SSL",
            $"log.dirs={PathOf($"node-{id}")}",
            "http.listeners=",
            .. properties,
        ]),
        "localhost").Config;
}
