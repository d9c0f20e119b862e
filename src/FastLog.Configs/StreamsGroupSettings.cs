namespace FastLog.Configs;

/// <summary>What holds for a streams group (KIP-1071): its own values over the broker's, within its bounds.</summary>
/// <param name="SessionTimeoutMs"><c>streams.session.timeout.ms</c>.</param>
/// <param name="HeartbeatIntervalMs"><c>streams.heartbeat.interval.ms</c>.</param>
/// <param name="StandbyReplicas"><c>streams.num.standby.replicas</c>.</param>
/// <param name="InitialRebalanceDelayMs"><c>streams.initial.rebalance.delay.ms</c>.</param>
public readonly record struct StreamsGroupSettings(
    int SessionTimeoutMs, int HeartbeatIntervalMs, int StandbyReplicas, int InitialRebalanceDelayMs);
