namespace FastLog.Configs;

/// <content>Tiered storage.</content>
internal sealed partial class BrokerConfigReader
{
    private TieringConfig Tiering() => new()
    {
        Url = _values.Get(TieringConfig.UrlKey).Value is { Length: > 0 } url ? url : null,
        CacheBytes = Long(TieringConfig.CacheKey),
        TaskIntervalMs = Long("remote.log.manager.task.interval.ms"),
        CopiersCount = Int("remote.log.manager.copier.thread.pool.size"),
        ExpirersCount = Int("remote.log.manager.expiration.thread.pool.size"),
        ReadersCount = Int("remote.log.reader.threads"),
        CopyBytesPerSecondMax = Long("remote.log.manager.copy.max.bytes.per.second"),
        FetchBytesPerSecondMax = Long("remote.log.manager.fetch.max.bytes.per.second"),
        ListOffsetsTimeoutMs = Long("remote.list.offsets.request.timeout.ms"),
    };
}
