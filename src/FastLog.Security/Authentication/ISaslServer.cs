namespace FastLog.Security.Authentication;

/// <summary>The server's side of one login: a state machine without clock, socket or random source.</summary>
public interface ISaslServer
{
    /// <summary>Whether the next token takes files to check. Such a token is never the last.</summary>
    bool MayBlock => false;

    /// <summary>Takes the client's next token.</summary>
    /// <param name="token">The token; not kept.</param>
    SaslStep Take(ReadOnlySpan<byte> token);
}

/// <summary>The client's side of one login.</summary>
public interface ISaslClient
{
    /// <summary>What the client says first.</summary>
    byte[] Begin();

    /// <summary>Answers the server.</summary>
    /// <param name="token">What it said.</param>
    /// <returns>The next token; null when the client has nothing more to say.</returns>
    /// <exception cref="SaslException">The server does not prove what it should, or cannot be understood.</exception>
    byte[]? Answer(ReadOnlySpan<byte> token);
}

/// <summary>What a server makes of a token: it goes on, knows who the client is, or refuses.</summary>
public sealed class SaslStep
{
    private SaslStep(byte[] token, SaslIdentity? identity, string? refusal) =>
        (Token, Identity, Refusal) = (token, identity, refusal);

    /// <summary>What to send to the client; may be empty.</summary>
    public byte[] Token { get; }

    /// <summary>Who the client is; null until it has proved it.</summary>
    public SaslIdentity? Identity { get; }

    /// <summary>Why the login failed; null unless it did. Only the bearer of an OAuth token may learn it: the other
    /// reasons would show which users exist.</summary>
    public string? Refusal { get; }

    /// <summary>The login goes on.</summary>
    public static SaslStep Continue(byte[] token) => new(token, null, null);

    /// <summary>The client has proved who it is.</summary>
    public static SaslStep Done(SaslIdentity identity, byte[]? token = null) => new(token ?? [], identity, null);

    /// <summary>The login failed.</summary>
    public static SaslStep Refuse(string reason) => new([], null, reason);
}

/// <summary>Who a client proved to be.</summary>
/// <param name="Principal">The principal.</param>
/// <param name="ExpiresAtMs">When what proved it ends, in ms since 1970; null for never.</param>
public sealed record SaslIdentity(KafkaPrincipal Principal, long? ExpiresAtMs = null)
{
    /// <summary>What proved it, if the cluster can take that away; null for OAuth tokens and Kerberos tickets.
    /// </summary>
    internal UsedCredential? Credential { get; init; }
}

/// <summary>A login cannot go on; the message holds no secret.</summary>
internal sealed class SaslException : Exception
{
    /// <summary>Without a reason.</summary>
    public SaslException()
    {
    }

    /// <summary>With a reason.</summary>
    public SaslException(string message)
        : base(message)
    {
    }

    /// <summary>With a reason and what led to it.</summary>
    public SaslException(string message, Exception innerException)
        : base(message, innerException)
    {
    }

    /// <summary>Whether nobody has refused the login: the issuer of tokens is only away.</summary>
    internal bool IsRetriable { get; init; }
}
