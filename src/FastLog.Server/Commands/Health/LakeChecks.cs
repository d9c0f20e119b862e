using FastLog.Cluster.Health;
using FastLog.Configs;
using FastLog.Iceberg.Catalogs;

namespace FastLog.Server.Commands.Health;

/// <summary>The lines of <c>doctor</c> on the warehouse and the catalog of Iceberg tables, if they are set.</summary>
internal static class LakeChecks
{
    private const string WarehouseName = "table-warehouse";
    private const string CatalogName = "table-catalog";

    public static async Task<List<HealthCheck>> OfAsync(BrokerConfig config, CancellationToken cancellation)
    {
        List<HealthCheck> checks = [];
        if (config is { IsBroker: true, Iceberg.WarehouseUrl: { } url })
        {
            checks.Add(await OfWarehouseAsync(config, url, cancellation).ConfigureAwait(false));
        }

        if (config is { IsBroker: true, Iceberg.Catalog: { } catalog })
        {
            checks.Add(await OfCatalogAsync(config.Iceberg, catalog, cancellation).ConfigureAwait(false));
        }

        return checks;
    }

    private static async Task<HealthCheck> OfWarehouseAsync(
        BrokerConfig config, string url, CancellationToken cancellation)
    {
        if (StoreUrl.Parse(url) is StoreUrl.Folder { Root: var root } && !Path.Exists(root))
        {
            const string Advice = "Create it for the broker's user. Several machines need a shared file system there.";
            return HealthCheck.Warning(WarehouseName, $"{root} does not exist yet", Advice);
        }

        var store = config.Tiering with { Url = url, S3 = config.Iceberg.S3, Azure = config.Iceberg.Azure };
        var check = (await StoreCheck.OfAsync(config with { Tiering = store }, cancellation).ConfigureAwait(false))!;
        return check.Status == HealthStatus.Ok
            ? HealthCheck.Ok(WarehouseName, check.Reason)
            : HealthCheck.Failed(WarehouseName, WithOwnKey(check.Reason), WithOwnKey(check.Advice!));

        static string WithOwnKey(string text) =>
            text.Replace(TieringConfig.UrlKey, IcebergConfig.WarehouseKey, StringComparison.Ordinal);
    }

    // Asking for a table that does not exist tries the address, the login and the warehouse, and changes nothing.
    private static async Task<HealthCheck> OfCatalogAsync(
        IcebergConfig config, RestCatalogConfig rest, CancellationToken cancellation)
    {
        try
        {
            var connection = new RestConnection(rest, config.S3, TimeProvider.System, transport: null);
            using var catalog = new RestCatalog(connection, rest.Warehouse, config.Namespace, folder: null);
            await catalog.LoadAsync("fastlog_doctor", cancellation).ConfigureAwait(false);
            return HealthCheck.Ok(CatalogName, "the catalog answers and allows reading; no commit was tried");
        }
        catch (Exception e) when (e is IOException or ConfigException)
        {
            return HealthCheck.Failed(
                CatalogName, e.Message, "Check that the catalog runs, and the iceberg.catalog.* keys.");
        }
    }
}
