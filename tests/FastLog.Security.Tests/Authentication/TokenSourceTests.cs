using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Tokens;

namespace FastLog.Security.Tests.Authentication;

/// <summary>Where a client of OAUTHBEARER gets its tokens.</summary>
public sealed class TokenSourceTests
{
    private const string JwtBearer = "org.apache.kafka.common.security.oauthbearer.JwtBearerJwtRetriever";
    private const string Login = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
        + "clientId=app clientSecret=\"app secret\" scope=logs;";

    [Fact]
    public async Task A_token_is_asked_for_once_and_used_until_it_is_near_its_end()
    {
        var token = UnsecuredToken.For("sub", "app", TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), 60_000);
        await using var issuer = new HttpMock($$"""{"access_token":"{{token}}","expires_in":60}""");
        var login = new SaslLogin(Options(issuer.Url));

        for (var i = 0; i < 3; i++)
        {
            var client = await login.BeginAsync("broker", CancellationToken.None);
            Assert.Equal($"n,,\u0001auth=Bearer {token}\u0001\u0001", Encoding.UTF8.GetString(client.Begin()));
        }

        var request = Assert.Single(issuer.Requests);
        var secret = Convert.ToBase64String("app:app secret"u8);
        Assert.StartsWith("POST /here ", request, StringComparison.Ordinal);
        Assert.Contains($"Authorization: Basic {secret}", request, StringComparison.Ordinal);
        Assert.EndsWith("grant_type=client_credentials&scope=logs", request, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("{}", "200 OK")]
    [InlineData("<html>", "200 OK")]
    [InlineData("{\"error\":\"invalid_client\"}", "401 Unauthorized")]
    public async Task That_there_is_no_token_is_told_without_the_secret(string answer, string status)
    {
        await using var issuer = new HttpMock(answer, status);
        var login = new SaslLogin(Options(issuer.Url));

        var failure = await Assert.ThrowsAsync<SaslException>(
            () => login.BeginAsync("broker", CancellationToken.None).AsTask());

        Assert.StartsWith($"{issuer.Url} has no token: ", failure.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("app secret", failure.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"access_token":"t","expires_in":"3599"}""")]
    [InlineData("""{"access_token":"t","expires_in":3599.5}""")]
    [InlineData("""{"id_token":"t","expires_in":1e30}""")]
    public async Task The_liberties_that_issuers_take_are_read(string answer)
    {
        await using var issuer = new HttpMock(answer);
        var login = new SaslLogin(Options(issuer.Url));

        Assert.Equal(("t", "t"), (await TokenOfAsync(login), await TokenOfAsync(login)));
        Assert.Contains("Accept: application/json", Assert.Single(issuer.Requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_refusal_is_final_and_has_the_reason_of_the_issuer()
    {
        await using var issuer =
            new HttpMock("""{"error":"invalid_scope","error_description":"no logs"}""", "400 Bad Request");

        var failure = await Assert.ThrowsAsync<SaslException>(() => TokenOfAsync(new SaslLogin(Options(issuer.Url))));

        Assert.EndsWith("400 Bad Request: invalid_scope: no logs", failure.Message, StringComparison.Ordinal);
        Assert.False(failure.IsRetriable);
        Assert.Single(issuer.Requests);
    }

    [Theory]
    [InlineData("503 Service Unavailable")]
    [InlineData("429 Too Many Requests")]
    public async Task An_issuer_that_is_busy_has_refused_nobody(string status)
    {
        await using var issuer = new HttpMock("<html>", status);
        var login = new SaslLogin(Options(issuer.Url) with { TokenTimeoutMs = 250 });

        Assert.True((await Assert.ThrowsAsync<SaslException>(() => TokenOfAsync(login))).IsRetriable);
    }

    [Fact]
    public async Task In_an_outage_the_last_token_serves_while_it_is_valid_and_then_a_login_waits()
    {
        var clock = new ManualClock();
        var issued = new ConcurrentQueue<string>(["first"]);
        var login = new SaslLogin(new SaslClientOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            Time = clock,
            TokenTimeoutMs = 60_000,
            TokenCallback = _ => issued.TryDequeue(out var token)
                ? new(new BearerToken(token, clock.GetUtcNow().AddSeconds(1)))
                : throw new HttpRequestException(),
        });
        Assert.Equal("first", await TokenOfAsync(login));

        clock.Advance(900);
        Assert.Equal("first", await TokenOfAsync(login));

        clock.Advance(100);
        var waiting = TokenOfAsync(login);
        issued.Enqueue("second");
        Assert.Equal("second", await waiting);
    }

    [Fact]
    public async Task The_secret_is_escaped_for_an_issuer_that_expects_it() => Assert.Contains(
        Convert.ToBase64String("app:app+secret"u8),
        await RequestOfAsync(("header.urlencode", "true")),
        StringComparison.Ordinal);

    [Fact]
    public async Task A_file_is_read_for_each_login()
    {
        using var scratch = new ScratchDirectory();
        var file = Path.Combine(scratch.Path, "token");
        var login = new SaslLogin(Options(new Uri(file)));
        await Assert.ThrowsAsync<SaslException>(
            () => login.BeginAsync("broker", CancellationToken.None).AsTask());

        await File.WriteAllTextAsync(file, "token\n");

        var client = await login.BeginAsync("broker", CancellationToken.None);
        Assert.Contains("Bearer token\u0001", Encoding.UTF8.GetString(client.Begin()), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Keys_for_the_id_the_secret_and_the_scope_are_stronger_than_the_login()
    {
        var request = await RequestOfAsync(
            ("client.credentials.client.id", "id"), ("client.credentials.client.secret", "s"), ("scope", "all"));

        Assert.Contains($"Authorization: Basic {Convert.ToBase64String("id:s"u8)}", request, StringComparison.Ordinal);
        Assert.EndsWith("grant_type=client_credentials&scope=all", request, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("RS256")]
    [InlineData("ES256")]
    public async Task An_assertion_is_signed_with_the_private_key(string algorithm)
    {
        using var scratch = new ScratchDirectory();
        using AsymmetricAlgorithm key =
            algorithm == "RS256" ? RSA.Create(2048) : ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var (keyFile, template) = (Path.Combine(scratch.Path, "key.pem"), Path.Combine(scratch.Path, "template"));
        var locking = new PbeParameters(PbeEncryptionAlgorithm.Aes128Cbc, HashAlgorithmName.SHA256, 1);
        await File.WriteAllTextAsync(keyFile, key.ExportEncryptedPkcs8PrivateKeyPem("open".AsSpan(), locking));
        await File.WriteAllTextAsync(template, """{"header":{"kid":"k"},"payload":{"aud":"issuer"}}""");

        var request = await RequestOfAsync(
            ("jwt.retriever.class", JwtBearer),
            ("assertion.algorithm", algorithm),
            ("assertion.private.key.file", keyFile),
            ("assertion.private.key.passphrase", "open"),
            ("assertion.template.file", template),
            ("assertion.claim.sub", "app"));

        Assert.DoesNotContain("Authorization", request, StringComparison.Ordinal);
        var parts = request.Split("jwt-bearer&assertion=")[1].Split('&')[0].Split('.');
        var (signed, signature) = (Encoding.ASCII.GetBytes($"{parts[0]}.{parts[1]}"), Decode(parts[2]));
        Assert.True(key is RSA rsa
            ? rsa.VerifyData(signed, signature, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            : ((ECDsa)key).VerifyData(signed, signature, HashAlgorithmName.SHA256));
        var (header, claims) = (JsonNode.Parse(Decode(parts[0]))!, JsonNode.Parse(Decode(parts[1]))!);
        Assert.Equal($"{algorithm} k app issuer", $"{header["alg"]} {header["kid"]} {claims["sub"]} {claims["aud"]}");
        Assert.Equal(360, (long)claims["exp"]! - (long)claims["nbf"]!);

        static byte[] Decode(string part) => Base64Url.DecodeFromChars(part);
    }

    [Fact]
    public async Task An_assertion_that_is_signed_already_is_sent_as_it_is()
    {
        using var scratch = new ScratchDirectory();
        var file = Path.Combine(scratch.Path, "assertion");
        await File.WriteAllTextAsync(file, "a.b.c\n");

        var request = await RequestOfAsync(("jwt.retriever.class", JwtBearer), ("assertion.file", file));

        Assert.EndsWith("jwt-bearer&assertion=a.b.c&scope=logs", request, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("com.example.Retriever", "runs no Java classes")]
    [InlineData(JwtBearer, "an assertion needs")]
    public async Task A_retriever_that_cannot_work_is_refused_at_once(string retriever, string reason)
    {
        var refusal = await Assert.ThrowsAsync<FormatException>(
            () => RequestOfAsync(("jwt.retriever.class", retriever)));

        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<string> TokenOfAsync(SaslLogin login) =>
        Encoding.UTF8.GetString((await login.BeginAsync("broker", Wait.Timeout())).Begin()).Split(' ', '\u0001')[2];

    private static async Task<string> RequestOfAsync(params (string Key, string Value)[] keys)
    {
        await using var issuer = new HttpMock("""{"access_token":"token"}""");
        var properties = keys.ToDictionary(pair => "sasl.oauthbearer." + pair.Key, pair => pair.Value);
        properties["sasl.mechanism"] = "OAUTHBEARER";
        properties["sasl.jaas.config"] = Login;
        properties["sasl.oauthbearer.token.endpoint.url"] = issuer.Url.ToString();
        await new SaslLogin(SaslClientOptions.FromProperties(properties)).BeginAsync("broker", CancellationToken.None);
        return Assert.Single(issuer.Requests);
    }

    private static SaslClientOptions Options(Uri endpoint) => new()
    {
        Mechanism = SaslMechanism.OAuthBearer,
        JaasConfig = new Password(Login),
        TokenEndpoint = endpoint,
    };
}
