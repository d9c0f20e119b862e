using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text.Json;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;

namespace FastLog.Hosting.Tables;

/// <summary>The access tokens that the catalog gives out for a name and a password. Thread-safe.</summary>
/// <remarks>
/// A token is the encrypted login, which is checked again at each use. So it ends with its password, and knowing the
/// key lets nobody make one. The key is in the ledger, since engines do not log in again when they meet another broker.
/// </remarks>
internal sealed class CatalogTokens(Func<Task<OwnCatalog?>> findCatalogAsync, TimeProvider time)
{
    public const int LifetimeSeconds = 3600;

    private const string Prefix = "fastlog-";
    private const int KeyBytes = 32, NonceBytes = 12, TagBytes = 16, HeadBytes = NonceBytes + TagBytes;

    private readonly byte[] _ownKey = RandomNumberGenerator.GetBytes(KeyBytes);
    private readonly Lock _lock = new();
    private volatile byte[][] _sharedKeys = [];
    private Task _reading = Task.CompletedTask;

    private long NowSeconds => time.GetUtcNow().ToUnixTimeSeconds();

    public static bool IsOwn(string token) => token.StartsWith(Prefix, StringComparison.Ordinal);

    public async Task<string> IssueAsync(string name, string password, CancellationToken cancellation)
    {
        var plain = JsonSerializer.SerializeToUtf8Bytes(new Login(name, password, NowSeconds + LifetimeSeconds));
        using var cipher = new AesGcm(await ChooseKeyAsync(cancellation), TagBytes);
        var token = RandomNumberGenerator.GetBytes(HeadBytes + plain.Length);
        cipher.Encrypt(token.AsSpan(0, NonceBytes), plain, token.AsSpan(HeadBytes), token.AsSpan(NonceBytes, TagBytes));
        return Prefix + Base64Url.EncodeToString(token);
    }

    /// <exception cref="CatalogRefusal">The token is not one of these, or has expired.</exception>
    public async Task<(string Name, string Password)> OpenAsync(string token, CancellationToken cancellation)
    {
        var text = token[Prefix.Length..];
        var bytes = Base64Url.IsValid(text) ? Base64Url.DecodeFromChars(text) : [];
        var login = Open(bytes);
        if (login is null)
        {
            await ReadKeysAsync().WaitAsync(cancellation);
            login = Open(bytes);
        }

        return login is { Name: { } name, Password: { } password } && NowSeconds < login.ExpiresSeconds
            ? (name, password)
            : throw CatalogRefusal.Unauthenticated("The token is unknown or has expired. Get a new one.");
    }

    private static Login? Decrypt(ReadOnlySpan<byte> token, byte[] key)
    {
        try
        {
            using var cipher = new AesGcm(key, TagBytes);
            var plain = new byte[token.Length - HeadBytes];
            cipher.Decrypt(token[..NonceBytes], token[HeadBytes..], token[NonceBytes..HeadBytes], plain);
            return JsonSerializer.Deserialize<Login>(plain);
        }
        catch (Exception e) when (e is CryptographicException or JsonException)
        {
            return null;
        }
    }

    private Login? Open(byte[] token) => token.Length <= HeadBytes
        ? null
        : _sharedKeys.Append(_ownKey).Select(key => Decrypt(token, key)).FirstOrDefault(login => login is not null);

    private async Task<byte[]> ChooseKeyAsync(CancellationToken cancellation)
    {
        try
        {
            await ReadKeysAsync().WaitAsync(cancellation);
        }
        catch (Exception e) when (e is CatalogException or CatalogRefusal)
        {
            // Iceberg's Java library never logs in again after a renewal has failed.
            return _sharedKeys.FirstOrDefault(_ownKey);
        }

        if (_sharedKeys is [var shared, ..])
        {
            return shared;
        }

        try
        {
            await ((await findCatalogAsync())?.AddTokenKeyAsync(_ownKey, cancellation) ?? Task.CompletedTask);
        }
        catch (KafkaException)
        {
            // A mirror's ledger takes no records. As before the first table, the token then holds only here.
        }

        return _ownKey;
    }

    // Requests without a login get here, so they share one read, and cannot queue up before the writers' commits.
    private Task ReadKeysAsync()
    {
        lock (_lock)
        {
            return _reading = _reading.IsCompleted ? ReadAsync() : _reading;
        }

        async Task ReadAsync() => _sharedKeys = await findCatalogAsync() is { } catalog
            ? [.. (await catalog.ReadTokenKeysAsync(CancellationToken.None)).Where(key => key.Length == KeyBytes)]
            : [];
    }

    private sealed record Login(string? Name, string? Password, long ExpiresSeconds);
}
