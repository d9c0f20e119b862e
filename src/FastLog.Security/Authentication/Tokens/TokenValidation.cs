using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>Has Microsoft.IdentityModel check a token's signature and audience. Only this class and
/// <see cref="JsonWebKeySet"/> name its types, so a process that checks no token never loads it.</summary>
internal static class TokenValidation
{
    // sasl.server.max.receive.size bounds tokens.
    private static readonly JsonWebTokenHandler Handler = new() { MaximumTokenSizeInBytes = int.MaxValue };

    /// <summary>Whether newer keys may help a token. An issuer with one key need not name it, and then only the
    /// signature shows that the key has changed.</summary>
    public static bool HasUnknownKey(string text, JsonWebKeySet keys) =>
        TokenClaims.Read(text) is { Algorithm: not (null or "none") } token
        && (token.KeyId is { } id ? !keys.Knows(id) : WhyRefused(text, token, new TokenRules(), keys) is not null);

    /// <summary>What is wrong with a token; null for nothing.</summary>
    /// <param name="text">The token.</param>
    /// <param name="token">What it says.</param>
    /// <param name="rules">Whose tokens are believed.</param>
    /// <param name="keys">The keys of the issuer; null where tokens have no signature.</param>
    public static string? WhyRefused(string text, TokenClaims token, TokenRules rules, JsonWebKeySet? keys)
    {
        var parameters = new TokenValidationParameters
        {
            RequireSignedTokens = keys is not null || token.Algorithm != "none",
            IssuerSigningKeyResolver = (_, _, _, _) => keys?.For(token) ?? [],
            TryAllIssuerSigningKeys = false,
            // The rules check the issuer first: another issuer has other keys too, which is the less useful reason.
            ValidateIssuer = false,
            ValidateAudience = rules.Audiences.Count > 0,
            ValidAudiences = rules.Audiences,
            IgnoreTrailingSlashWhenValidatingAudience = false,
            // The library has the system's clock and whole seconds; the rules have the broker's, and milliseconds.
            ValidateLifetime = false,
        };
        // It waits only for keys that it fetches itself, and it fetches none.
        var result = Handler.ValidateTokenAsync(text, parameters).GetAwaiter().GetResult();
        return result.IsValid ? null : result.Exception switch
        {
            SecurityTokenInvalidAudienceException => "the token is meant for another audience",
            SecurityTokenInvalidSignatureException when keys is { Count: 0 } =>
                "the token cannot be checked, because the broker could not load the issuer's keys",
            SecurityTokenInvalidSignatureException => "the token is not signed by a known key",
            _ => "the token cannot be read",
        };
    }
}
