using FastLog.WebConsole.Tests.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Tests.SignOn;

/// <summary>An OpenID provider on loopback, and a console that uses it. A code is "USER|NONCE".</summary>
public sealed class MockProvider : IAsyncLifetime
{
    private WebApplication _server = null!;
    private int _fetchesCount;

    public RunningConsole Console { get; private set; } = null!;

    public SigningKey Key { get; set; } = new("first");

    public int FetchesCount => Volatile.Read(ref _fetchesCount);

    private string Issuer => _server.Urls.Single();

    /// <summary>An access token, or with a nonce an ID token, which alone has an unverified address.</summary>
    public string Token(string sub, string aud = "fastlog", long exp = int.MaxValue, string? nonce = null) =>
        nonce is null
            ? Key.Sign(new { iss = Issuer, sub, aud, exp })
            : Key.Sign(new { iss = Issuer, sub, aud, exp, iat = 1, nonce, email = "boss@b", email_verified = false });

    public async ValueTask InitializeAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        _server = builder.Build();
        _server.Run(AnswerAsync);
        await _server.StartAsync();
        Console = await RunningConsole.StartAsync(
            "listeners=SASL_PLAINTEXT://127.0.0.1:0",
            "schema.registry.listeners=http://127.0.0.1:0",
            "sasl.enabled.mechanisms=OAUTHBEARER,PLAIN",
            "listener.name.sasl_plaintext.plain.sasl.jaas.config="
                + "org.apache.kafka.common.security.plain.PlainLoginModule required user_ada=a;",
            "connection.failed.authentication.delay.ms=0",
            $"sasl.oauthbearer.jwks.endpoint.url={Issuer}/keys",
            "sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=1",
            "sasl.oauthbearer.expected.audience=fastlog",
            $"http.console.oidc.issuer.url={Issuer}",
            $"http.console.oidc.base.url={ProxiedBrowser.BaseUrl}",
            "http.console.oidc.client.id=console");
    }

    public async ValueTask DisposeAsync()
    {
        await Console.DisposeAsync();
        await _server.DisposeAsync();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        switch (context.Request.Path.Value)
        {
            case "/keys":
                Interlocked.Increment(ref _fetchesCount);
                await context.Response.WriteAsync(Key.KeySet);
                break;
            case "/token":
                var code = (await context.Request.ReadFormAsync())["code"].ToString().Split('|');
                await context.Response.WriteAsJsonAsync(
                    new { access_token = Token(code[0]), id_token = Token(code[0], "console", nonce: code[1]) });
                break;
            default:
                await context.Response.WriteAsJsonAsync(new
                {
                    issuer = Issuer,
                    authorization_endpoint = $"{Issuer}/auth",
                    token_endpoint = $"{Issuer}/token",
                    jwks_uri = $"{Issuer}/keys",
                });
                break;
        }
    }
}
