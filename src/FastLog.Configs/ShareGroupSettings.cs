namespace FastLog.Configs;

/// <summary>What holds for a share group: its own values over the broker's.</summary>
/// <param name="SessionTimeoutMs"><c>share.session.timeout.ms</c>.</param>
/// <param name="HeartbeatIntervalMs"><c>share.heartbeat.interval.ms</c>.</param>
/// <param name="LockDurationMs"><c>share.record.lock.duration.ms</c>.</param>
/// <param name="DeliveriesMax"><c>share.delivery.count.limit</c>.</param>
/// <param name="RecordLocksMax"><c>share.partition.max.record.locks</c>.</param>
/// <param name="StartsBack"><c>share.auto.offset.reset</c>: null for latest, the longest time for earliest.</param>
/// <param name="IsReadCommitted"><c>share.isolation.level</c>.</param>
/// <param name="DeadLetterTopic"><c>fastlog.share.dead.letter.topic</c>, or else Kafka's key; empty for none.</param>
/// <param name="DelayMs"><c>fastlog.share.delivery.delay.ms</c>.</param>
/// <param name="BackoffMs"><c>fastlog.share.retry.backoff.ms</c>.</param>
/// <param name="BackoffMsMax"><c>fastlog.share.retry.backoff.max.ms</c>.</param>
public sealed record ShareGroupSettings(
    int SessionTimeoutMs,
    int HeartbeatIntervalMs,
    int LockDurationMs,
    int DeliveriesMax,
    int RecordLocksMax,
    TimeSpan? StartsBack,
    bool IsReadCommitted,
    string DeadLetterTopic,
    int DelayMs,
    int BackoffMs,
    int BackoffMsMax)
{
    /// <summary><c>share.renew.acknowledge.enable</c>.</summary>
    public bool MayRenew { get; init; } = true;

    /// <summary>Kafka's rules for the dead letter topic; null where FastLog's key names it.</summary>
    public DeadLetterQueue? DeadLetterQueue { get; init; }

    /// <summary>Whether the group has set <c>share.isolation.level</c>, so that its members have no say.</summary>
    public bool HasOwnIsolation { get; init; }

    /// <summary>What holds for the records of patient members instead.</summary>
    public PatientRetries Patient { get; init; } = PatientRetries.Default;
}
