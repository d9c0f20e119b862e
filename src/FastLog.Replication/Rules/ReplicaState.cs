namespace FastLog.Replication;

/// <summary>How far the repair of a replica that is served has come.</summary>
public enum ReplicaState
{
    /// <summary>No damage is known.</summary>
    Whole,

    /// <summary>Other replicas are being asked for the damaged records. Readers and producers wait for that.</summary>
    Repairing,

    /// <summary>Several tries have brought nothing, as a replica is away. Producers go on, and readers ask again.
    /// </summary>
    Waiting,

    /// <summary>Every replica lacks some of the records. Nobody waits for them, and an operator must decide.</summary>
    Unrecoverable,
}

/// <summary>What moves a replica from one <see cref="ReplicaState"/> to another.</summary>
internal enum RepairNews
{
    /// <summary>A try has left damage, and the next one follows soon.</summary>
    Unfinished,

    /// <summary>This broker leads, and several tries in a row have brought nothing.</summary>
    Stalled,

    /// <summary>Every replica has answered that it lacks some of the records.</summary>
    NoCopy,

    /// <summary>A leader was elected, so a replica with a whole copy may be back.</summary>
    Election,

    /// <summary>The log has no damage any more.</summary>
    Repaired,
}
