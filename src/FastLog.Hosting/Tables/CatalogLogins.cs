using System.Security.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Configs;
using FastLog.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Hosting.Tables;

/// <summary>Who asks a broker's catalog. The logins are those of the schema registry.</summary>
internal static class CatalogLogins
{
    /// <exception cref="CatalogRefusal">The login is missing or wrong.</exception>
    public static async Task<HttpUser> IdentifyAsync(RegistryAccess broker, HttpContext http)
    {
        var reader = BasicAuthentication.Read(http.Features);
        var certificate = http.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        try
        {
            var user = broker.AcceptsTokens && FindToken(http.Request) is { } token
                ? await broker.IdentifyTokenAsync(token, reader.Address)
                : await broker.IdentifyOnAsync(
                    HttpEndPoint.ListenerName, reader.Name, reader.Password, certificate, reader.Address);
            return user ?? throw CatalogRefusal.Unauthenticated(reader.Name is null
                ? "Log in by HTTP Basic, with the name and password of a PLAIN or SCRAM user."
                : "The user name or the password is wrong.");
        }
        catch (AuthenticationException e)
        {
            throw CatalogRefusal.Unauthenticated($"The login failed: {e.Message}.");
        }
    }

    private static string? FindToken(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries)
            is [var scheme, var token] && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            ? token
            : null;
}
