using FastLog.Broker.Authorization;
using FastLog.Platform;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Delayed;

/// <summary>Who fetches, and the limits of one fetch.</summary>
/// <param name="MinBytes">Answer only with at least so many bytes, unless time is up.</param>
/// <param name="MaxBytes">Stop adding records past so many bytes; the first batch always goes.</param>
/// <param name="MaxWaitMs">How long to wait for <paramref name="MinBytes"/>, milliseconds.</param>
/// <param name="ReadCommitted">Read up to the last stable offset instead of the high watermark.</param>
/// <param name="MayHaveZstd">Whether the client's version can have zstd batches; topics of that type refuse
/// others.</param>
/// <param name="FollowerId">The broker that follows; -1 for a consumer.</param>
/// <param name="FollowerEpoch">Its broker epoch; -1 when its version carries none.</param>
/// <param name="RackId">The consumer's rack; null for a version that cannot be sent to another replica.</param>
/// <param name="Rivals">Who may lead in this broker's place without its knowing.</param>
/// <param name="Access">Knows what the fetcher may read; null when everybody may read everything.</param>
public readonly record struct FetchLimits(
    int MinBytes,
    int MaxBytes,
    int MaxWaitMs,
    bool ReadCommitted,
    bool MayHaveZstd,
    int FollowerId = -1,
    long FollowerEpoch = -1,
    string? RackId = null,
    Func<Rivals>? Rivals = null,
    AccessControl? Access = null)
{
    /// <summary>A replica copies the log and needs every batch, also those without records.</summary>
    public bool IsFollower => FollowerId >= 0;

    /// <summary>Producers wait for a follower, so its reads do not queue behind those of consumers.</summary>
    public DiskClass DiskClass => IsFollower ? DiskClass.Replica : DiskClass.Consumer;

    /// <summary>How far the fetch reads.</summary>
    public ReadIsolation Isolation => ReadCommitted ? ReadIsolation.ReadCommitted
        : IsFollower ? ReadIsolation.Follower
        : ReadIsolation.ReadUncommitted;

    /// <summary>A follower's request with these limits.</summary>
    public FollowerRequest ArrivedAt(long nowMs) => new(nowMs, nowMs + MaxWaitMs);
}
