using System.Security.Cryptography;
using FastLog.Client;
using FastLog.Iceberg.Catalogs;
using FastLog.Iceberg.State;

namespace FastLog.Hosting.Tables;

/// <summary>The keys of one kind of token. They are in the ledger, since engines do not log in again when they meet
/// another broker. Thread-safe.</summary>
internal sealed class TokenKeyRing(TokenKeyUse use, Func<Task<OwnCatalog?>> findCatalogAsync)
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

    /// <summary>The key for a new token.</summary>
    public async Task<byte[]> ChooseAsync(CancellationToken cancellation) => await ShareAsync(cancellation) ?? _ownKey;

    /// <summary>The ledger's key, which is stored if need be. Null if the ledger fails before one is known.</summary>
    public async Task<byte[]?> ShareAsync(CancellationToken cancellation)
    {
        try
        {
            await ReadKeysAsync().WaitAsync(cancellation);
        }
        catch (Exception e) when (e is CatalogException or CatalogRefusal)
        {
            // Iceberg's Java library never logs in again after a renewal has failed.
            return _sharedKeys.FirstOrDefault();
        }

        if (_sharedKeys is [var shared, ..])
        {
            return shared;
        }

        try
        {
            await ((await findCatalogAsync())?.AddTokenKeyAsync(use, _ownKey, cancellation) ?? Task.CompletedTask);
            return _ownKey;
        }
        catch (Exception e) when (e is KafkaException or CatalogRefusal)
        {
            // A mirror's ledger takes no records. As before the first table, a token then holds only here.
            return null;
        }
    }

    // Requests without a login get here, so they share one read, and cannot queue up before the writers' commits.
    private Task ReadKeysAsync()
    {
        lock (_lock)
        {
            return _reading = _reading.IsCompleted ? ReadAsync() : _reading;
        }

        async Task ReadAsync() => _sharedKeys = await findCatalogAsync() is { } catalog
            ? [.. (await catalog.ReadTokenKeysAsync(use, CancellationToken.None)).Where(key => key.Length == KeyBytes)]
            : [];
    }
}
