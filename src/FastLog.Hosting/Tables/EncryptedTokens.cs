using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;

namespace FastLog.Hosting.Tables;

/// <summary>The tokens of release 0.7.0, which are the encrypted login. They serve only during a
/// <see cref="TokenUpgrade"/>. Thread-safe.</summary>
internal sealed class EncryptedTokens(Func<Task<OwnCatalog?>> findCatalogAsync, TimeProvider time)
{
    private const string Prefix = "fastlog-";
    private const int NonceBytes = 12, TagBytes = 16, HeadBytes = NonceBytes + TagBytes;

    private readonly TokenKeyRing _keys = new(TokenKeyUse.Encryption, findCatalogAsync);

    private long NowSeconds => time.GetUtcNow().ToUnixTimeSeconds();

    public static bool IsOwn(string token) => token.StartsWith(Prefix, StringComparison.Ordinal);

    public async Task<string> IssueAsync(string name, string password, CancellationToken cancellation)
    {
        var login = new Login(name, password, NowSeconds + CatalogTokens.LifetimeSeconds);
        var plain = JsonSerializer.SerializeToUtf8Bytes(login, LoginJson.Default.Login);
        using var cipher = new AesGcm(await _keys.ChooseAsync(cancellation), TagBytes);
        var token = RandomNumberGenerator.GetBytes(HeadBytes + plain.Length);
        cipher.Encrypt(token.AsSpan(0, NonceBytes), plain, token.AsSpan(HeadBytes), token.AsSpan(NonceBytes, TagBytes));
        return Prefix + Base64Url.EncodeToString(token);
    }

    /// <exception cref="CatalogRefusal">The token is not one of these, or has expired.</exception>
    public async Task<(string Name, string Password)> OpenAsync(string token, CancellationToken cancellation)
    {
        var text = token[Prefix.Length..];
        var bytes = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        return bytes.Length > HeadBytes
            && await _keys.FindAsync(one => Decrypt(bytes, one) is not null, cancellation) is { } key
            && Decrypt(bytes, key) is { Name: { } name, Password: { } password } login
            && NowSeconds < login.ExpiresSeconds
            ? (name, password)
            : throw CatalogRefusal.UnknownToken();
    }

    private static Login? Decrypt(ReadOnlySpan<byte> token, byte[] key)
    {
        try
        {
            using var cipher = new AesGcm(key, TagBytes);
            var plain = new byte[token.Length - HeadBytes];
            cipher.Decrypt(token[..NonceBytes], token[HeadBytes..], token[NonceBytes..HeadBytes], plain);
            return JsonSerializer.Deserialize(plain, LoginJson.Default.Login);
        }
        catch (Exception e) when (e is CryptographicException or JsonException)
        {
            return null;
        }
    }

    internal sealed record Login(string? Name, string? Password, long ExpiresSeconds);
}

[JsonSerializable(typeof(EncryptedTokens.Login))]
internal sealed partial class LoginJson : JsonSerializerContext;
