using System.Security.Cryptography;
using System.Text;

namespace FastLog.Security.Authentication.Scram;

/// <summary>SCRAM (RFC 5802) without binding to a channel.</summary>
/// <param name="mechanism">Which one.</param>
/// <param name="nonce">Made up for this login alone; no commas.</param>
/// <param name="users">Knows the users.</param>
internal sealed class ScramServer(ScramMechanism mechanism, string nonce, IScramUsers users) : ISaslServer
{
    private ClientFirstMessage? _first;
    private ScramUser? _user;
    private string _challenge = "";

    /// <inheritdoc/>
    public SaslStep Take(ReadOnlySpan<byte> token)
    {
        var text = SaslText.Read(token);
        if (_first is null)
        {
            _first = text is null ? null : ClientFirstMessage.Parse(text);
            return _first is null ? SaslStep.Refuse(
                "the client's first SCRAM message cannot be parsed") : Challenge(_first);
        }

        return text is not null && ClientFinalMessage.Parse(text) is { } final
            ? Check(_first, final)
            : SaslStep.Refuse("the client's final SCRAM message cannot be parsed");
    }

    private SaslStep Challenge(ClientFirstMessage first)
    {
        _user = users.Find(mechanism, first.Name, first.IsToken);
        var credential = _user.Credential;
        _challenge =
            $"r={first.Nonce}{nonce},s={Convert.ToBase64String(credential.Salt.Span)},i={credential.Iterations}";
        return SaslStep.Continue(Encoding.UTF8.GetBytes(_challenge));
    }

    private SaslStep Check(ClientFirstMessage first, ClientFinalMessage final)
    {
        // Older versions of librdkafka put their own nonce in front once more.
        if (final.Header != first.Header || final.Proof.Length != mechanism.HashBytes
            || !final.Nonce.EndsWith(first.Nonce + nonce, StringComparison.Ordinal))
        {
            return SaslStep.Refuse("the client's final SCRAM message does not match its first one");
        }

        var (credential, identity) = _user!;
        var signed = $"{first.Bare},{_challenge},{final.WithoutProof}";
        var clientKey = ScramProof.Combine(final.Proof, mechanism.Hmac(credential.StoredKey.Span, signed));
        var isRight = CryptographicOperations.FixedTimeEquals(mechanism.Digest(clientKey), credential.StoredKey.Span);
        var signature = mechanism.Hmac(credential.ServerKey.Span, signed);
        if (!isRight || identity is null)
        {
            return SaslStep.Refuse("the name or the password is wrong");
        }

        var proved = identity with { Credential = new(first.Name, mechanism, first.IsToken, credential.StoredKey) };
        return first.AuthorizationId.Length == 0 || first.AuthorizationId == first.Name
            ? SaslStep.Done(proved, Encoding.UTF8.GetBytes($"v={Convert.ToBase64String(signature)}"))
            : SaslStep.Refuse("the client wants to act as another user");
    }
}

/// <summary>A key that is hidden by a signature, or shown by the same.</summary>
internal static class ScramProof
{
    public static byte[] Combine(byte[] one, byte[] other)
    {
        var combined = new byte[one.Length];
        for (var i = 0; i < combined.Length; i++)
        {
            combined[i] = (byte)(one[i] ^ other[i]);
        }

        return combined;
    }
}
