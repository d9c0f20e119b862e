using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>What is wrong with a replica at one moment, and how far its log counts.</summary>
/// <param name="TrustedEnd">Where the records end that nothing contradicts; <see cref="LogEnd.None"/> without a log.
/// </param>
/// <param name="CommittedEnd">How far the log is known to be committed, or was; -1 when that is not known.</param>
public readonly record struct ReplicaCondition(LogEnd TrustedEnd, long CommittedEnd)
{
    /// <summary>Where the log ends that the replica serves, trusted or not; null when it is lost.</summary>
    public LogEnd? ServedEnd { get; init; }

    /// <summary>Whether it is not served. Nothing repairs it in place, so the properties below are not set.</summary>
    public bool IsLost => ServedEnd is null;

    /// <summary>How far its repair has come.</summary>
    public ReplicaState State { get; init; }

    /// <summary>Where the first hole or contradiction was met; null while none was.</summary>
    public long? DamagedOffset { get; init; }

    /// <summary>From where on sizes, epochs or other replicas contradict the records; null when nothing does.</summary>
    public long? ContradictedOffset { get; init; }

    /// <summary>Whether damage was met that no repair has looked at.</summary>
    public bool HasNewDamage { get; init; }

    /// <summary>Whether a hole hides the state of producers, and a repair may soon fill it.</summary>
    public bool HoldsProducersBack { get; init; }

    /// <summary>Whether its folder may be a backup.</summary>
    public CopyAge Age { get; init; }

    public static ReplicaCondition OfLost(LogCondition remains) =>
        new(new LogEnd(remains.LastEpoch, remains.TrustedEnd), remains.PromisedEnd);

    /// <summary>
    /// The end that an election compares: the trusted one. But a holder that stays served counts with its whole log.
    /// Otherwise a lagging replica would seem longer, and its election would drop the valid records after the damage.
    /// </summary>
    public LogEnd EndInElection(PartitionImage image, int nodeId) =>
        ServedEnd is { } served && image.Holders.Contains(nodeId) ? served : TrustedEnd;
}
