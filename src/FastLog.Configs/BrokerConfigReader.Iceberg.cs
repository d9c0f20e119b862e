using FastLog.Security;

namespace FastLog.Configs;

/// <content>Iceberg tables.</content>
internal sealed partial class BrokerConfigReader
{
    private IcebergConfig Iceberg()
    {
        RequireWith(IcebergConfig.RegistryKey, IcebergConfig.RegistryUserKey);
        var registries = TextIfAny(IcebergConfig.RegistryKey)?.Split(',', StringSplitOptions.TrimEntries) ?? [];
        return new IcebergConfig
        {
            IsWriter = Flag(IcebergConfig.WriterKey),
            Cpus = Number(IcebergConfig.CpusKey),
            BufferBytes = Long(IcebergConfig.BufferKey),
            WarehouseUrl = TextIfAny(IcebergConfig.WarehouseKey) is { } url ? CheckedWarehouse(url) : null,
            Namespace = TableNamespace(),
            SnapshotRetentionMs = LongIfAny(IcebergConfig.SnapshotRetentionKey),
            S3 = S3(),
            Azure = Azure(),
            Catalog = RestCatalog(),
            RegistryUrls = Array.ConvertAll(registries, text => ParseStoreEndpoint(IcebergConfig.RegistryKey, text)),
            RegistryUserInfo = Password.Of(TextIfAny(IcebergConfig.RegistryUserKey)),
        };
    }

    private static string CheckedWarehouse(string url)
    {
        try
        {
            _ = StoreUrl.Parse(url);
            return url.TrimEnd('/');
        }
        catch (ConfigException e)
        {
            throw new ConfigException(
                e.Message.Replace(TieringConfig.UrlKey, IcebergConfig.WarehouseKey, StringComparison.Ordinal), e);
        }
    }

    // It becomes part of paths, URLs and SQL, and some catalogs ignore case.
    private string TableNamespace() => TextIfAny(IcebergConfig.NamespaceKey) is { } name
        && name.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '_')
            ? name
            : throw ConfigException.About(
                IcebergConfig.NamespaceKey, "this is not a name (expected lower-case letters, digits and '_')");

    private RestCatalogConfig? RestCatalog()
    {
        string[] logins =
            [RestCatalogConfig.TokenKey, RestCatalogConfig.ClientIdKey, RestCatalogConfig.SigV4ServiceKey];
        RequireWith(RestCatalogConfig.UrlKey, [RestCatalogConfig.WarehouseKey, .. logins]);
        RequireWith(RestCatalogConfig.ClientIdKey, RestCatalogConfig.ClientSecretKey, RestCatalogConfig.TokenUrlKey);
        RequireWith(RestCatalogConfig.ClientSecretKey, RestCatalogConfig.ClientIdKey);
        if (Array.FindAll(logins, key => TextIfAny(key) is not null) is [var first, var second, ..])
        {
            throw ConfigException.About(second, $"{first} is set too (expected only one way to log in)");
        }

        return StoreEndpoint(RestCatalogConfig.UrlKey) is not { } url ? null : new RestCatalogConfig(url)
        {
            Warehouse = TextIfAny(RestCatalogConfig.WarehouseKey),
            Token = Password.Of(TextIfAny(RestCatalogConfig.TokenKey)),
            Client = TextIfAny(RestCatalogConfig.ClientIdKey) is { } id
                ? (id, new Password(TextIfAny(RestCatalogConfig.ClientSecretKey)!))
                : null,
            TokenUrl = StoreEndpoint(RestCatalogConfig.TokenUrlKey),
            Scope = TextIfAny(RestCatalogConfig.ScopeKey) ?? "",
            SigV4Service = TextIfAny(RestCatalogConfig.SigV4ServiceKey),
        };
    }

    private void RequireWith(string needed, params string[] keys)
    {
        if (TextIfAny(needed) is null && Array.Find(keys, key => TextIfAny(key) is not null) is { } alone)
        {
            throw ConfigException.About(alone, $"this key cannot be used alone (expected {needed} too)");
        }
    }
}
