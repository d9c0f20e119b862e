using System.Net.Security;
using System.Security.Authentication;
using FastLog.Security.Tls;

namespace FastLog.Security.Tests.Tls;

/// <summary>Kafka's ssl. keys.</summary>
public sealed class TlsPropertiesTests
{
    [Fact]
    public void Nothing_said_means_what_it_means_in_Kafka()
    {
        var client = TlsProperties.OfClient(_ => null);

        Assert.Null(client.KeyStore);
        Assert.Null(client.TrustStore);
        Assert.True(client.ChecksHostName);
        Assert.Equal(SslProtocols.Tls12 | SslProtocols.Tls13, client.EnabledProtocols);
        Assert.Empty(client.CipherSuites);
    }

    [Fact]
    public void What_is_said_is_read()
    {
        var listener = TlsProperties.OfListener(Keys(
            "ssl.keystore.location= /own.p12 ", "ssl.keystore.password=a", "ssl.key.password=b",
            "ssl.truststore.certificates=PEM", "ssl.client.auth=Requested", "ssl.enabled.protocols=TLSv1.1, TLSv1.3",
            "ssl.cipher.suites=TLS_AES_128_GCM_SHA256,TLS_AES_256_GCM_SHA384", "ssl.allow.dn.changes=true"));

        Assert.Equal(
            new KeyStoreOptions { Location = "/own.p12", Password = new("a"), KeyPassword = new("b") },
            listener.KeyStore);
        Assert.Equal(new TrustStoreOptions { Certificates = "PEM" }, listener.TrustStore);
        Assert.Equal(ClientCertificates.Requested, listener.ClientCertificates);
        Assert.Equal(SslProtocols.Tls13, listener.EnabledProtocols);
        Assert.Equal(
            [TlsCipherSuite.TLS_AES_128_GCM_SHA256, TlsCipherSuite.TLS_AES_256_GCM_SHA384], listener.CipherSuites);
        Assert.True(listener.AllowsNameChanges);
        Assert.False(listener.AllowsAlternativeNameChanges);
    }

    [Theory]
    [InlineData("ssl.keystore.type=BCFKS")]
    [InlineData("ssl.truststore.type=own")]
    [InlineData("ssl.enabled.protocols=TLSv9")]
    [InlineData("ssl.enabled.protocols=TLSv1")]
    [InlineData("ssl.protocol=SSLv3")]
    [InlineData("ssl.cipher.suites=RC4")]
    [InlineData("ssl.cipher.suites=4865")]
    [InlineData("ssl.cipher.suites=TLS_EMPTY_RENEGOTIATION_INFO_SCSV")]
    [InlineData("ssl.client.auth=maybe")]
    [InlineData("ssl.engine.factory.class=org.example.Factory")]
    [InlineData("ssl.keystore.key=PEM")]
    [InlineData("ssl.principal.mapping.rules=RULE:x")]
    public void What_cannot_be_honoured_is_an_error_that_names_the_key(string property)
    {
        var key = property[..property.IndexOf('=', StringComparison.Ordinal)];

        var message = Assert.Throws<FormatException>(
            () => TlsProperties.OfListener(Keys(property, "ssl.keystore.location=/own.pem"))).Message;

        Assert.Contains(key, message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_listener_needs_a_certificate() =>
        Assert.StartsWith(
            "ssl.keystore.location: a listener with TLS needs a certificate",
            Assert.Throws<FormatException>(() => TlsProperties.OfListener(_ => null)).Message,
            StringComparison.Ordinal);

    [Fact]
    public void Secrets_are_not_shown()
    {
        var listener = TlsProperties.OfListener(Keys(
            "ssl.keystore.certificate.chain=PEM", "ssl.keystore.key=planted", "ssl.key.password=planted",
            "ssl.truststore.location=/ca.p12", "ssl.truststore.password=planted"));

        Assert.DoesNotContain("planted", listener.ToString(), StringComparison.Ordinal);
    }

    private static Func<string, string?> Keys(params string[] properties) => key => properties
        .Where(property => property.StartsWith(key + "=", StringComparison.Ordinal))
        .Select(property => property[(key.Length + 1)..])
        .FirstOrDefault();
}
