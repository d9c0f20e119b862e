using System.Net;
using System.Net.Http.Json;
using System.Text.Json.Nodes;
using System.Web;
using FastLog.WebConsole.Tests.Api;

namespace FastLog.WebConsole.Tests.SignOn;

/// <summary>A browser that sees a console at <see cref="BaseUrl"/>, as behind a proxy that ends TLS.</summary>
internal sealed class ProxiedBrowser(RunningConsole console) : IDisposable
{
    public static readonly Uri BaseUrl = new("https://localhost/prod/");

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseCookies = false, AllowAutoRedirect = false })
    {
        BaseAddress = console.Http.BaseAddress,
    };

    public CookieContainer Cookies { get; } = new();

    public async Task<string?> UserAsync() => (string?)JsonNode.Parse(await SendAsync("GET", "session"))!["user"];

    public async Task SignOnAsync(string user)
    {
        var asked = HttpUtility.ParseQueryString(new Uri(await SendAsync("GET", "session/oidc")).Query);
        var code = Uri.EscapeDataString($"{user}|{asked["nonce"]}");
        await SendAsync("GET", $"session/oidc/callback?code={code}&state={asked["state"]}");
    }

    /// <summary>Calls the API, and returns where the answer redirects to, or else its text.</summary>
    public async Task<string> SendAsync(string method, string path, object? body = null)
    {
        var seen = new Uri(BaseUrl, $"api/v1/{path}");
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = body is null ? null : JsonContent.Create(body);
        request.Headers.Host = seen.Authority;
        request.Headers.TryAddWithoutValidation("Cookie", Cookies.GetCookieHeader(seen));
        using var response = await _http.SendAsync(request);
        foreach (var cookie in response.Headers.TryGetValues("Set-Cookie", out var cookies) ? cookies : [])
        {
            Cookies.SetCookies(seen, cookie);
        }

        return response.Headers.Location?.AbsoluteUri ?? await response.Content.ReadAsStringAsync();
    }

    public void Dispose() => _http.Dispose();
}
