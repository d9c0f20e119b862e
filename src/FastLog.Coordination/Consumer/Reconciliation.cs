using FastLog.Coordination.Assignors;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// The next step of one member from what it holds to what it shall hold (KIP-848). Whoever holds a partition must say
/// that it has dropped it before anybody else is given it, so that no partition ever has two owners.
/// <para>
/// The step to <see cref="MemberState.UnrevokedPartitions"/> takes the member to an epoch it has never had. Only an
/// answer that tells of the revocation carries that epoch to the client; hence a request that carries it was sent after
/// the client knew, and a request that was on its way for long cannot release what the client was given since.
/// The epoch stays below the target's, or reaches it: each such step means that the target's has grown.
/// </para>
/// </summary>
/// <param name="TargetEpoch">The epoch of the target assignment.</param>
/// <param name="Target">The member's part of the target assignment.</param>
/// <param name="Owned">What the client says it owns; null when it does not say.</param>
/// <param name="IsOwnedFinal">
/// Whether <paramref name="Owned"/> holds whatever the coordinator has told before: the client is new, or joins as
/// classic clients do, who drop first and ask then.
/// </param>
/// <typeparam name="TSet">Partitions, or the tasks of a streams group, which take the same steps.</typeparam>
internal readonly record struct Reconciliation<TSet>(int TargetEpoch, TSet Target, TSet? Owned, bool IsOwnedFinal)
    where TSet : class, IAssignedSet<TSet>
{
    /// <summary>What the member has after the step; the very same object when there is nothing to do.</summary>
    /// <param name="current">What it has now.</param>
    /// <param name="holders">Who holds partitions.</param>
    public CurrentAssignment<TSet> Next(CurrentAssignment<TSet> current, IHolders<TSet> holders) => current.State switch
    {
        MemberState.Stable when current.MemberEpoch == TargetEpoch => current,
        MemberState.UnrevokedPartitions
            when !current.IsRejoining && (Owned is null || Owned.Overlaps(current.PendingRevocation)) => current,
        _ => Step(current, holders),
    };

    /// <summary>
    /// What a member has that begins anew: at once all of it that it is to keep. The rest is not given to others on the
    /// word of this request, which may be its first one, late, while the client goes on consuming. They get it when the
    /// member comes with the epoch that only the answer to this request tells.
    /// </summary>
    /// <param name="current">What it has now.</param>
    /// <param name="holders">Who holds partitions.</param>
    public CurrentAssignment<TSet> Rejoin(CurrentAssignment<TSet> current, IHolders<TSet> holders)
    {
        if (current.IsRejoining)
        {
            return current;
        }

        var held = current.Held;
        if (!Target.ContainsAll(held))
        {
            return new CurrentAssignment<TSet>(
                current.MemberEpoch + 1,
                CurrentAssignment<TSet>.NoEpoch,
                MemberState.UnrevokedPartitions,
                held.Intersect(Target),
                held.Except(Target));
        }

        return current.PendingRevocation.IsEmpty
            ? Next(current, holders)
            : Step(current with { Assigned = held, PendingRevocation = TSet.Empty }, holders);
    }

    /// <summary>
    /// Whether there is no epoch left below the group's for a member that rejoins while it is to give partitions up.
    /// </summary>
    /// <param name="current">What the member has now.</param>
    /// <param name="groupEpoch">The group's epoch.</param>
    public static bool NeedsEpochToRejoin(CurrentAssignment<TSet> current, int groupEpoch) =>
        current is { State: MemberState.UnrevokedPartitions, IsRejoining: false } && current.MemberEpoch == groupEpoch;

    /// <summary>
    /// Whether the step would take partitions away that the client says it does not have: it has not got the answer yet
    /// that gave them. It is better told of them again than asked to give up what it does not know.
    /// </summary>
    public bool RevokesUnknown(CurrentAssignment<TSet> current) =>
        !IsOwnedFinal && Owned is not null && current.State != MemberState.UnrevokedPartitions
        && current.MemberEpoch != TargetEpoch && !Owned.ContainsAll(current.Assigned.Except(Target));

    private CurrentAssignment<TSet> Step(CurrentAssignment<TSet> current, IHolders<TSet> holders)
    {
        var kept = current.Assigned.Intersect(Target);
        var revoked = current.Assigned.Except(Target);
        if (!revoked.IsEmpty && !(IsOwnedFinal && Owned is not null && !Owned.Overlaps(revoked)))
        {
            return new CurrentAssignment<TSet>(
                current.MemberEpoch + 1, current.MemberEpoch, MemberState.UnrevokedPartitions, kept, revoked);
        }

        var wanted = Target.Except(kept);
        var free = holders.FreeOf(wanted);
        var next = new CurrentAssignment<TSet>(
            TargetEpoch,
            current.MemberEpoch,
            free.Count == wanted.Count ? MemberState.Stable : MemberState.UnreleasedPartitions,
            kept.Union(free),
            TSet.Empty);
        return next.MemberEpoch == current.MemberEpoch && next.State == current.State && free.IsEmpty
            && next.Assigned.Equals(current.Assigned)
            ? current
            : next;
    }
}
