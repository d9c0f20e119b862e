using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;

namespace FastLog.Hosting.Tables;

/// <summary>The keys that sign tokens. They are in the ledger, since engines do not log in again when they meet
/// another broker. Thread-safe.</summary>
internal sealed class TokenKeyRing(Func<Task<OwnCatalog?>> findCatalogAsync)
{
    private const int KeyBytes = 32;

    private readonly byte[] _ownKey = RandomNumberGenerator.GetBytes(KeyBytes);
    private readonly Lock _lock = new();
    private volatile byte[][] _sharedKeys = [];
    private Task _reading = Task.CompletedTask;

    /// <summary>The key that a token was made with; null if there is none.</summary>
    public async Task<byte[]?> FindAsync(Func<byte[], bool> fits, CancellationToken cancellation)
    {
        if (_sharedKeys.Append(_ownKey).FirstOrDefault(fits) is { } known)
        {
            return known;
        }

        await ReadKeysAsync().WaitAsync(cancellation);
        return _sharedKeys.FirstOrDefault(fits);
    }

    /// <summary>The key for a new token: the ledger's, which is stored if need be. If the ledger fails before one is
    /// known, the token holds only here.</summary>
    public async Task<byte[]> ChooseAsync(CancellationToken cancellation)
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
            await ((await findCatalogAsync())?.AddSigningKeyAsync(_ownKey, cancellation) ?? Task.CompletedTask);
        }
        catch (Exception e) when (e is KafkaException or CatalogRefusal)
        {
            // A mirror's ledger takes no records. As before the first table, a token then holds only here.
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
            ? [.. (await catalog.ReadSigningKeysAsync(CancellationToken.None)).Where(key => key.Length == KeyBytes)]
            : [];
    }
}
