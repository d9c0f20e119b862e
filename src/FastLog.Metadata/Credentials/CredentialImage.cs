using System.Security.Cryptography;
using System.Text;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authentication.Scram;

namespace FastLog.Metadata.Credentials;

/// <summary>The SCRAM users and delegation tokens of one image. A view that copies nothing.</summary>
internal sealed class CredentialImage(KeptRecords kept)
{
    /// <summary>The length of the cluster's secret.</summary>
    public const int SecretBytes = 64;

    private const int SaltBytesMax = 64;

    // The secret is kept as the credential of a user without a name, whom nobody can be, make or delete.
    private const string Nobody = "";

    private static readonly ScramMechanism[] Mechanisms = [ScramMechanism.Sha256, ScramMechanism.Sha512];

    /// <summary>All users with their credentials.</summary>
    public IEnumerable<((sbyte Mechanism, string Name) Key, ScramCredential Credential)> Users =>
        kept.Users.Where(IsSomebody).Select(user => ((user.Mechanism, user.Name), ToCredential(user)));

    /// <summary>All tokens.</summary>
    public IEnumerable<DelegationTokenRecord> Tokens => kept.Tokens;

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
            Derive(hmac, id, SHA256.HashSizeInBytes),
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
        var salt = Derive(secret, $"{mechanism.Name} {name}", Math.Min(first?.Salt.Length ?? 16, SaltBytesMax));
        var key = Derive(secret, name, mechanism.HashBytes);
        return new ScramCredential(salt, key, key, first?.Iterations ?? ScramMechanism.IterationsMin);
    }

    private static bool IsSomebody(UserScramCredentialRecord user) => user.Name != Nobody;

    private static ScramCredential ToCredential(UserScramCredentialRecord user) =>
        new(user.Salt, user.StoredKey, user.ServerKey, user.Iterations);

    private static byte[] Derive(byte[] secret, string text, int length) =>
        HMACSHA512.HashData(secret, Encoding.UTF8.GetBytes(text))[..length];
}
