using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Configs;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.Format;
using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Catalogs;

/// <summary>A version of a table with its metadata file.</summary>
public sealed record StoredTable(string MetadataLocation, ReadOnlyMemory<byte> Json, TableMetadata Metadata);

/// <summary>FastLog's own catalog. A commit writes a metadata file, and swaps the pointer in the ledger.</summary>
/// <remarks>A table's folder has a part of its UUID after its name. A cluster that shares the warehouse, or has lost
/// its ledger, therefore starts a table elsewhere, and leaves this one as it is.</remarks>
/// <param name="ledger">Holds the pointers.</param>
/// <param name="files">Holds the metadata.</param>
/// <param name="folder">The location below which the tables lie, without a final slash.</param>
/// <param name="time">The clock.</param>
public sealed class OwnCatalog(TableLedger ledger, ITableFiles files, string folder, TimeProvider time) : ICatalog
{
    private const int FolderIdLength = 12;

    // The version of each table that was read or written last.
    private readonly ConcurrentDictionary<string, StoredTable> _cached = new();

    /// <summary>How earlier releases spelled the folder. Their tables keep that location.</summary>
    public string? FormerFolder { get; init; }

    /// <summary>Whether this catalog could have given a table this folder.</summary>
    public bool IsFolderOf(string name, string location) =>
        name.All(TableDefinition.IsNameCharacter) && location.Length > FolderIdLength
        && location[..^FolderIdLength] == $"{FolderAround(location)}/{name}-"
        && location[^FolderIdLength..].All(char.IsAsciiHexDigitLower);

    /// <summary>The keys that all who serve this catalog share for their access tokens.</summary>
    public async Task<IEnumerable<byte[]>> ReadSigningKeysAsync(CancellationToken cancellation) =>
        (await ReadLedgerAsync(cancellation)).TokenKeysOf(LedgerRecord.SigningKeyKind).Select(key => key.Value);

    public Task AddSigningKeyAsync(byte[] key, CancellationToken cancellation) =>
        ledger.AddSigningKeyAsync(key, cancellation);

    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellation) =>
        [.. (await ReadLedgerAsync(cancellation)).StoredTables];

    public async Task<StoredTable?> ReadAsync(string name, CancellationToken cancellation) =>
        (await ReadLedgerAsync(cancellation)).PointerOf(name) is { } pointer
            ? await FollowAsync(pointer, cancellation)
            : null;

    public async Task<TableMetadata?> LoadAsync(string name, CancellationToken cancellation) =>
        (await ReadAsync(name, cancellation))?.Metadata;

    public async Task<TableMetadata> CreateAsync(string name, NewTable table, CancellationToken cancellation)
    {
        if (await LoadAsync(name, cancellation) is { } existing)
        {
            return existing;
        }

        try
        {
            var uuid = Guid.NewGuid();
            var location = LocationOf(folder, name, uuid);
            var first = table.ToMetadata(uuid, location, time.GetUtcNow().ToUnixTimeMilliseconds());
            return await PublishAsync(name, first, previous: null, cancellation);
        }
        catch (CatalogException e) when (e is CommitConflictException or CommitUnknownException)
        {
            return await LoadAsync(name, cancellation)
                ?? throw new CatalogException(e.Message, e);
        }
    }

    public async Task<TableMetadata> CommitAsync(string name, TableChange change, CancellationToken cancellation)
    {
        var pointer = (await ReadLedgerAsync(cancellation)).PointerOf(name)
            ?? throw new CatalogException($"Table {name} does not exist.");
        var table = (await FollowAsync(pointer, cancellation)).Metadata;
        if (change.FindConflict(table) is { } conflict)
        {
            throw new CommitConflictException($"Table {name} has changed: {conflict}");
        }

        var next = change.ApplyTo(table, time.GetUtcNow().ToUnixTimeMilliseconds());
        return await PublishAsync(name, next, pointer, cancellation);
    }

    private static TableMetadata Parse(string location, byte[] json)
    {
        try
        {
            return TableMetadata.Parse(json) with { MetadataLocation = location };
        }
        catch (InvalidDataException e)
        {
            throw new CatalogException($"{location} cannot be read: {e.Message}", e);
        }
    }

    private static string LocationOf(string parent, string name, Guid uuid) =>
        $"{parent}/{name}-{uuid.ToString("N")[..FolderIdLength]}";

    private string FolderAround(string location) =>
        FormerFolder is { } former && FileLocation.IsInside(location, former) ? former : folder;

    private async Task<LedgerState> ReadLedgerAsync(CancellationToken cancellation)
    {
        try
        {
            return await ledger.ReadAsync(cancellation);
        }
        catch (KafkaException e)
        {
            throw new CatalogException($"Reading the catalog failed: {e.Message}", e);
        }
    }

    // The right to write to the ledger must not become the right to read or delete whatever a worker can reach.
    private async Task<StoredTable> FollowAsync(TablePointer pointer, CancellationToken cancellation)
    {
        var (name, location) = (pointer.Table, pointer.Location);
        if (_cached.TryGetValue(name, out var cached) && cached.MetadataLocation == location)
        {
            return cached;
        }

        if (location is "")
        {
            throw new CatalogException($"Table {name} was written by a later release of FastLog. Upgrade this one.");
        }

        var parent = FolderAround(location);
        if (!FileLocation.IsInside(location, parent)
            || !location.StartsWith($"{parent}/{name}-", StringComparison.Ordinal)
            || !location.EndsWith(".metadata.json", StringComparison.Ordinal))
        {
            throw new CatalogException(
                $"The catalog names {location} for table {name}, which is not its metadata in {folder}. All writers "
                + $"need the {IcebergConfig.WarehouseKey} and the namespace with which the table was created.");
        }

        var json = await files.ReadAsync(location, cancellation);
        var table = Parse(location, json);
        if (table.Location != LocationOf(parent, name, table.Uuid) || !FileLocation.IsInside(location, table.Location))
        {
            throw new CatalogException($"{location} describes a table in another folder.");
        }

        return _cached[name] = new StoredTable(location, json, table);
    }

    private async Task<TableMetadata> PublishAsync(
        string name, TableMetadata table, TablePointer? previous, CancellationToken cancellation)
    {
        var version = previous is null ? 0 : previous.Version + 1;
        var location = TablePaths.NewMetadataFile(table, version, time.GetUtcNow());
        var stored = new StoredTable(location, table.ToBytes(), table with { MetadataLocation = location });
        await files.WriteAsync(location, stored.Json, cancellation);

        var proposal = new TablePointer(name, version, Guid.NewGuid(), location)
        {
            Parent = previous?.Nonce ?? Guid.Empty,
            Layout = TableLayout.Of(table, topic: ""),
        };
        switch (await SwapAsync(proposal, cancellation))
        {
            case SwapOutcome.Won:
                _cached[name] = stored;
                return stored.Metadata;
            case SwapOutcome.Lost:
                await DiscardAsync(location, cancellation);
                throw new CommitConflictException($"Another writer has committed version {version} of table {name}.");
            default:
                throw new CommitUnknownException($"The catalog does not show who committed version {version}.");
        }
    }

    private async Task<SwapOutcome> SwapAsync(TablePointer proposal, CancellationToken cancellation)
    {
        try
        {
            return await ledger.SwapAsync(proposal, cancellation);
        }
        catch (KafkaException e)
        {
            throw new CommitUnknownException($"Writing to the catalog failed: {e.Message}", e);
        }
    }

    // An engine that reads the folder without the catalog takes the metadata file with the highest number.
    private async Task DiscardAsync(string location, CancellationToken cancellation)
    {
        try
        {
            await files.DeleteAsync([location], cancellation);
        }
        catch (IOException)
        {
            // The file is an orphan now, and the caller must still hear of the conflict.
        }
    }
}
