using FastLog.Security;

namespace FastLog.Configs;

/// <summary>An Iceberg REST catalog, with at most one way to log in.</summary>
/// <param name="Url"><see cref="UrlKey"/>: what precedes <c>/v1</c>.</param>
public sealed record RestCatalogConfig(Uri Url)
{
    public const string UrlKey = "iceberg.catalog.url";
    public const string WarehouseKey = "iceberg.catalog.warehouse";
    public const string TokenKey = "iceberg.catalog.token";
    public const string ClientIdKey = "iceberg.catalog.oauth.client.id";
    public const string ClientSecretKey = "iceberg.catalog.oauth.client.secret";
    public const string TokenUrlKey = "iceberg.catalog.oauth.token.url";
    public const string ScopeKey = "iceberg.catalog.oauth.scope";
    public const string SigV4ServiceKey = "iceberg.catalog.sigv4.service";

    /// <summary><see cref="WarehouseKey"/>: the parameter of <c>/v1/config</c>.</summary>
    public string? Warehouse { get; init; }

    /// <summary><see cref="TokenKey"/>.</summary>
    public Password? Token { get; init; }

    /// <summary><see cref="ClientIdKey"/> and <see cref="ClientSecretKey"/>.</summary>
    public (string Id, Password Secret)? Client { get; init; }

    /// <summary><see cref="TokenUrlKey"/>; null for the catalog's <c>/v1/oauth/tokens</c>.</summary>
    public Uri? TokenUrl { get; init; }

    /// <summary><see cref="ScopeKey"/>.</summary>
    public string Scope { get; init; } = "catalog";

    /// <summary><see cref="SigV4ServiceKey"/>; null not to sign. Region and credentials are those of S3.</summary>
    public string? SigV4Service { get; init; }
}
