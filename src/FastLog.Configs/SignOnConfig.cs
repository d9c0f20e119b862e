using FastLog.Security;
using FastLog.Security.Authentication;

namespace FastLog.Configs;

/// <summary>The console's single sign-on: the <c>http.console.oidc</c> keys.</summary>
/// <param name="Issuer">The provider, spelled exactly as in its tokens.</param>
/// <param name="BaseUrl">Where browsers open the console; it ends with a slash.</param>
/// <param name="ClientId">The console's name at the provider.</param>
/// <param name="ClientSecret">Null for a public client.</param>
/// <param name="Scopes">The scopes to request, openid included.</param>
/// <param name="SessionMsMax">How long a session lasts at most.</param>
/// <param name="Listener">The listener to which the console shows its users' access tokens.</param>
/// <param name="Mechanism">That listener's OAUTHBEARER, which decides whose a token is.</param>
public sealed record SignOnConfig(
    string Issuer,
    Uri BaseUrl,
    string ClientId,
    Password? ClientSecret,
    IReadOnlyList<string> Scopes,
    long SessionMsMax,
    Listener Listener,
    SaslServerMechanism Mechanism)
{
    public const string IssuerKey = "http.console.oidc.issuer.url";

    /// <summary>Whether codes and tokens that are sent to an address are hidden from the network.</summary>
    public static bool IsPrivate(Uri address) => address is { Scheme: "https" } or { Scheme: "http", IsLoopback: true };
}
