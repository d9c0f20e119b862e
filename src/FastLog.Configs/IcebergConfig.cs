using FastLog.Security;

namespace FastLog.Configs;

/// <summary>Where a process writes Iceberg tables, and how much of the machine it may take for that.</summary>
public sealed record IcebergConfig
{
    public const string WriterKey = "iceberg.writer.enable";
    public const string CpusKey = "iceberg.writer.cpus";
    public const string BufferKey = "iceberg.writer.buffer.bytes";
    public const string WarehouseKey = "iceberg.warehouse.url";
    public const string NamespaceKey = "iceberg.namespace";
    public const string SnapshotRetentionKey = "iceberg.snapshot.retention.ms";
    public const string RegistryKey = "iceberg.schema.registry.url";
    public const string RegistryUserKey = "iceberg.schema.registry.basic.auth.user.info";

    /// <summary><see cref="WriterKey"/>. A node that does not write still serves the catalog.</summary>
    public bool IsWriter { get; init; } = true;

    /// <summary><see cref="CpusKey"/>: CPU seconds per second, for all tables together.</summary>
    public double Cpus { get; init; } = 1;

    /// <summary><see cref="BufferKey"/>: memory for records and rows on their way to a file.</summary>
    public long BufferBytes { get; init; } = 128 << 20;

    /// <summary><see cref="WarehouseKey"/>, a <see cref="StoreUrl"/> without a final slash; null when it is not set.
    /// </summary>
    public string? WarehouseUrl { get; init; }

    /// <summary><see cref="NamespaceKey"/>.</summary>
    public string Namespace { get; init; } = "fastlog";

    /// <summary><see cref="SnapshotRetentionKey"/>; null for a short history.</summary>
    public long? SnapshotRetentionMs { get; init; }

    /// <summary>How S3 is reached. Tables share these keys with tiered storage.</summary>
    public S3Config S3 { get; init; } = new();

    /// <summary>How Azure is reached. Tables share these keys with tiered storage.</summary>
    public AzureConfig Azure { get; init; } = new();

    /// <summary>The user's catalog; null for FastLog's own.</summary>
    public RestCatalogConfig? Catalog { get; init; }

    /// <summary><see cref="RegistryKey"/>; empty for the cluster's own registry.</summary>
    public IReadOnlyList<Uri> RegistryUrls { get; init; } = [];

    /// <summary><see cref="RegistryUserKey"/>.</summary>
    public Password? RegistryUserInfo { get; init; }
}
