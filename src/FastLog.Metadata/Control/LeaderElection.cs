using FastLog.Metadata.Images;

namespace FastLog.Metadata.Control;

/// <summary>Who leads a partition, and what that costs.</summary>
/// <param name="Leader">The broker, or <see cref="PartitionImage.NoLeader"/>.</param>
/// <param name="IsClean">Whether the leader is known to have every committed record.</param>
internal readonly record struct Elected(int Leader, bool IsClean)
{
    /// <summary>The committed offsets that no replica has any more; null when none is known to be lost.</summary>
    public LostOffsets? Lost { get; init; }

    /// <summary>No loss was found, but a replica that is away may know of one.</summary>
    public bool MayHaveLost { get; init; }
}

/// <summary>The one rule that chooses a partition's leader. Pure: all that it goes by is in its properties.</summary>
internal sealed class LeaderElection
{
    public required PartitionElection Kind { get; init; }

    /// <summary>All replicas, the preferred one first.</summary>
    public required int[] Replicas { get; init; }

    /// <summary>Whom a preferred election is for; null for the first replica.</summary>
    public int? Preferred { get; init; }

    /// <summary>Who has led so far.</summary>
    public required int Leader { get; init; }

    public required int[] Isr { get; init; }

    /// <summary>Replicas outside of the ISR that have every committed record and have not crashed since.</summary>
    public required int[] Eligible { get; init; }

    /// <summary>Replicas that were given every committed record, whatever became of them.</summary>
    public required int[] Holders { get; init; }

    /// <summary>The holders that did not sync each write.</summary>
    public required int[] Unsynced { get; init; }

    /// <summary>What a holder has at least, if it is whole.</summary>
    public required LogEnd Floor { get; init; }

    /// <summary>The last leader, where Kafka's rule lets it lead again because no holder is left (KIP-966).</summary>
    public required int? LastResort { get; init; }

    public required Func<int, Candidate> CandidateOf { get; init; }

    private bool MayBeUnclean => Kind is PartitionElection.Unclean or PartitionElection.Salvage;

    private LogComparison Logs => new(Replicas, ReportOf);

    public Elected Decide() => FindCleanLeader() is { } clean
        ? new(clean, IsClean: true)
        : FindBestLeft() ?? new(FindUncleanLeader() ?? PartitionImage.NoLeader, IsClean: false);

    private int? FindCleanLeader()
    {
        int[] preferred = Kind == PartitionElection.Preferred ? [Preferred ?? Replicas[0], Leader] : [Leader];
        return FirstAvailable(preferred.Concat(Replicas).Where(Isr.Contains))
            ?? FirstAvailable(Eligible)
            ?? Logs.FindWhole(Holders, Unsynced, IsOffline, Floor, FindAwaited());

        bool IsOffline(int id) => CandidateOf(id).Presence is Presence.Offline or Presence.Damaged;
    }

    private int[] FindAwaited() => Array.FindAll(Replicas, id =>
        !MayBeUnclean && CandidateOf(id) is { Reports: true, Presence: Presence.Away or Presence.Available });

    // A damaged holder may have had more than all others, so only an operator goes on without it.
    private Elected? FindBestLeft()
    {
        if (Unsynced.Length == 0 || Logs.FindBestLeft(Holders, Floor, FindAwaited()) is not var (best, reachesFloor))
        {
            return null;
        }

        if (!reachesFloor)
        {
            return new(best, IsClean: false) { Lost = LostWith(best, ReportOf(best)!.Value) };
        }

        // A replica that is away may return with more, and gives that up only after an unclean election.
        var isClean = Logs.HaveReported(Replicas);
        return new(best, isClean) { MayHaveLost = !isClean };
    }

    // A log that is long enough, or was left behind in another epoch, may end in records that were never committed.
    private LostOffsets LostWith(int id, ReplicaReport log)
    {
        var isPrefix = log.End.Offset < Floor.Offset && (Holders.Contains(id) || log.End.Epoch == Floor.Epoch);
        return new(isPrefix ? log.End.Offset : log.HighWatermark, Floor.Offset);
    }

    private int? FindUncleanLeader()
    {
        if (LastResort is { } last && IsAvailable(last))
        {
            return last;
        }

        if (!MayBeUnclean)
        {
            return null;
        }

        var found = Logs.FindLongest(_ => true) ?? FirstAvailable(Replicas);
        return Kind == PartitionElection.Salvage ? FindDamagedLeader(found) ?? found : found;
    }

    // The damaged replica with the most left, if that is more than the best undamaged one has.
    private int? FindDamagedLeader(int? undamaged)
    {
        var damaged = Array.FindAll(Replicas, id => CandidateOf(id).Presence == Presence.Damaged);
        var fullest = new LogComparison(damaged, id => CandidateOf(id).Log).FindLongest(_ => true)
            ?? damaged.Cast<int?>().FirstOrDefault();
        return fullest is { } leader
            && (undamaged is not { } rival
                || ReportOf(rival)?.End.IsBefore(CandidateOf(leader).Log?.End ?? LogEnd.None) == true)
            ? leader
            : null;
    }

    private int? FirstAvailable(IEnumerable<int> ids) => ids.Where(IsAvailable).Cast<int?>().FirstOrDefault();

    private bool IsAvailable(int id) => CandidateOf(id).Presence == Presence.Available;

    private ReplicaReport? ReportOf(int id) =>
        CandidateOf(id) is { Presence: Presence.Available } candidate ? candidate.Log : null;
}
