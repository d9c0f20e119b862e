using System.Security.Cryptography;
using System.Text;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Metadata.Credentials;

/// <summary>The SCRAM users and delegation tokens of one image. A view that copies nothing.</summary>
public sealed class CredentialImage(KeptRecords kept)
{
    /// <summary>The length of the cluster's secret.</summary>
    public const int SecretBytes = 64;

    private const int SaltBytesMax = 64;

    // Derived salts look like those that Kafka's tools and ours draw.
    private const int UsualSaltBytes = 26;
    private const string SaltCharacters = "0123456789abcdefghijklmnopqrstuvwxyz";

    // The secret is kept as the credential of a user without a name, whom nobody can be, make or delete.
    private const string Nobody = "";

    private static readonly ScramMechanism[] Mechanisms = [ScramMechanism.Sha256, ScramMechanism.Sha512];

    /// <summary>All users with their credentials.</summary>
    public IEnumerable<((sbyte Mechanism, string Name) Key, ScramCredential Credential)> Users =>
        kept.Users.Where(IsSomebody).Select(user => ((user.Mechanism, user.Name), ToCredential(user)));

    /// <summary>All tokens.</summary>
    public IEnumerable<DelegationTokenRecord> Tokens => kept.Tokens;

    /// <summary>The credentials that a change deletes.</summary>
    /// <remarks>A snapshot does not tell a new password from a user who was deleted and created again. So there every
    /// credential that differs counts as deleted, and whoever knows the new password logs in again.</remarks>
    public static IEnumerable<(sbyte Mechanism, string Name)> DeletedIn(MetadataDelta delta) =>
        from change in delta.ChangesOf<UserScramCredentialRecord>()
        where change.Before is not null && (change.After is null
            || (delta.IsFromSnapshot && !change.After.StoredKey.Span.SequenceEqual(change.Before.StoredKey.Span)))
        select (change.Before!.Mechanism, change.Before.Name);

    /// <summary>The tokens that a change renews, shortens or deletes. A deleted one has expired at 0.</summary>
    public static IEnumerable<(string Id, long ExpiresAtMs)> TokenExpiriesIn(MetadataDelta delta) =>
        from change in delta.ChangesOf<DelegationTokenRecord>()
        where change.Before is not null
        select (change.Before!.TokenId, change.After?.ExpirationTimestamp ?? 0);

    /// <summary>The credential of a user, or null.</summary>
    public ScramCredential? FindUser(ScramMechanism mechanism, string name) =>
        kept.FindUser(mechanism.Code, name) is { } user && IsSomebody(user) ? ToCredential(user) : null;

    /// <summary>The credentials of one user, in the order of their mechanisms.</summary>
    public IEnumerable<UserScramCredentialRecord> Of(string name) =>
        Mechanisms.Select(mechanism => kept.FindUser(mechanism.Code, name)).OfType<UserScramCredentialRecord>()
            .Where(IsSomebody);

    /// <summary>The token of an id, or null.</summary>
    public DelegationTokenRecord? FindToken(string id) => kept.FindToken(id);

    /// <summary>What the holder of a token logs in with: its HMAC as base64 is the password.</summary>
    public static ScramCredential OfToken(ScramMechanism mechanism, string id, byte[] hmac) =>
        ScramCredential.FromPassword(
            mechanism,
            Convert.ToBase64String(hmac),
            ToText(Derive(hmac, id, UsualSaltBytes)),
            ScramMechanism.IterationsMin);

    /// <summary>The secret of the cluster, which no client is told; null when it has none yet.</summary>
    public static IMetadataRecord? FindSecret(MetadataImage image) =>
        image.Kept.FindUser(ScramMechanism.Sha512.Code, Nobody);

    /// <summary>The record that keeps the secret of the cluster.</summary>
    public static IMetadataRecord ToRecord(byte[] secret) => ScramRecords.Of(
        Nobody, ScramMechanism.Sha512, new ScramCredential(secret, secret, secret, ScramMechanism.IterationsMin));

    /// <summary>A credential for a name that nobody has. It looks like one that somebody has, and is the same on all
    /// nodes and after each start: its salt follows from a secret that only they know.</summary>
    public ScramCredential MakeUp(ScramMechanism mechanism, string name)
    {
        var first = Mechanisms.Select(one => kept.UsersOf(one.Code).FirstOrDefault(IsSomebody))
            .OfType<UserScramCredentialRecord>().MinBy(user => user.Name, StringComparer.Ordinal);
        // A cluster that was formatted with a user has no secret before another one is added.
        var secret = (kept.FindUser(ScramMechanism.Sha512.Code, Nobody) ?? first)?.ServerKey.ToArray() ?? [];
        var saltBytes = Math.Min(first?.Salt.Length ?? UsualSaltBytes, SaltBytesMax);
        var derived = Derive(secret, $"{mechanism.Name} {name}", saltBytes);
        // Among the binary salts of earlier releases and of librdkafka, text would show that the name is unknown.
        var salt = first is null || Ascii.IsValid(first.Salt.Span) ? ToText(derived) : derived;
        var key = Derive(secret, name, mechanism.HashBytes);
        return new ScramCredential(salt, key, key, first?.Iterations ?? ScramMechanism.IterationsMin);
    }

    private static bool IsSomebody(UserScramCredentialRecord user) => user.Name != Nobody;

    private static ScramCredential ToCredential(UserScramCredentialRecord user) =>
        new(user.Salt, user.StoredKey, user.ServerKey, user.Iterations);

    private static byte[] ToText(byte[] bytes) =>
        Array.ConvertAll(bytes, one => (byte)SaltCharacters[one % SaltCharacters.Length]);

    private static byte[] Derive(byte[] secret, string text, int length) =>
        HMACSHA512.HashData(secret, Encoding.UTF8.GetBytes(text))[..length];
}
