using System.Buffers.Text;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using FastLog.Interop.Harness;

namespace FastLog.Interop.Sasl;

/// <summary>OAUTHBEARER as in production: signed tokens, checked with the issuer's published keys.</summary>
public sealed class SignedTokenTests : IDisposable
{
    private const string Refused = "_AUTHENTICATION";

    private readonly DataDirectory _keys = new();
    private readonly RSA _issuer = RSA.Create(2048);

    public void Dispose()
    {
        _issuer.Dispose();
        _keys.Dispose();
    }

    [Fact]
    public async Task The_first_login_after_a_start_succeeds_and_expired_or_foreign_tokens_are_refused()
    {
        using var stranger = RSA.Create(2048);
        await using var broker = await StartAsync();

        Assert.Equal("10 records", await KafkaJsAsync(broker, Token(_issuer, "kafka", lifetimeHours: 1)));
        // kafkajs ignores the challenge that refuses a token, so it only sees the connection close.
        Assert.Equal(Refused, await PythonAsync(broker, Token(_issuer, "kafka", lifetimeHours: -1)));
        Assert.Equal(Refused, await PythonAsync(broker, Token(_issuer, "billing", lifetimeHours: 1)));
        Assert.Equal(Refused, await PythonAsync(broker, Token(stranger, "kafka", lifetimeHours: 1)));
    }

    private static string Token(RSA signer, string audience, int lifetimeHours)
    {
        var expiry = DateTimeOffset.UtcNow.AddHours(lifetimeHours).ToUnixTimeSeconds();
        var signed = $"{Encode(new { alg = "RS256" })}.{Encode(new { sub = "carol", aud = audience, exp = expiry })}";
        var signature = signer.SignData(
            Encoding.ASCII.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(object part) => Base64Url.EncodeToString(JsonSerializer.SerializeToUtf8Bytes(part));

    private async Task<string> PythonAsync(BrokerProcess broker, string token) =>
        (await ExternalProgram.SucceedAsync(
            "/usr/bin/python3",
            [$"{TestRunPaths.Python}/login.py", broker.Address, $"{_keys.Path}/ca.pem", "OAUTHBEARER", "carol", token]))
        .Text.Trim();

    private async Task<string?> KafkaJsAsync(BrokerProcess broker, string token) =>
        (await NodePackage.KafkaJs.RunAsync(
            "login.js", broker.Address, $"{_keys.Path}/ca.pem", "OAUTHBEARER", "carol", token)).GetString();

    private async Task<BrokerProcess> StartAsync()
    {
        await ExternalProgram.SucceedAsync(
            TestRunPaths.Server,
            ["tls", "dev", _keys.Path]);
        var key = _issuer.ExportParameters(includePrivateParameters: false);
        var (modulus, exponent) = (Base64Url.EncodeToString(key.Modulus), Base64Url.EncodeToString(key.Exponent));
        await File.WriteAllTextAsync(
            $"{_keys.Path}/issuer.json", $$"""{"keys":[{"kty":"RSA","n":"{{modulus}}","e":"{{exponent}}"}]}""");
        return await BrokerProcess.StartWithFileAsync((port, directory) => string.Create(
            CultureInfo.InvariantCulture,
            $"""
            listeners=SASL_SSL://127.0.0.1:{port}
            ssl.keystore.location={_keys.Path}/broker.pem
            log.dirs={directory}
            sasl.enabled.mechanisms=OAUTHBEARER
            sasl.oauthbearer.jwks.endpoint.url=file://{_keys.Path}/issuer.json
            sasl.oauthbearer.expected.audience=kafka
            """));
    }
}
