using static FastLog.Configs.Catalogue.Keys;
using static FastLog.Configs.ConfigImportance;
using static FastLog.Configs.ConfigUpdateMode;
using static FastLog.Configs.ConfigValidator;

namespace FastLog.Configs.Catalogue;

/// <summary>Topics as Iceberg tables. No key changes at run time, so no client can redirect records or secrets.
/// </summary>
internal static class IcebergKeys
{
    private const string NoLogin = "the writers of tables do not log in as intended";

    public static ConfigDefinition[] All { get; } =
    [
        BooleanKey(IcebergConfig.WriterKey, "true", Medium, ReadOnly,
            "Let this broker write tables. Turn it off where 'fastlog table run' does that.").Used(),
        DoubleKey(IcebergConfig.CpusKey, "1.0", Fraction(0.01, 1024), Medium, ReadOnly,
            "How many cores one process may keep busy with writing tables.").Used(),
        LongKey(IcebergConfig.BufferKey, "134217728", AtLeast(1), Medium, ReadOnly,
            "Memory for the records and rows that are not yet in a file, for all tables together.").Used(),
        TextKey(IcebergConfig.WarehouseKey, null, Any, Medium, ReadOnly,
            $"Where tables are stored: s3://BUCKET/PREFIX, {StoreUrl.Container.Form} or file:///PATH. It is reached "
            + "with the s3 and azure keys of tiered storage. By default a folder in the store of tiered topics, or "
            + "beside the log directory of a single broker.").Used(),
        TextKey(IcebergConfig.NamespaceKey, "fastlog", Any, Low, ReadOnly,
            "The namespace of the tables in their catalog.").Used(),
        LongKey(IcebergConfig.SnapshotRetentionKey, null, AtLeast(0), Low, ReadOnly,
            "How long the built-in catalog keeps a snapshot after the next one has replaced it. The oldest go sooner "
            + "if a table's snapshots take more than 5 MB. By default an hour, but at most 100 snapshots.").Used(),
        TextKey(IcebergConfig.RegistryKey, null, Any, Low, ReadOnly,
            "URLs of a schema registry other than the cluster's own, separated by commas.").Used(),
        PasswordKey(IcebergConfig.RegistryUserKey, Low, ReadOnly,
            "USER:PASSWORD for the registry of iceberg.schema.registry.url.").Protecting(NoLogin).Used(),
        TextKey(RestCatalogConfig.UrlKey, null, Any, Medium, ReadOnly,
            "URL of the REST catalog to commit to, without /v1. If it is not set, FastLog keeps the catalog.").Used(),
        TextKey(RestCatalogConfig.WarehouseKey, null, Any, Medium, ReadOnly,
            "The warehouse to ask the REST catalog for, as that catalog names it.").Used(),
        PasswordKey(RestCatalogConfig.TokenKey, Medium, ReadOnly,
            "Bearer token for the REST catalog.").Protecting(NoLogin).Used(),
        TextKey(RestCatalogConfig.ClientIdKey, null, Any, Medium, ReadOnly,
            "Id of the OAuth client that logs in to the REST catalog.").Protecting(NoLogin).Used(),
        PasswordKey(RestCatalogConfig.ClientSecretKey, Medium, ReadOnly,
            "Secret of that OAuth client.").Protecting(NoLogin).Used(),
        TextKey(RestCatalogConfig.TokenUrlKey, null, Any, Low, ReadOnly,
            "Where the OAuth client gets its tokens. By default the catalog's /v1/oauth/tokens.")
            .Protecting(NoLogin).Used(),
        TextKey(RestCatalogConfig.ScopeKey, "catalog", Any, Low, ReadOnly,
            "The scope that the OAuth client requests.").Protecting(NoLogin).Used(),
        TextKey(RestCatalogConfig.SigV4ServiceKey, null, Any, Medium, ReadOnly,
            "Sign requests to the REST catalog for this AWS service, such as glue or s3tables, with the region and "
            + "credentials of S3.").Protecting(NoLogin).Used(),
    ];
}
