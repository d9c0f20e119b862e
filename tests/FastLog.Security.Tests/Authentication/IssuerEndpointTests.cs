using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;
using FastLog.Security.Tests.Tls;
using Microsoft.Extensions.Logging;

namespace FastLog.Security.Tests.Authentication;

/// <summary>An issuer of tokens whose certificate is of a private authority.</summary>
public sealed class IssuerEndpointTests : IDisposable
{
    private static readonly string Keys =
        $$"""{"keys":[{"kty":"RSA","kid":"a","e":"AQAB","n":"{{new string('x', 344)}}"}]}""";

    private readonly TestCertificates _files = new();
    private readonly RecordingLogger _log = new();

    private string Trusting => $"ssl.truststore.type=PEM ssl.truststore.location=\"{_files.TrustPath}\"";

    public void Dispose() => _files.Dispose();

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task A_broker_trusts_whom_its_login_names()
    {
        await using var issuer = new HttpMock(Keys, certificate: _files.Issue("CN=issuer", "127.0.0.1"));

        Assert.Equal(1, await FetchAsync(issuer.Url, Trusting));
    }

    [Fact]
    public async Task So_does_a_client()
    {
        await using var issuer = new HttpMock(
            """{"access_token":"opaque"}""", certificate: _files.Issue("CN=issuer", "127.0.0.1"));
        var login = new SaslLogin(new SaslClientOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            JaasConfig = new Password(Login($"clientId=a clientSecret=b {Trusting}")),
            TokenEndpoint = issuer.Url,
        });

        var client = await login.BeginAsync("broker", Wait.Timeout());

        Assert.Equal(new OAuthBearerClient("opaque").Begin(), client.Begin());
    }

    [Theory]
    [InlineData("127.0.0.1", "", "200 OK", "the certificate of the issuer (CN=issuer) is not trusted: ")]
    [InlineData("elsewhere", null, "200 OK", "the certificate of the issuer (CN=issuer) is not for 127.0.0.1")]
    [InlineData("127.0.0.1", "ssl.truststore.location=typo.pem", "200 OK", "typo.pem: no such file")]
    [InlineData("127.0.0.1", null, "404 Not Found", "it answers 404 Not Found")]
    public async Task A_fetch_that_fails_says_why(string host, string? options, string status, string reason)
    {
        await using var issuer = new HttpMock(Keys, status, _files.Issue("CN=issuer", host));

        Assert.Equal(0, await FetchAsync(issuer.Url, options ?? Trusting));

        Assert.Contains(reason, _log.Of(LogLevel.Warning)[0], StringComparison.Ordinal);
    }

    [Fact]
    public void The_same_login_means_the_same_keys_so_another_change_does_not_drop_them()
    {
        var (url, options) = (new Uri("file:///keys.json"), $"{Trusting} ssl.cipher.suites=TLS_AES_128_GCM_SHA256");

        Assert.Equal(OptionsOf(url, options), OptionsOf(url, options));
        Assert.NotEqual(OptionsOf(url, options), OptionsOf(url, Trusting));
    }

    private static string Login(string options) =>
        $"{JaasLogin.ClassOf(SaslMechanism.OAuthBearer)} required {options};";

    private static KeySetOptions OptionsOf(Uri url, string options) =>
        SaslServerMechanism.Read(SaslMechanism.OAuthBearer, (_, key) => key switch
        {
            "sasl.oauthbearer.jwks.endpoint.url" => url.ToString(),
            SaslKeys.Jaas => Login(options),
            _ => null,
        }).Keys!;

    private async Task<int> FetchAsync(Uri url, string options)
    {
        await using var source = new KeySetSource(OptionsOf(url, options), _log, TimeProvider.System);
        await source.FirstAttempt;
        return source.Current.Count;
    }
}
