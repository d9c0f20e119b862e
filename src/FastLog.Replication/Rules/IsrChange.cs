using FastLog.Protocol;

namespace FastLog.Replication;

/// <summary>A replica that is to be in sync.</summary>
/// <param name="BrokerId">The broker.</param>
/// <param name="BrokerEpoch">Epoch of the broker that the leader saw fetch; -1 when it saw none.</param>
public readonly record struct IsrMember(int BrokerId, long BrokerEpoch);

/// <summary>A change of the in-sync replicas that a leader asks the controller for.</summary>
/// <param name="LeaderEpoch">The epoch that it leads in.</param>
/// <param name="PartitionEpoch">The partition's epoch that the change starts from.</param>
/// <param name="Isr">Who is to be in sync, the leader too.</param>
/// <param name="IsExpansion">Whether replicas join; else some leave, or all stay.</param>
public sealed record IsrChange(
    int LeaderEpoch, int PartitionEpoch, IReadOnlyList<IsrMember> Isr, bool IsExpansion)
{
    /// <summary>The leader is to commit without all others, from this durable end on; null while it waits for
    /// them.</summary>
    public long? GoesOnAt { get; init; }

    /// <summary>Whether nobody joins or leaves.</summary>
    public bool KeepsMembers { get; init; }
}

/// <summary>What the controller says to a change.</summary>
/// <param name="Error">NONE: the rest is the partition as it is now.</param>
/// <param name="LeaderEpoch">Its leader epoch.</param>
/// <param name="PartitionEpoch">Its partition epoch.</param>
/// <param name="Isr">Its in-sync replicas.</param>
public readonly record struct IsrAnswer(ErrorCode Error, int LeaderEpoch, int PartitionEpoch, int[] Isr)
{
    public static IsrAnswer Failed(ErrorCode error) => new(error, -1, -1, []);
}
