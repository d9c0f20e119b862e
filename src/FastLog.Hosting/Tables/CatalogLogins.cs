using System.Security.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using FastLog.Iceberg.Catalogs;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Hosting.Tables;

/// <summary>Who asks the catalog. The logins are those of the schema registry, and its own tokens.</summary>
/// <param name="broker">Knows the users; null in a process apart, which has none.</param>
/// <param name="findCatalogAsync">Gives the catalog whose ledger has the tokens' keys.</param>
/// <param name="time">The clock.</param>
internal sealed class CatalogLogins(RegistryAccess? broker, Func<Task<OwnCatalog?>> findCatalogAsync, TimeProvider time)
{
    private readonly CatalogTokens _tokens = new(findCatalogAsync, time);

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
                : await CheckAsync(await ReadLoginAsync(http), http);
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
        var login = clientId is null || secret is "" ? await ReadLoginAsync(http) : new Login(clientId, secret);
        if (login.Name is not { } name)
        {
            throw CatalogRefusal.Unauthenticated(
                "Give the name and password of a PLAIN or SCRAM user as client_id and client_secret.");
        }

        var user = await CheckAsync(login, http);
        return await _tokens.IssueAsync(name, user?.Secret ?? [], http.RequestAborted);
    }

    public static string? FindToken(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries)
            is [var scheme, var token] && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            ? token
            : null;

    private async Task<Login> ReadLoginAsync(HttpContext http)
    {
        if (FindToken(http.Request) is { } token && CatalogTokens.IsOwn(token))
        {
            var (claimed, fits) = await _tokens.OpenAsync(token, http.RequestAborted);
            return new Login(claimed, Password: "", fits);
        }

        var reader = BasicAuthentication.Read(http.Features);
        return new Login(reader.Name, reader.Password);
    }

    private async Task<HttpUser?> CheckAsync(Login login, HttpContext http)
    {
        if (broker is null)
        {
            return null;
        }

        var address = BasicAuthentication.Read(http.Features).Address;
        if (login is { Name: { } name, Fits: { } fits })
        {
            return await broker.IdentifyByProofAsync(HttpEndPoint.ListenerName, name, fits, address)
                ?? throw CatalogRefusal.Unauthenticated(
                    "The token is not valid, or its user's password has changed. Get a new one.");
        }

        var certificate = http.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        return await broker.IdentifyOnAsync(HttpEndPoint.ListenerName, login.Name, login.Password, certificate, address)
            ?? throw CatalogRefusal.Unauthenticated(login.Name is null
                ? "Log in as a PLAIN or SCRAM user, by HTTP Basic or with OAuth client credentials."
                : "The user name or the password is wrong.");
    }

    /// <summary>A name with its password, or with the check of a token.</summary>
    private readonly record struct Login(string? Name, string Password, Func<byte[], bool>? Fits = null);
}
