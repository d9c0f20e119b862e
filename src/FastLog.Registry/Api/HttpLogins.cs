using System.Net;
using System.Security.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Schemas;
using FastLog.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.Logging;

namespace FastLog.Registry.Api;

/// <summary>Finds out who sends a request: by a password, a certificate or a bearer token (RFC 6750).</summary>
/// <param name="broker">Knows the users.</param>
/// <param name="listenerName">Whose rules turn a certificate into a user.</param>
/// <param name="endpoint">What the log calls the endpoint, such as "Schema registry".</param>
/// <param name="logger">Hears of refused tokens.</param>
public sealed class HttpLogins(RegistryAccess broker, string listenerName, string endpoint, ILogger logger)
{
    private const string BearerChallenge = "Bearer realm=\"FastLog\"";

    /// <summary>The user who sends a request.</summary>
    /// <exception cref="AuthenticationException">The login is missing or refused.</exception>
    public async Task<HttpUser> IdentifyAsync(HttpContext http)
    {
        var reader = BasicAuthentication.Read(http.Features);
        var certificate = http.Features.Get<ITlsConnectionFeature>()?.ClientCertificate;
        var token = certificate is null ? FindToken(http.Request) : null;
        if (token is not null && broker.AcceptsTokens)
        {
            return await IdentifyTokenAsync(token, reader.Address, http.Response);
        }

        return await broker.IdentifyOnAsync(listenerName, reader.Name, reader.Password, certificate, reader.Address)
            ?? throw new AuthenticationException(
                reader.Name is null ? HowToLogIn(token is not null) : "The user name or the password is wrong.");
    }

    /// <summary>Names the ways to log in, unless the response explains a refused token already.</summary>
    public void Challenge(HttpResponse response)
    {
        if (response.Headers.WWWAuthenticate.Count == 0)
        {
            string[] ways = broker.AcceptsTokens
                ? [BasicAuthentication.Challenge, BearerChallenge]
                : [BasicAuthentication.Challenge];
            response.Headers.WWWAuthenticate = ways;
        }
    }

    private static string? FindToken(HttpRequest request) =>
        request.Headers.Authorization.ToString().Split(' ', 2, StringSplitOptions.TrimEntries)
            is [var scheme, var token] && scheme.Equals("Bearer", StringComparison.OrdinalIgnoreCase)
            ? token
            : null;

    private string HowToLogIn(bool hasToken) =>
        "Log in with the name and password of a PLAIN or SCRAM user, or with a client certificate."
        + (broker.AcceptsTokens ? " A bearer token works too."
            : hasToken ? " A bearer token needs single sign-on (http.console.oidc.issuer.url), which is off."
            : "");

    private async Task<HttpUser> IdentifyTokenAsync(string token, IPAddress address, HttpResponse response)
    {
        try
        {
            return await broker.IdentifyTokenAsync(token, address);
        }
        catch (AuthenticationException e)
        {
            // A reason quotes nothing of the token, so it is safe in the log and in a header.
            logger.LogInformation("{Name}: the login from {Address} failed: {Reason}", endpoint, address, e.Message);
            if (!response.HasStarted)
            {
                response.Headers.WWWAuthenticate =
                    $"{BearerChallenge}, error=\"invalid_token\", error_description=\"{e.Message}\"";
            }

            throw new AuthenticationException($"The login failed: {e.Message}.", e);
        }
    }
}
