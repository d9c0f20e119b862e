namespace FastLog.Configs;

/// <summary>Where a broker keeps the history of tiered topics, and how hard it works on that.</summary>
public sealed record TieringConfig
{
    /// <summary>The key that turns tiered storage on.</summary>
    public const string UrlKey = "fastlog.remote.storage.url";

    /// <summary>The key that bounds the memory for what was downloaded.</summary>
    public const string CacheKey = "fastlog.remote.storage.cache.bytes";

    /// <summary>The key in which a restore leaves its <see cref="StoreClaim"/>, for all brokers.</summary>
    public const string ClaimKey = "fastlog.remote.storage.claim";

    /// <summary>The key that says whether the users' SCRAM verifiers are kept in the store.</summary>
    public const string UsersKey = "fastlog.remote.storage.users.enable";

    /// <summary><see cref="UsersKey"/>.</summary>
    public bool StoresUsers { get; init; }

    /// <summary><see cref="UrlKey"/>; null when tiered storage is off.</summary>
    public string? Url { get; init; }

    /// <summary>The keys below <c>fastlog.remote.storage.s3</c>.</summary>
    public S3Config S3 { get; init; } = new();

    /// <summary>The keys below <c>fastlog.remote.storage.azure</c>.</summary>
    public AzureConfig Azure { get; init; } = new();

    /// <summary><see cref="CacheKey"/>.</summary>
    public required long CacheBytes { get; init; }

    /// <summary><c>remote.log.manager.task.interval.ms</c>.</summary>
    public required long TaskIntervalMs { get; init; }

    /// <summary><c>remote.log.manager.copier.thread.pool.size</c>: partitions that upload at once.</summary>
    public required int CopiersCount { get; init; }

    /// <summary><c>remote.log.manager.expiration.thread.pool.size</c>: partitions that delete at once.</summary>
    public required int ExpirersCount { get; init; }

    /// <summary><c>remote.log.reader.threads</c>: downloads at once.</summary>
    public required int ReadersCount { get; init; }

    /// <summary><c>remote.log.manager.copy.max.bytes.per.second</c>.</summary>
    public required long CopyBytesPerSecondMax { get; init; }

    /// <summary><c>remote.log.manager.fetch.max.bytes.per.second</c>.</summary>
    public required long FetchBytesPerSecondMax { get; init; }

    /// <summary><c>remote.list.offsets.request.timeout.ms</c>.</summary>
    public required long ListOffsetsTimeoutMs { get; init; }
}
