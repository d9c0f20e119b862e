using FastLog.Metadata.Images;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <content>What is wrong with the replica. Nothing else in replication uses its <see cref="LogDamage"/>.</content>
public sealed partial class Replica : IOtherReplicas
{
    private volatile ReplicaState _state;

    /// <summary>What elections, repair and health go by. Needs no disk.</summary>
    public ReplicaCondition Condition
    {
        get
        {
            // Judging a log allocates, so only a damaged one is asked.
            var (damagedOffset, end) = (Damage.Offset, EndAt(Log.LogEndOffset));
            var trustedEnd = damagedOffset is null ? end : EndAt(Math.Min(Log.Condition.TrustedEnd, end.Offset));
            return new(trustedEnd, HighWatermark)
            {
                ServedEnd = end,
                State = State,
                DamagedOffset = damagedOffset,
                ContradictedOffset = Damage.DoubtedOffset,
                HasNewDamage = Damage.HasNews,
                HoldsProducersBack = Damage.HoldsProducersBack,
                Age = Damage.Doubts.Age,
            };
        }
    }

    /// <summary>Whether nothing is wrong with it. Background tasks ask every replica each second, and this costs less
    /// than the <see cref="Condition"/>.</summary>
    internal bool IsSound => State == ReplicaState.Whole && Damage.DoubtedOffset is null;

    /// <summary>Whether its folder may be a backup. Every fetch from a follower asks, so it takes no lock.</summary>
    internal bool IsOlderCopy => Damage.IsOlderCopy;

    /// <summary>Whether a reader of damaged records should ask again, since another replica may have them.</summary>
    internal bool MayBeRepaired => HasOtherHolder && State != ReplicaState.Unrecoverable;

    bool IOtherReplicas.HaveCopies => HasOtherHolder;

    bool IOtherReplicas.MayRepairSoon =>
        Image.Replicas.Length > 1 && State is ReplicaState.Whole or ReplicaState.Repairing;

    private LogDamage Damage => Log.Damage;

    private ReplicaState State => _state.With(isDamaged: Damage.Offset is not null);

    private bool HasOtherHolder => Image is { Replicas.Length: > 1, HasSeveralHolders: true };

    /// <summary>Checks a log that was just opened against the metadata's leader epoch. Waits for the disk.</summary>
    internal static LogCondition Examine(PartitionLog log, int leaderEpoch)
    {
        log.Scrub.CheckEpochs(leaderEpoch);
        if (!log.Config.IsTiered && log.Scrub.IsAheadOf(leaderEpoch))
        {
            log.Damage.Doubt(log.EndOffsetForEpoch(leaderEpoch).EndOffset);
        }

        return log.Condition;
    }

    /// <inheritdoc cref="LogDamage.EndOfRangeAt"/>
    internal long? EndOfHoleAt(long offset) => Damage.EndOfRangeAt(offset);

    /// <summary>Has the repair look at the segment of an offset.</summary>
    internal void NoteDamage(long offset) => Damage.Note(offset);

    /// <summary>The records from an offset on are not to be trusted, even if they pass their checks.</summary>
    internal void NoteContradiction(long offset) => Damage.Doubt(offset);

    /// <inheritdoc cref="LogDamage.NoteConfirmed"/>
    internal void NoteConfirmed() => Damage.NoteConfirmed();

    /// <summary>Moves <see cref="State"/>. The repair and the metadata bring their news on different threads.</summary>
    internal void Note(RepairNews news)
    {
        ReplicaState state;
        do
        {
            state = _state;
        }
        while (Interlocked.CompareExchange(ref _state, state.After(news), state) != state);
    }

    private LogEnd EndAt(long offset) => new(EpochOf(offset - 1), offset);
}
