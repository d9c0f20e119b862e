using System.Security.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Hosting.Tables;

/// <summary>Who asks the catalog. The logins are those of the schema registry, and its own tokens.</summary>
/// <param name="broker">Knows the users; null in a process apart, which has none.</param>
/// <param name="tokens">Stand for passwords.</param>
internal sealed class CatalogLogins(RegistryAccess? broker, CatalogTokens tokens)
{
    /// <summary>Null where there are no users.</summary>
    /// <exception cref="CatalogRefusal">The login is missing or wrong.</exception>
    public async Task<HttpUser?> IdentifyAsync(HttpContext http)
    {
        if (broker is null)
        {
            return null;
        }

        try
        {
            return broker.AcceptsTokens && FindToken(http.Request) is { } token && !CatalogTokens.IsOwn(token)
                ? await broker.IdentifyTokenAsync(token, BasicAuthentication.Read(http.Features).Address)
                : await CheckAsync(await ReadPasswordAsync(http), http);
        }
        catch (AuthenticationException e)
        {
            throw CatalogRefusal.Unauthenticated($"The login failed: {e.Message}.");
        }
    }

    /// <summary>A token for a client's id and secret, or without an id for the request's own login.</summary>
    /// <exception cref="CatalogRefusal">The login is missing or wrong.</exception>
    public async Task<string> GrantAsync(string? clientId, string secret, HttpContext http)
    {
        var (name, password) = clientId is null || secret is "" ? await ReadPasswordAsync(http) : (clientId, secret);
        if (name is null)
        {
            throw CatalogRefusal.Unauthenticated(
                "Give the name and password of a PLAIN or SCRAM user as client_id and client_secret.");
        }

        await CheckAsync((name, password), http);
        return await tokens.IssueAsync(name, password, http.RequestAborted);
    }

    public static string? FindToken(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries)
            is [var scheme, var token] && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            ? token
            : null;

    private async Task<(string? Name, string Password)> ReadPasswordAsync(HttpContext http)
    {
        if (FindToken(http.Request) is { } token && CatalogTokens.IsOwn(token))
        {
            return await tokens.OpenAsync(token, http.RequestAborted);
        }

        var reader = BasicAuthentication.Read(http.Features);
        return (reader.Name, reader.Password);
    }

    private async Task<HttpUser?> CheckAsync((string? Name, string Password) login, HttpContext http)
    {
        var address = BasicAuthentication.Read(http.Features).Address;
        var certificate = http.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        return broker is null ? null
            : await broker.IdentifyOnAsync(HttpEndPoint.ListenerName, login.Name, login.Password, certificate, address)
                ?? throw CatalogRefusal.Unauthenticated(login.Name is null
                    ? "Log in as a PLAIN or SCRAM user, by HTTP Basic or with OAuth client credentials."
                    : "The user name or the password is wrong.");
    }
}
