using System.Buffers.Binary;
using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using FastLog.Iceberg.Catalogs;

namespace FastLog.Hosting.Tables;

/// <summary>The access tokens that the catalog gives out for a name and a password. Thread-safe.</summary>
/// <remarks>
/// A token is a signature, its key's id, its expiry and the user's name. The signature also covers the hash that the
/// cluster keeps of the password. So a token ends with its password, and knowing the key lets nobody make one.
/// </remarks>
internal sealed class CatalogTokens(Func<Task<OwnCatalog?>> findCatalogAsync, TimeProvider time)
{
    public const int LifetimeSeconds = 3600;

    // Engines take a token with dots for a JWT.
    private const string Prefix = "fastlog2-";
    private const int SignatureBytes = HMACSHA256.HashSizeInBytes;
    private const int KeyIdBytes = 8, NameAt = KeyIdBytes + sizeof(long);

    private readonly TokenKeyRing _keys = new(findCatalogAsync);

    private long NowSeconds => time.GetUtcNow().ToUnixTimeSeconds();

    public static bool IsOwn(string token) => token.StartsWith(Prefix, StringComparison.Ordinal);

    /// <summary>A token that holds as long as <paramref name="secret"/> is the hash of the user's password.</summary>
    public async Task<string> IssueAsync(string name, byte[] secret, CancellationToken cancellation)
    {
        var key = await _keys.ChooseAsync(cancellation);
        byte[] claims = [.. IdOf(key), .. new byte[sizeof(long)], .. Encoding.UTF8.GetBytes(name)];
        BinaryPrimitives.WriteInt64BigEndian(claims.AsSpan(KeyIdBytes), NowSeconds + LifetimeSeconds);
        return Prefix + Base64Url.EncodeToString([.. Sign(key, secret, claims), .. claims]);
    }

    /// <summary>Whose a token claims to be. That is true only if it fits one of that user's secrets.</summary>
    /// <exception cref="CatalogRefusal">The token is not one of these, or has expired.</exception>
    public async Task<(string Name, Func<byte[], bool> Fits)> OpenAsync(string token, CancellationToken cancellation)
    {
        var text = token[Prefix.Length..];
        var bytes = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        if (bytes.Length < SignatureBytes + NameAt)
        {
            throw CatalogRefusal.UnknownToken();
        }

        var (signature, claims) = (bytes[..SignatureBytes], bytes[SignatureBytes..]);
        return NowSeconds < BinaryPrimitives.ReadInt64BigEndian(claims.AsSpan(KeyIdBytes))
            && await _keys.FindAsync(one => claims.AsSpan().StartsWith(IdOf(one)), cancellation) is { } key
            ? (Encoding.UTF8.GetString(claims.AsSpan(NameAt)),
                secret => CryptographicOperations.FixedTimeEquals(Sign(key, secret, claims), signature))
            : throw CatalogRefusal.UnknownToken();
    }

    private static byte[] IdOf(byte[] key) => SHA256.HashData(key)[..KeyIdBytes];

    // In two steps, so that no byte can move between the name and the secret.
    private static byte[] Sign(byte[] key, byte[] secret, byte[] claims) =>
        HMACSHA256.HashData(HMACSHA256.HashData(key, secret), claims);
}
