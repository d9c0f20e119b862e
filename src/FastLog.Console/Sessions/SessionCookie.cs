using FastLog.Configs;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Sessions;

/// <summary>
/// The cookie with a session's id. Its path is the API's as the browser sees it, so other consoles and applications
/// behind the same proxy neither get nor replace it.
/// </summary>
internal sealed class SessionCookie(HttpContext context, SignOnConfig? signOn)
{
    /// <summary>The id that the request has; null for none. Of several cookies with one name, browsers send the one
    /// with the longest path first, and ASP.NET Core would take the last.</summary>
    public string? Id => context.Request.Headers.Cookie
        .SelectMany(header => header!.Split(';', StringSplitOptions.TrimEntries))
        .Select(cookie => cookie.Split('=', 2) is [var name, var value] && name == Name ? value : null)
        .FirstOrDefault(value => value is not null);

    /// <summary>The console's address, for routes below <c>api/v1/session</c>. That route itself needs none: a cookie
    /// without a path gets the folder of its request (RFC 6265, 5.1.4), whatever prefix a proxy has removed.</summary>
    public Uri? BaseUrl { get; init; }

    // Browsers keep cookies by host, and one host may run several brokers. The prefix keeps a page without TLS from
    // planting a session; __Host- would require the path "/".
    private string Name => $"{(IsAtHttpsBaseUrl ? "__Secure-" : "")}fastlog-session{context.Request.Host.Port}";

    private bool IsAtHttpsBaseUrl => signOn?.BaseUrl is { Scheme: "https" } url
        && url.Authority.Equals(context.Request.Host.Value, StringComparison.OrdinalIgnoreCase);

    private CookieOptions Options => new()
    {
        Path = BaseUrl is null ? null : $"{BaseUrl.AbsolutePath}api/v1",
        HttpOnly = true,
        SameSite = SameSiteMode.Strict,
        Secure = IsAtHttpsBaseUrl || BaseUrl?.Scheme == "https"
            || context.Request.Headers.Origin.ToString().StartsWith("https:", StringComparison.Ordinal),
    };

    public void Set(string id) => context.Response.Cookies.Append(Name, id, Options);

    public void Delete() => context.Response.Cookies.Delete(Name, Options);
}
