using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Security;
using FastLog.Security.Authentication;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Metadata.Credentials;

/// <summary>Whoever can log in with what the metadata says: users of SCRAM, and holders of delegation tokens.</summary>
/// <param name="image">The newest image.</param>
/// <param name="tokenSecret">What tokens are signed with (delegation.token.secret.key); null for no tokens.</param>
/// <param name="time">The clock.</param>
public sealed class MetadataUsers(Func<MetadataImage> image, Password? tokenSecret, TimeProvider time) : IScramUsers
{
    // Salting a token's password takes milliseconds, so the result is kept for as long as its record.
    private readonly ConditionalWeakTable<DelegationTokenRecord, ConcurrentDictionary<sbyte, ScramCredential>>
        _ofTokens = [];

    /// <summary>What tokens are signed with; null for no tokens.</summary>
    public Password? TokenSecret => tokenSecret;

    /// <summary>All tokens.</summary>
    public IEnumerable<DelegationToken> Tokens => Newest.Tokens.Select(DelegationToken.From);

    private CredentialImage Newest => new(image().Kept);

    /// <inheritdoc/>
    public ScramUser Find(ScramMechanism mechanism, string name, bool isToken)
    {
        ArgumentNullException.ThrowIfNull(mechanism);
        var newest = Newest;
        if (isToken)
        {
            return FindToken(newest, mechanism, name);
        }

        // Made up for those who are there too, so that it takes as long.
        var madeUp = newest.MakeUp(mechanism, name);
        return newest.FindUser(mechanism, name) is { } credential
            ? new ScramUser(credential, new SaslIdentity(KafkaPrincipal.User(name)))
            : new ScramUser(madeUp, Identity: null);
    }

    /// <summary>The mechanisms that a user has a password for, with their iterations; none for who is not
    /// there.</summary>
    public IReadOnlyList<(sbyte Mechanism, int Iterations)> MechanismsOf(string name) =>
        [.. Newest.Of(name).Select(user => (user.Mechanism, user.Iterations))];

    /// <summary>The stored key that <see cref="Check"/> holds a user's password against; null for who is not there.
    /// </summary>
    public byte[]? KeyOf(string name) =>
        (Newest.FindUser(ScramMechanism.Sha512, name) ?? Newest.FindUser(ScramMechanism.Sha256, name))
        ?.StoredKey.ToArray();

    /// <summary>The names of all users of SCRAM, in order.</summary>
    public IReadOnlyList<string> Names() =>
        [.. Newest.Users.Select(user => user.Key.Name).Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Checks a name with its password, as those who do not speak SASL send them. A wrong one costs what a
    /// right one does.</summary>
    /// <returns>Who it is, or null.</returns>
    public KafkaPrincipal? Check(string name, string password)
    {
        // Most users have a password for both, so that nobody's name takes as long as theirs.
        var newest = Newest;
        var mechanism = newest.FindUser(ScramMechanism.Sha512, name) is null
            && newest.FindUser(ScramMechanism.Sha256, name) is not null
            ? ScramMechanism.Sha256 : ScramMechanism.Sha512;
        var (known, identity) = Find(mechanism, name, isToken: false);
        var given = ScramCredential.FromPassword(mechanism, password, known.Salt.Span, known.Iterations);
        return CryptographicOperations.FixedTimeEquals(given.StoredKey.Span, known.StoredKey.Span)
            ? identity?.Principal
            : null;
    }

    private ScramUser FindToken(CredentialImage newest, ScramMechanism mechanism, string id)
    {
        if (tokenSecret is null || newest.FindToken(id) is not { } record)
        {
            return new ScramUser(newest.MakeUp(mechanism, id), Identity: null);
        }

        var token = DelegationToken.From(record);
        return new ScramUser(
            _ofTokens.GetOrCreateValue(record)
                .GetOrAdd(mechanism.Code, _ => CredentialImage.OfToken(mechanism, id, token.Hmac(tokenSecret))),
            token.HasExpired(time.GetUtcNow().ToUnixTimeMilliseconds())
                ? null
                : new SaslIdentity(token.Owner with { IsTokenAuthenticated = true }, token.ExpiresAtMs));
    }
}
