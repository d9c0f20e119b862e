namespace FastLog.Security.Authentication.Tokens;

/// <summary>Which tokens are believed, and whose they are.</summary>
public sealed record TokenRules
{
    /// <summary>Who must have issued them (sasl.oauthbearer.expected.issuer); null for anybody whose key is
    /// trusted.</summary>
    public string? Issuer { get; init; }

    /// <summary>For whom they may be meant (sasl.oauthbearer.expected.audience); with none, a signed token must
    /// name no audience.</summary>
    public IReadOnlyList<string> Audiences { get; init; } = [];

    /// <summary>Whether a token may name any audience while none is expected
    /// (sasl.oauthbearer.allow.unverified.audience).</summary>
    public bool AllowsUnverifiedAudience { get; init; }

    /// <summary>How far clocks may differ (sasl.oauthbearer.clock.skew.seconds).</summary>
    public long ClockSkewMs { get; init; } = 30_000;

    /// <summary>The claim with the user's name (sasl.oauthbearer.sub.claim.name).</summary>
    public string SubjectClaim { get; init; } = "sub";

    /// <summary>The claim with what the token is good for (sasl.oauthbearer.scope.claim.name).</summary>
    public string ScopeClaim { get; init; } = "scope";

    /// <summary>Scopes that a token must have; none by default.</summary>
    public IReadOnlyList<string> RequiredScopes { get; init; } = [];

    /// <summary>Says whose a token is, or what is wrong with it.</summary>
    /// <param name="text">The token.</param>
    /// <param name="keys">The keys of its issuer; null where tokens without any signature are believed, which is for
    /// trying things out.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    public SaslStep Check(string text, JsonWebKeySet? keys, long nowMs)
    {
        if (TokenClaims.Read(text) is not { } token)
        {
            return SaslStep.Refuse("the token cannot be read");
        }

        var refusal = IsOfOtherIssuer(token) ? "the token is from another issuer"
            : Audiences.Count > 0 && token.Texts("aud") is null ? "the token is meant for another audience"
            : TokenValidation.WhyRefused(text, token, this, keys) ?? CheckClaims(token, keys is not null, nowMs);
        return refusal is not null
            ? SaslStep.Refuse(refusal)
            : SaslStep.Done(new SaslIdentity(KafkaPrincipal.User(Subject(token)!), token.TimeMs("exp")));
    }

    public string? Subject(TokenClaims token) => token.Text(SubjectClaim);

    internal bool IsOfOtherIssuer(TokenClaims token) => Issuer is not null && token.Text("iss") != Issuer;

    /// <summary>Why a name is refused; null when it is not. It is never cleaned up, which would give two of the
    /// issuer's users one principal.</summary>
    public static string? CheckName(string? name, TokenClaims token)
    {
        return string.IsNullOrWhiteSpace(name) ? "the token names no user"
            : name != name.Trim() || name.Any(char.IsControl)
                ? "the token's user name begins or ends with white space, or has a control character"
            : name == KafkaPrincipal.Anonymous.Name
                ? "the token's user name is ANONYMOUS, which is reserved for clients without a login"
            : IsUnverified("email") ? "the token's user name is an email address that is not verified"
            : IsUnverified("phone_number") ? "the token's user name is a phone number that is not verified"
            : null;

        // Issuers copy an address to other claims, so the value counts and not the claim that it was read from.
        bool IsUnverified(string claim) =>
            string.Equals(name, token.Text(claim), StringComparison.OrdinalIgnoreCase)
            && token.Has($"{claim}_verified") && !token.IsTrue($"{claim}_verified");
    }

    private string? CheckClaims(TokenClaims token, bool isSigned, long nowMs)
    {
        if (token.TimeMs("exp") is not { } expiresAtMs)
        {
            return "the token never expires";
        }

        if (expiresAtMs + ClockSkewMs <= nowMs)
        {
            return "the token has expired";
        }

        if (token.Has("nbf") && !(token.TimeMs("nbf") - ClockSkewMs <= nowMs))
        {
            return "the token is not valid yet";
        }

        // An issuer signs tokens for many services, and those of another must not open this one (RFC 7519, 4.1.3).
        if (Audiences.Count == 0 && !AllowsUnverifiedAudience && isSigned && token.Has("aud"))
        {
            return "the token names an audience, and sasl.oauthbearer.expected.audience is not set";
        }

        // One text may hold several scopes (RFC 8693).
        if (token.Texts(ScopeClaim) is not { } scopes
            || RequiredScopes.Except(scopes.SelectMany(scope => scope.Split(' '))).Any())
        {
            return "the token lacks the required scope";
        }

        return CheckName(Subject(token), token);
    }
}
