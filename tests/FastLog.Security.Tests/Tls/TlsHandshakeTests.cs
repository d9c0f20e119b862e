using System.Security.Authentication;
using System.Text;
using FastLog.Security.Tls;

namespace FastLog.Security.Tests.Tls;

/// <summary>Who may talk to whom, over real sockets.</summary>
public sealed class TlsHandshakeTests : IDisposable
{
    private readonly TestCertificates _files = new();
    private readonly RecordingLogger _log = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("broker.pem")]
    [InlineData("broker.p12")]
    public async Task Both_sides_know_each_other_and_exchange_bytes(string keyStore)
    {
        var own = keyStore.EndsWith(".pem", StringComparison.Ordinal)
            ? _files.WriteIssued(keyStore, "CN=broker", "localhost")
            : _files.WritePkcs12(keyStore, "CN=broker", "localhost");
        using var pair = await TlsPair.HandshakeAsync(
            Listener(own, "ssl.client.auth=required"), Client(_files.WriteIssued("client.pem", "CN=alice,O=Example")));

        Assert.Null(pair.ServerFailure);
        Assert.Null(pair.ClientFailure);
        Assert.Equal("CN=alice, O=Example", pair.Server!.PeerCertificate!.Subject);
        Assert.Equal("CN=broker", pair.Client!.PeerCertificate!.Subject);
        await pair.Client.SendAsync(Encoding.UTF8.GetBytes("hello"));
        var received = new byte[100];
        var count = await pair.Server.ReceiveAsync(received, Wait.Timeout());
        Assert.Equal("hello", Encoding.UTF8.GetString(received, 0, count));
    }

    [Theory]
    [InlineData("none", null)]
    [InlineData("requested", null)]
    [InlineData("required", "the client shows no certificate")]
    public async Task A_client_without_a_certificate_is_served_unless_one_is_required(string asked, string? refusal)
    {
        using var pair = await TlsPair.HandshakeAsync(Listener(Broker(), $"ssl.client.auth={asked}"), Client());

        Assert.Equal(refusal, pair.ServerFailure?.Message);
        Assert.Null(pair.Server!.PeerCertificate);
    }

    [Theory]
    [InlineData("requested")]
    [InlineData("required")]
    public async Task A_client_with_a_certificate_of_another_authority_is_refused(string asked)
    {
        using var others = new TestCertificates();
        using var pair = await TlsPair.HandshakeAsync(
            Listener(Broker(), $"ssl.client.auth={asked}"), Client(others.WriteIssued("client.pem", "CN=mallory")));

        var failure = Assert.IsType<AuthenticationException>(pair.ServerFailure);
        Assert.StartsWith(
            "the certificate of the client (CN=mallory) is not trusted: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_broker_of_another_authority_is_refused_and_told()
    {
        using var others = new TestCertificates();
        using var pair = await TlsPair.HandshakeAsync(
            Listener(others.WriteIssued("broker.pem", "CN=broker", "localhost")), Client());

        var failure = Assert.IsType<AuthenticationException>(pair.ClientFailure);
        Assert.StartsWith(
            "the certificate of the broker (CN=broker) is not trusted: ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_expired_certificate_is_refused_on_both_sides()
    {
        var expired = _files.Write("expired.pem", TestCertificates.PemOf(_files.Authority.Issue(
            "CN=late", ["localhost"], DateTimeOffset.UtcNow.AddMinutes(-20), DateTimeOffset.UtcNow.AddMinutes(-10))));
        using var ofBroker = await TlsPair.HandshakeAsync(Listener(expired), Client());
        using var ofClient = await TlsPair.HandshakeAsync(
            Listener(Broker(), "ssl.client.auth=required"), Client(expired));

        Assert.Contains("expired", ofBroker.ClientFailure!.Message, StringComparison.Ordinal);
        Assert.Contains("expired", ofClient.ServerFailure!.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("localhost", "", null)]
    [InlineData("127.0.0.1", "", null)]
    [InlineData("elsewhere", "ssl.endpoint.identification.algorithm=", null)]
    [InlineData("elsewhere", "", "the certificate of the broker (CN=broker) is not for elsewhere "
        + "(ssl.endpoint.identification.algorithm)")]
    public async Task A_broker_has_to_be_whom_its_certificate_names(string host, string property, string? refusal)
    {
        using var pair = await TlsPair.HandshakeAsync(
            Listener(_files.WriteIssued("broker.pem", "CN=broker", "localhost", "127.0.0.1")),
            Client(null, property),
            host);

        Assert.Equal(refusal, pair.ClientFailure?.Message);
    }

    [Fact]
    public async Task A_certificate_in_the_trust_store_is_trusted_whoever_signed_it()
    {
        var broker = _files.Issue("CN=broker", "localhost");
        var own = _files.Write("broker.pem", TestCertificates.PemOf(broker));
        var trusted = _files.Write("trusted.pem", broker.ExportCertificatePem());
        using var pair = await TlsPair.HandshakeAsync(Listener(own), new TlsClientChannels(
            () => TlsProperties.OfClient(key => key == "ssl.truststore.location" ? trusted : null), _log));

        Assert.Null(pair.ClientFailure);
    }

    [Fact]
    public async Task Both_sides_need_a_version_in_common()
    {
        using var pair = await TlsPair.HandshakeAsync(
            Listener(Broker(), "ssl.enabled.protocols=TLSv1.3"), Client(null, "ssl.enabled.protocols=TLSv1.2"));

        Assert.IsType<AuthenticationException>(pair.ServerFailure);
        Assert.IsType<AuthenticationException>(pair.ClientFailure);
    }

    [Fact]
    public async Task A_cipher_suite_that_is_asked_for_is_the_only_one()
    {
        using var pair = await TlsPair.HandshakeAsync(
            Listener(Broker(), "ssl.cipher.suites=TLS_AES_256_GCM_SHA384"),
            Client(null, "ssl.cipher.suites=TLS_AES_128_GCM_SHA256"));
        using var other = await TlsPair.HandshakeAsync(
            Listener(Broker(), "ssl.cipher.suites=TLS_AES_128_GCM_SHA256"),
            Client(null, "ssl.cipher.suites=TLS_AES_128_GCM_SHA256"));

        Assert.IsType<AuthenticationException>(pair.ServerFailure);
        Assert.Null(other.ServerFailure);
    }

    [Theory]
    [InlineData("[TLS_AES_256_GCM_SHA384, SSL_RSA_WITH_3DES_EDE_CBC_SHA, TLS_EMPTY_RENEGOTIATION_INFO_SCSV]")]
    [InlineData("TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384")]
    public async Task A_list_of_suites_that_serves_in_Java_serves_here(string suites)
    {
        using var pair = await TlsPair.HandshakeAsync(Listener(Broker(), $"ssl.cipher.suites={suites}"), Client());

        Assert.Null(pair.ServerFailure ?? pair.ClientFailure);
    }

    [Fact]
    public async Task A_peer_that_speaks_plaintext_is_told_apart()
    {
        using var pair = await TlsPair.ConnectAsync();

        await pair.ServeAsync(Listener(Broker()), new byte[] { 0, 0, 0, 20, 0, 18, 0, 3, 0, 0, 0, 1 });

        Assert.Equal("the peer does not speak TLS", Assert.IsType<AuthenticationException>(pair.ServerFailure).Message);
    }

    private string Broker() => _files.WriteIssued("broker.pem", "CN=broker", "localhost");

    private TlsServerChannels Listener(string keyStore, string property = "")
    {
        var options = TlsProperties.OfListener(Keys(keyStore, property));
        return new TlsServerChannels("SSL", () => options, _log);
    }

    private TlsClientChannels Client(string? keyStore = null, string property = "")
    {
        var options = TlsProperties.OfClient(Keys(keyStore, property));
        return new TlsClientChannels(() => options, _log);
    }

    private Func<string, string?> Keys(string? keyStore, string property) => key =>
        property.StartsWith(key + "=", StringComparison.Ordinal) ? property[(key.Length + 1)..]
        : key == "ssl.keystore.location" ? keyStore
        : key == "ssl.keystore.password" ? TestCertificates.StorePassword
        : key == "ssl.truststore.location" ? _files.TrustPath
        : null;
}
