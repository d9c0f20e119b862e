namespace FastLog.Security.Authentication;

/// <summary>PLAIN: one token with a name and a password (RFC 4616).</summary>
internal sealed class PlainServer(PlainUsers users) : ISaslServer
{
    /// <inheritdoc/>
    public SaslStep Take(ReadOnlySpan<byte> token)
    {
        if (SaslText.Read(token)?.Split(
            '\0') is not [var authorizationId, { Length: > 0 } name, { Length: > 0 } password])
        {
            return SaslStep.Refuse("the token is not a user name and a password");
        }

        if (!users.Has(name, password))
        {
            return SaslStep.Refuse("the name or the password is wrong");
        }

        // Nobody may act as somebody else.
        return authorizationId.Length == 0 || authorizationId == name
            ? SaslStep.Done(new SaslIdentity(KafkaPrincipal.User(name)) { Credential = new(name) })
            : SaslStep.Refuse("the client wants to act as another user");
    }
}

/// <summary>PLAIN from the client's side.</summary>
public sealed class PlainClient(string name, string password) : ISaslClient
{
    /// <inheritdoc/>
    public byte[] Begin() => System.Text.Encoding.UTF8.GetBytes($"\0{name}\0{password}");

    /// <inheritdoc/>
    public byte[]? Answer(ReadOnlySpan<byte> token) => null;
}
