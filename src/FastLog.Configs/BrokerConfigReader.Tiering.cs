using FastLog.Security;

namespace FastLog.Configs;

/// <content>Tiered storage.</content>
internal sealed partial class BrokerConfigReader
{
    private TieringConfig Tiering() => new()
    {
        Url = CheckedStoreUrl(),
        S3 = S3(),
        StoresUsers = Flag(TieringConfig.UsersKey),
        CacheBytes = Long(TieringConfig.CacheKey),
        TaskIntervalMs = Long("remote.log.manager.task.interval.ms"),
        CopiersCount = Int("remote.log.manager.copier.thread.pool.size"),
        ExpirersCount = Int("remote.log.manager.expiration.thread.pool.size"),
        ReadersCount = Int("remote.log.reader.threads"),
        CopyBytesPerSecondMax = Long("remote.log.manager.copy.max.bytes.per.second"),
        FetchBytesPerSecondMax = Long("remote.log.manager.fetch.max.bytes.per.second"),
        ListOffsetsTimeoutMs = Long("remote.list.offsets.request.timeout.ms"),
    };

    private string? CheckedStoreUrl()
    {
        var url = TextIfAny(TieringConfig.UrlKey);
        _ = url is null ? null : StoreUrl.Parse(url);
        return url;
    }

    private S3Config S3() => new()
    {
        Endpoint = TextIfAny(S3Config.EndpointKey) is { } endpoint ? S3Endpoint(endpoint) : null,
        Region = TextIfAny(S3Config.RegionKey),
        KmsKeyId = KmsKeyId(),
        IsPathStyle = _values.IsSet(S3Config.PathStyleKey) ? Flag(S3Config.PathStyleKey) : null,
        AccessKey = (TextIfAny(S3Config.KeyIdKey), TextIfAny(S3Config.SecretKey)) switch
        {
            (null, null) => null,
            ({ } id, { } secret) => (new Password(id), new Password(secret)),
            _ => throw ConfigException.About(
                S3Config.KeyIdKey, $"only half an access key is set (expected {S3Config.SecretKey} too, or neither)"),
        },
    };

    private string? KmsKeyId()
    {
        var id = TextIfAny(S3Config.KmsKeyIdKey);
        if (id is not null && TextIfAny(TieringConfig.UrlKey) is { } url && StoreUrl.Parse(url) is not StoreUrl.Bucket)
        {
            throw ConfigException.About(
                S3Config.KmsKeyIdKey, $"a directory is not encrypted (expected s3://BUCKET in {TieringConfig.UrlKey})");
        }

        return id;
    }

    // The message leaves the value out, as that may hold a secret.
    private static Uri S3Endpoint(string text) =>
        Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", UserInfo: "", Query: "", Fragment: "" }
            ? url
            : throw ConfigException.About(
                S3Config.EndpointKey,
                "this is not the URL of a server (expected https://HOST:PORT or http://HOST:PORT, and no credentials)");

    private string? TextIfAny(string name) => _values.Get(name).Value?.Trim() is { Length: > 0 } text ? text : null;
}
