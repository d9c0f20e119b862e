using FastLog.Configs;
using FastLog.Iceberg.Files;
using FastLog.Iceberg.State;

namespace FastLog.Iceberg.Catalogs;

/// <summary>Where a process keeps tables: a catalog and its files, which are disposed with it.</summary>
public sealed class Lake(ICatalog catalog, ITableFiles files) : IDisposable
{
    public ICatalog Catalog => catalog;

    public ITableFiles Files => files;

    public CatalogLimits Limits { get; } = (catalog as RestCatalog)?.Limits ?? new();

    /// <summary>How long <see cref="Own"/> keeps snapshots; null unless the operator has chosen.</summary>
    public long? SnapshotRetentionMs { get; init; }

    /// <summary>The catalog if FastLog serves it and maintains its tables; null for the user's.</summary>
    public OwnCatalog? Own => catalog as OwnCatalog;

    /// <summary>Sends no request, so a catalog or store that is down does not stop a start.</summary>
    /// <exception cref="ConfigException">Neither a catalog nor a warehouse is set.</exception>
    public static Lake Open(IcebergConfig config, TableLedger ledger, TimeProvider time)
    {
        var folder = FolderAt(config.Azure.Endpoint);
        var files = new StoreFiles(config, time);
        if (config.Catalog is { } rest)
        {
            var connection = new RestConnection(rest, config.S3, time, transport: null);
            var catalog = new RestCatalog(connection, rest.Warehouse, config.Namespace, folder)
            {
                Limits = CatalogLimits.Of(rest),
            };
            return new Lake(catalog, files);
        }

        return folder is null
            ? throw new ConfigException(
                $"tables have no place (expected {IcebergConfig.WarehouseKey} or {RestCatalogConfig.UrlKey})")
            : new Lake(new OwnCatalog(ledger, files, folder, time) { FormerFolder = FolderAt(null) }, files)
            {
                SnapshotRetentionMs = config.SnapshotRetentionMs,
            };

        string? FolderAt(Uri? azureEndpoint) =>
            config.WarehouseUrl is { } url ? $"{FileLocation.Of(url, azureEndpoint)}/{config.Namespace}" : null;
    }

    public void Dispose()
    {
        (catalog as IDisposable)?.Dispose();
        (files as IDisposable)?.Dispose();
    }
}
