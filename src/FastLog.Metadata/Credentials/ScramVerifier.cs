using FastLog.Metadata.Images;

namespace FastLog.Metadata.Credentials;

/// <summary>What a cluster keeps to check a user's password.</summary>
/// <param name="Name">The user.</param>
/// <param name="Mechanism">Kafka's number of the SCRAM mechanism.</param>
/// <param name="Iterations">How often the password was hashed.</param>
/// <param name="Salt">What it was hashed with.</param>
/// <param name="StoredKey">Checks the client's proof.</param>
/// <param name="ServerKey">Signs the server's answer.</param>
public sealed record ScramVerifier(
    string Name,
    sbyte Mechanism,
    int Iterations,
    ReadOnlyMemory<byte> Salt,
    ReadOnlyMemory<byte> StoredKey,
    ReadOnlyMemory<byte> ServerKey)
{
    /// <summary>Those of all users, by name.</summary>
    public static IEnumerable<ScramVerifier> AllOf(MetadataImage image) =>
        from user in new CredentialImage(image.Kept).Users
            .OrderBy(user => user.Key.Name, StringComparer.Ordinal).ThenBy(user => user.Key.Mechanism)
        let kept = user.Credential
        select new ScramVerifier(
            user.Key.Name, user.Key.Mechanism, kept.Iterations, kept.Salt, kept.StoredKey, kept.ServerKey);
}
