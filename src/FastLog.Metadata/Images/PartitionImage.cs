namespace FastLog.Metadata.Images;

/// <summary>One partition as the metadata log describes it. Immutable; the arrays must not be written to.</summary>
public sealed record PartitionImage
{
    /// <summary>The value of <see cref="Leader"/> when no replica leads.</summary>
    public const int NoLeader = -1;

    /// <summary>The value of <see cref="LeaderRecoveryState"/> after an unclean election, until the leader is done with
    /// it.</summary>
    public const sbyte Recovering = 1;

    /// <summary>Broker ids that hold the partition, preferred leader first.</summary>
    public required int[] Replicas { get; init; }

    /// <summary>The in-sync replicas, a subset of <see cref="Replicas"/>.</summary>
    public required int[] Isr { get; init; }

    /// <summary>Replicas that a running reassignment will take away.</summary>
    public int[] RemovingReplicas { get; init; } = [];

    /// <summary>Replicas that a running reassignment is bringing in.</summary>
    public int[] AddingReplicas { get; init; } = [];

    /// <summary>Replicas that left the ISR below min.insync.replicas and may still lead cleanly (KIP-966).</summary>
    public int[] EligibleLeaderReplicas { get; init; } = [];

    /// <summary>The last leader known when the ISR became empty (KIP-966).</summary>
    public int[] LastKnownElr { get; init; } = [];

    /// <summary>Directory id of each replica, in the order of <see cref="Replicas"/>; empty in old records.</summary>
    public Guid[] Directories { get; init; } = [];

    /// <summary>Broker id of the leader, or <see cref="NoLeader"/>.</summary>
    public required int Leader { get; init; }

    /// <summary>Raised by one whenever a leader is named, even the same one.</summary>
    public required int LeaderEpoch { get; init; }

    /// <summary>Raised by one with every change of the partition.</summary>
    public required int PartitionEpoch { get; init; }

    /// <summary>0 recovered, 1 recovering from an unclean election.</summary>
    public sbyte LeaderRecoveryState { get; init; }

    /// <summary>Who may lead when no in-sync replica can.</summary>
    public Succession Succession { get; init; } = Succession.None;

    /// <summary>The leader epoch that the last unclean election began; -1 when there was none.</summary>
    public int UncleanEpoch { get; init; } = -1;

    /// <summary>What an election went on without; null when nothing was lost, or an operator accepted it.</summary>
    public LostOffsets? Lost { get; init; }

    /// <summary>The controller went on after a crash of unsynced replicas and found no loss, but a replica that was
    /// away may know of one.</summary>
    public bool MayHaveLost { get; init; }

    /// <summary>The partition epoch that last asked this leader for a handover; -1 for none. Snapshots lack it, since
    /// it counts for seconds.</summary>
    public int HandoverEpoch { get; init; } = -1;

    /// <summary>How many replicas there are without those that a reassignment is still adding.</summary>
    public int ReplicationFactor => Replicas.Length - AddingReplicas.Length;

    /// <summary>The replicas that there will be when a reassignment is complete.</summary>
    public IEnumerable<int> TargetReplicas => Replicas.Except(RemovingReplicas);

    /// <summary>How many replicas there will be when a reassignment is complete.</summary>
    public int TargetReplicasCount => Replicas.Length - RemovingReplicas.Length;

    /// <summary>The replicas that were given every committed record.</summary>
    public IEnumerable<int> Holders => Isr.Union(EligibleLeaderReplicas).Union(Succession.FormerIsr);

    /// <summary>Whether it has several <see cref="Holders"/>. Every read asks, so it allocates nothing.</summary>
    public bool HasSeveralHolders =>
        (Isr.Length > 0 ? Isr : EligibleLeaderReplicas.Length > 0 ? EligibleLeaderReplicas : Succession.FormerIsr)
            is [var one, ..]
        && (Isr.ContainsAnyExcept(one)
            || EligibleLeaderReplicas.ContainsAnyExcept(one)
            || Succession.FormerIsr.ContainsAnyExcept(one));

    /// <summary>Who may lead without an operator's word: the holders, and without any the last leader.</summary>
    internal IEnumerable<int> PossibleLeaders => Holders.Any() ? Holders : LastKnownElr;

    /// <summary>
    /// Whether a replica's word counts that the log was committed so far, and is not on record yet. One that was left
    /// behind may tell of records that an unclean election has given up since.
    /// </summary>
    public bool IsFloorRaisedBy(int brokerId, long lostEndOffset) =>
        lostEndOffset > Succession.Floor.Offset
        && (Holders.Contains(brokerId)
            ? Succession.Doubted.Contains(brokerId) && Succession.Unsynced.Contains(brokerId)
            : HasReplica(brokerId) && UncleanEpoch < 0);

    /// <summary>
    /// How many in-sync replicas a commit takes: never more than the replication factor. Kafka's controllers count
    /// added replicas too, and rely on the leader to do so while they name eligible leader replicas.
    /// </summary>
    /// <param name="insyncReplicasMin">min.insync.replicas.</param>
    public int InSyncCountMin(int insyncReplicasMin) =>
        Math.Min(insyncReplicasMin, EligibleLeaderReplicas.Length > 0 ? Replicas.Length : ReplicationFactor);

    /// <summary>Whether the broker holds a replica.</summary>
    /// <param name="brokerId">The broker.</param>
    public bool HasReplica(int brokerId) => Array.IndexOf(Replicas, brokerId) >= 0;

    /// <summary>The log directory of a broker's replica; unassigned when no record said.</summary>
    /// <param name="brokerId">The broker.</param>
    public Guid DirectoryOf(int brokerId)
    {
        var index = Array.IndexOf(Replicas, brokerId);
        return (uint)index < (uint)Directories.Length ? Directories[index] : DirectoryIds.Unassigned;
    }
}
