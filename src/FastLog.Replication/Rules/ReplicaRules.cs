using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>Who could stand in for a replica that gives up its place.</summary>
public enum StandIn
{
    /// <summary>There is no other replica, or the controller cannot be told.</summary>
    Nobody,

    /// <summary>There are other replicas, but none is known to have every committed record.</summary>
    AnyReplica,

    /// <summary>Another replica was given every committed record.</summary>
    Holder,
}

/// <summary>What follows for a replica from the <see cref="LogCondition"/> of its log. Pure.</summary>
internal static class ReplicaRules
{
    /// <summary>
    /// Whether a replica is served. If not, it neither leads nor is in sync, and it is fetched again once another
    /// broker leads. A replica that nobody can replace serves what it can.
    /// </summary>
    public static bool IsServed(LogFault fault, StandIn standIn) => fault switch
    {
        LogFault.None or LogFault.Holes => true,

        // A wrong start or a backup would spread to the followers, so any other replica is the better leader.
        LogFault.LostStart or LogFault.OlderCopy => standIn == StandIn.Nobody,
        LogFault.Contradicted or LogFault.OlderCopyWithHoles => standIn != StandIn.Holder,
        _ => false,
    };

    /// <summary>The log decides whether a replica is whole, since news of its repair come only after a try.</summary>
    public static ReplicaState With(this ReplicaState state, bool isDamaged) =>
        !isDamaged ? ReplicaState.Whole : state == ReplicaState.Whole ? ReplicaState.Repairing : state;

    /// <summary>The state of a served replica after some news.</summary>
    public static ReplicaState After(this ReplicaState state, RepairNews news) => news switch
    {
        RepairNews.Unfinished => ReplicaState.Repairing,
        RepairNews.Stalled => ReplicaState.Waiting,
        RepairNews.NoCopy => ReplicaState.Unrecoverable,

        // Producers retry before the repair has asked the replica that may be back.
        RepairNews.Election => state == ReplicaState.Waiting ? ReplicaState.Repairing : state,
        _ => ReplicaState.Whole,
    };
}
