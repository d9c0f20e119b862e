using System.Text;

namespace FastLog.Security.Authentication.Tokens;

/// <summary>OAUTHBEARER (RFC 7628): the client shows a token that somebody signed.</summary>
/// <param name="check">Says whose token it is, or what is wrong with it.</param>
internal sealed class OAuthBearerServer(Func<string, SaslStep> check) : ISaslServer
{
    private const char Separator = '\u0001';
    private const string Scheme = "Bearer ";

    private static readonly byte[] InvalidToken = Encoding.UTF8.GetBytes("""{"status":"invalid_token"}""");

    private Task? _refresh;

    /// <summary>Gets the key of a token for the check, if that key is new.</summary>
    internal Func<string, Task> RefreshKeysFor { get; init; } = _ => Task.CompletedTask;

    /// <summary>Why the token was refused; null unless it was.</summary>
    internal string? Refusal { get; private set; }

    /// <inheritdoc/>
    public SaslStep Take(ReadOnlySpan<byte> token)
    {
        if (Refusal is not null)
        {
            // The client has heard what is wrong, and confirms it.
            return SaslStep.Refuse(Refusal);
        }

        if (Read(token) is not var (authorizationId, bearer))
        {
            return SaslStep.Refuse("the OAUTHBEARER message has no token");
        }

        // If the caller has not waited for a new key, the next login still gets it.
        _ = RefreshKeysAsync(token);
        var checkedToken = check(bearer);
        Refusal = checkedToken.Refusal
            ?? (authorizationId.Length == 0 || authorizationId == checkedToken.Identity!.Principal.Name
                ? null
                : "the client wants to act as another user");
        return Refusal is null ? checkedToken : SaslStep.Continue(InvalidToken);
    }

    /// <summary>Completes when the keys can judge the client's message. A login causes one refresh at most.</summary>
    internal Task RefreshKeysAsync(ReadOnlySpan<byte> message) => _refresh ??=
        Read(message) is var (_, bearer) ? RefreshKeysFor(bearer) : Task.CompletedTask;

    // n,a=NAME,^Aauth=Bearer TOKEN^Akey=value^A^A; the name and further keys may be missing.
    private static (string AuthorizationId, string Bearer)? Read(ReadOnlySpan<byte> message)
    {
        var parts = SaslText.Read(message)?.Split(Separator);
        if (parts is not [var header, _, .., "", ""]
            || header.Split(',') is not ["n" or "y", var authorization, ""]
            || !(authorization.Length == 0 || authorization.StartsWith("a=", StringComparison.Ordinal)))
        {
            return null;
        }

        var value = parts.FirstOrDefault(part => part.StartsWith("auth=", StringComparison.Ordinal))?[5..];
        return value is not null && value.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            ? (authorization.Length == 0 ? "" : authorization[2..], value[Scheme.Length..].Trim())
            : null;
    }
}

/// <summary>OAUTHBEARER from the client's side.</summary>
internal sealed class OAuthBearerClient(string token) : ISaslClient
{
    /// <summary>What is sent beside the token (KIP-342).</summary>
    internal IEnumerable<KeyValuePair<string, string>> Extensions { get; init; } = [];

    /// <inheritdoc/>
    public byte[] Begin()
    {
        var extensions = string.Concat(Extensions.Select(one => $"{one.Key}={one.Value}\u0001"));
        return Encoding.UTF8.GetBytes($"n,,\u0001auth=Bearer {token}\u0001{extensions}\u0001");
    }

    /// <inheritdoc/>
    public byte[]? Answer(ReadOnlySpan<byte> token) => token.IsEmpty ? null : [1];
}
