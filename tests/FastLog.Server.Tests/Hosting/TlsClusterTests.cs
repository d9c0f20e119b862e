using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security;
using FastLog.Security.Tls;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Hosting;

/// <summary>Nodes that speak nothing but TLS, with clients and among themselves, and know each other by their
/// certificates.</summary>
[Trait("Speed", "Slow")]
public sealed class TlsClusterTests : IAsyncLifetime
{
    private const int NodesCount = 3;

    private readonly ScratchDirectory _keys = new(isInMemory: true);
    private readonly CertificateAuthority _authority =
        CertificateAuthority.Create("CN=authority", DateTimeOffset.UtcNow.AddDays(1));

    private readonly BrokerCluster _brokers;

    public TlsClusterTests()
    {
        File.WriteAllText(PathOf("ca.pem"), _authority.Certificate.ExportCertificatePem());
        Issue("node.pem", "CN=node", "localhost", "127.0.0.1");
        Issue("client.pem", "CN=client");
        _brokers = new BrokerCluster(NodesCount, _ =>
        [
            "listener.security.protocol.map=PLAINTEXT:SSL,CONTROLLER:SSL",
            $"ssl.keystore.location={PathOf("node.pem")}",
            $"ssl.truststore.location={PathOf("ca.pem")}",
            "ssl.client.auth=required",
        ]);
    }

    public ValueTask InitializeAsync() => _brokers.InitializeAsync();

    public async ValueTask DisposeAsync()
    {
        await _brokers.DisposeAsync();
        _authority.Dispose();
        _keys.Dispose();
    }

    [Fact]
    public async Task Records_are_replicated_and_read_and_strangers_are_not_served()
    {
        await using (var admin = new AdminClient(OptionsOf("client.pem")))
        {
            await admin.CreateTopicAsync(new NewTopic("t", 1, NodesCount)
            {
                Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "3" },
            });
        }

        await using (var producer = new Producer(new ProducerOptions
        {
            BootstrapServers = _brokers.BootstrapServers,
            Security = SecurityOf("client.pem"),
        }))
        {
            await producer.ProduceAsync("t", new ProducerRecord { Value = Encoding.UTF8.GetBytes("hello") });
        }

        await using var stranger = new AdminClient(OptionsOf(null) with { ApiTimeoutMs = 1_000 });
        var refused = await Assert.ThrowsAsync<KafkaException>(() => stranger.ListTopicsAsync(Wait.Timeout()));
        Assert.Contains("ssl.keystore.location", refused.Message, StringComparison.Ordinal);
        await using var unprotected = new AdminClient(
            new ClientOptions { BootstrapServers = _brokers.BootstrapServers, ApiTimeoutMs = 1_000 });
        refused = await Assert.ThrowsAsync<KafkaException>(() => unprotected.ListTopicsAsync(Wait.Timeout()));
        Assert.Contains("security.protocol=SSL", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_certificate_that_is_set_at_run_time_is_shown_from_then_on()
    {
        const string key = "listener.name.plaintext.ssl.keystore.location";
        var next = Issue("next.pem", "CN=node", "localhost", "127.0.0.1");
        await using var admin = new AdminClient(OptionsOf("client.pem"));

        await admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker, "1", [new ConfigChange(key, ConfigChangeKind.Set, PathOf("next.pem"))]);

        await Wait.UntilAsync(async () => await SerialOfFirstAsync() == next);
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, "1", Wait.Timeout());
        Assert.Equal(PathOf("next.pem"), configs.Single(config => config.Name == key).Value);
    }

    private string PathOf(string file) => Path.Combine(_keys.Path, file);

    private string Issue(string file, string name, params string[] hosts)
    {
        using var issued = _authority.Issue(
            name, hosts, DateTimeOffset.UtcNow.AddMinutes(-10), DateTimeOffset.UtcNow.AddHours(1));
        File.WriteAllText(
            PathOf(file),
            $"{issued.ExportCertificatePem()}\n{issued.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem()}");
        return issued.SerialNumber;
    }

    private ClientOptions OptionsOf(string? keyStore) =>
        new() { BootstrapServers = _brokers.BootstrapServers, Security = SecurityOf(keyStore) };

    private ClientSecurity SecurityOf(string? keyStore) => ClientSecurity.FromProperties(new Dictionary<string, string>
    {
        ["security.protocol"] = "SSL",
        ["ssl.truststore.location"] = PathOf("ca.pem"),
        ["ssl.keystore.location"] = keyStore is null ? "" : PathOf(keyStore),
    });

    private async Task<string> SerialOfFirstAsync()
    {
        var first = BrokerEndpoint.ParseList(_brokers.BootstrapServers)[0];
        using var socket = new TcpClient();
        await socket.ConnectAsync(first.Host, first.Port);
        await using var stream = new SslStream(socket.GetStream());
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.Add(_authority.Certificate);
        await stream.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { TargetHost = "localhost", CertificateChainPolicy = trust });
        return ((X509Certificate2)stream.RemoteCertificate!).SerialNumber;
    }
}
