namespace FastLog.Protocol;

/// <summary>Where an API is served.</summary>
[Flags]
public enum ApiListeners
{
    /// <summary>Nowhere.</summary>
    None = 0,

    /// <summary>On listeners of brokers, to clients.</summary>
    Broker = 1,

    /// <summary>On listeners of controllers, to brokers, other controllers and administrators.</summary>
    Controller = 2,
}

/// <summary>What there is to know of an API without decoding it.</summary>
/// <param name="Key">The key in a request's header.</param>
/// <param name="Name">Kafka's name.</param>
/// <param name="Versions">The versions that can be decoded.</param>
/// <param name="AdvertisedMinVersion">
/// Lowest version to name in an ApiVersions response. It differs from the lowest served one for Produce alone, which
/// is advertised from 0: librdkafka before 2.11.1 takes the absence of version 0 for a broker that knows no gzip, snappy
/// or lz4. A Produce request below the lowest served version is answered by closing the connection.
/// </param>
/// <param name="Listeners">Where the API is served.</param>
/// <param name="IsUnstable">Whether the API is offered only with <c>unstable.api.versions.enable</c>.</param>
public sealed record ApiInfo(
    ApiKey Key,
    string Name,
    MessageVersions Versions,
    short AdvertisedMinVersion,
    ApiListeners Listeners,
    bool IsUnstable)
{
    /// <summary>Lowest version that is served. The share APIs of Kafka 4.0, a preview, are only decoded.</summary>
    public short MinVersion => Math.Max(Versions.Lowest, AdvertisedMinVersion);

    /// <summary>Highest version that can be decoded and served.</summary>
    public short MaxVersion => Versions.Highest;

    /// <summary>
    /// Highest version that FastLog's clients and nodes send. Later ones mean something else for the same fields: they
    /// drop the names of topics.
    /// </summary>
    public short MaxSentVersion => Key switch
    {
        ApiKey.Produce => 12,
        ApiKey.OffsetCommit or ApiKey.OffsetFetch => 9,
        ApiKey.TxnOffsetCommit => 5,
        _ => MaxVersion,
    };

    /// <summary>Whether requests of a version are answered.</summary>
    public bool Serves(short version) => version >= MinVersion && version <= MaxVersion;
}
