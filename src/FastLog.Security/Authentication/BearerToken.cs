using System.Collections.ObjectModel;

namespace FastLog.Security.Authentication;

/// <summary>A token to log in with OAUTHBEARER.</summary>
/// <param name="value">Its text.</param>
/// <param name="expiresAt">When it ends; null for what a JWT says itself.</param>
public sealed class BearerToken(string value, DateTimeOffset? expiresAt = null)
{
    /// <summary>Its text, which is a secret.</summary>
    public string Value => value;

    /// <summary>When it ends. If neither this nor the token says so, each login asks for a new one.</summary>
    public DateTimeOffset? ExpiresAt => expiresAt;

    /// <summary>SASL extensions (KIP-342) that are sent with it, beside those of the configuration.</summary>
    public IReadOnlyDictionary<string, string> Extensions { get; init; } = ReadOnlyDictionary<string, string>.Empty;
}
