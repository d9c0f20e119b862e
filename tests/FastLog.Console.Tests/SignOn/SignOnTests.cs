using System.Net;
using FastLog.Client;
using FastLog.Security;
using FastLog.Security.Authentication;

namespace FastLog.WebConsole.Tests.SignOn;

[Trait("Speed", "Slow")]
public sealed class SignOnTests(MockProvider provider) : IClassFixture<MockProvider>, IDisposable
{
    private readonly ProxiedBrowser _browser = new(provider.Console);

    public void Dispose() => _browser.Dispose();

    [Fact]
    public async Task Whoever_sees_a_new_key_first_fetches_it_for_the_console_the_registry_and_sasl()
    {
        Func<string, Task>[] logins =
        [
            async user =>
            {
                await _browser.SignOnAsync(user);
                Assert.Equal(user, await _browser.UserAsync());
            },
            async user => Assert.Equal(HttpStatusCode.OK, (await AskRegistryAsync(provider.Token(user))).Status),
            user => AskBrokerAsync(provider.Token(user)),
        ];
        foreach (var (index, first) in logins.Index())
        {
            var fetchesCount = provider.FetchesCount;
            provider.Key = new SigningKey($"key{index}");

            await first($"user{index}");
            await Task.WhenAll(logins.Select(logIn => logIn($"user{index}")));

            Assert.Equal(fetchesCount + 1, provider.FetchesCount);
        }
    }

    [Theory]
    [InlineData("ada", "fastlog", 2, "the token has expired")]
    [InlineData("ada", "console", int.MaxValue, "the token is meant for another audience")]
    [InlineData("ANONYMOUS", "fastlog", int.MaxValue, "the token's user name is ANONYMOUS")]
    public async Task A_refused_token_gets_its_reason(string user, string audience, int expiry, string reason)
    {
        var token = provider.Token(user, audience, expiry);

        var (status, challenge, text) = await AskRegistryAsync(token);

        Assert.Equal(HttpStatusCode.Unauthorized, status);
        Assert.StartsWith(
            $"Bearer realm=\"FastLog\", error=\"invalid_token\", error_description=\"{reason}", challenge);
        Assert.Contains(reason, text);
    }

    [Fact]
    public async Task A_kafka_client_gets_the_reason_too()
    {
        var refusal = await Assert.ThrowsAnyAsync<KafkaException>(() => AskBrokerAsync(provider.Token("ada", "other")));

        Assert.Contains("meant for another audience", refusal.Message);
    }

    [Fact]
    public async Task A_request_without_a_login_is_offered_both_schemes_and_no_error() =>
        Assert.Matches("^Basic .*, Bearer realm=\"FastLog\"$", (await AskRegistryAsync(null)).Challenge);

    [Theory]
    [InlineData("admin ")]
    [InlineData("boss@b")]
    [InlineData("ANONYMOUS")]
    public async Task Nobody_signs_on_as_somebody_else(string user)
    {
        await _browser.SignOnAsync(user);

        Assert.Null(await _browser.UserAsync());
    }

    [Theory]
    [InlineData("session")]
    [InlineData("session/oidc")]
    public async Task The_cookie_stays_within_the_path_of_its_console(string route)
    {
        await (route == "session"
            ? _browser.SendAsync("POST", route, new { user = "ada", password = "a" })
            : _browser.SignOnAsync("ada"));

        var cookie = Assert.Single(_browser.Cookies.GetAllCookies());
        Assert.Equal(("__Secure-fastlog-session", "/prod/api/v1", true), (cookie.Name, cookie.Path, cookie.Secure));
        _browser.Cookies.Add(ProxiedBrowser.BaseUrl, new Cookie(cookie.Name, "foreign", "/"));
        Assert.Equal("ada", await _browser.UserAsync());
        await _browser.SendAsync("DELETE", route);
        Assert.Equal("foreign", Assert.Single(_browser.Cookies.GetAllCookies()).Value);
    }

    private async Task AskBrokerAsync(string token)
    {
        var login = new SaslClientOptions
        {
            Mechanism = SaslMechanism.OAuthBearer,
            TokenCallback = _ => ValueTask.FromResult(new BearerToken(token)),
        };
        await using var admin = new AdminClient(new()
        {
            BootstrapServers = provider.Console.BootstrapServers,
            Security = new ClientSecurity { Protocol = SecurityProtocol.SaslPlaintext, Sasl = login },
        });
        await admin.DescribeClusterAsync();
    }

    private async Task<(HttpStatusCode Status, string Challenge, string Text)> AskRegistryAsync(string? token)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"{provider.Console.RegistryUrl}schemas/types");
        request.Headers.Authorization = token is null ? null : new("Bearer", token);
        using var response = await provider.Console.Http.SendAsync(request);
        return (response.StatusCode, $"{response.Headers.WwwAuthenticate}", await response.Content.ReadAsStringAsync());
    }
}
