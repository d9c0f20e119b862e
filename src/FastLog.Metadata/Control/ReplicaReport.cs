using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>What a broker says of the log of one of its replicas.</summary>
/// <param name="LeaderEpoch">The leader epoch in which it looked; the report says nothing of another.</param>
/// <param name="End">Where the log ends.</param>
/// <param name="HighWatermark">How far it knows the log to be committed.</param>
public readonly record struct ReplicaReport(int LeaderEpoch, LogEnd End, long HighWatermark)
{
    /// <summary>The partition epoch whose handover a leader is ready for; -1 for none.</summary>
    public int HandoverEpoch { get; init; } = -1;

    /// <summary>For how long this run of the broker has reported the replica in this leader epoch.</summary>
    public long WaitedMs { get; init; }
}
