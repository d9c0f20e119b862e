using FastLog.Security;

namespace FastLog.Configs;

/// <summary>How a broker reaches a store that speaks S3.</summary>
public sealed record S3Config
{
    /// <summary>The key of the server's URL.</summary>
    public const string EndpointKey = "fastlog.remote.storage.s3.endpoint";

    /// <summary>The key of the bucket's region.</summary>
    public const string RegionKey = "fastlog.remote.storage.s3.region";

    /// <summary>The key of the access key's id.</summary>
    public const string KeyIdKey = "fastlog.remote.storage.s3.access.key.id";

    /// <summary>The key of the access key's secret.</summary>
    public const string SecretKey = "fastlog.remote.storage.s3.secret.access.key";

    /// <summary>The key that says where a request names its bucket.</summary>
    public const string PathStyleKey = "fastlog.remote.storage.s3.path.style.access.enable";

    /// <summary>The key that names a key of KMS, with which the server is to encrypt every object.</summary>
    public const string KmsKeyIdKey = "fastlog.remote.storage.s3.sse.kms.key.id";

    /// <summary><see cref="KmsKeyIdKey"/>; null for the bucket's default encryption.</summary>
    public string? KmsKeyId { get; init; }

    /// <summary><see cref="EndpointKey"/>; null for Amazon's.</summary>
    public Uri? Endpoint { get; init; }

    /// <summary><see cref="RegionKey"/>; null when it is not set.</summary>
    public string? Region { get; init; }

    /// <summary><see cref="KeyIdKey"/> and <see cref="SecretKey"/>; null to let the SDK find credentials.</summary>
    public (Password Id, Password Secret)? AccessKey { get; init; }

    /// <summary><see cref="PathStyleKey"/>; null when it is not set.</summary>
    public bool? IsPathStyle { get; init; }
}
