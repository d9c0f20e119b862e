using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Replication;

/// <summary>
/// The in-sync replicas of a partition as its leader has them: those that the controller has written down, and at most
/// one change on its way there. A state machine.
/// </summary>
internal sealed class IsrState(int leaderEpoch, int partitionEpoch, int[] isr, int[]? former = null)
{
    /// <summary>The epoch in which this broker leads.</summary>
    public int LeaderEpoch { get; private set; } = leaderEpoch;

    /// <summary>The newest known epoch of the partition.</summary>
    public int PartitionEpoch { get; private set; } = partitionEpoch;

    /// <summary>The in-sync replicas as the controller has them.</summary>
    public int[] Committed { get; private set; } = isr;

    /// <summary>
    /// Those who left them, and whom the controller may elect as having all that is committed: see
    /// <see cref="Succession"/>. While there are any, nothing more may be committed.
    /// </summary>
    public int[] Former { get; private set; } = former ?? [];

    /// <summary>Whether the controller wrote nothing down when the leader asked to go on without them.</summary>
    public bool IsGoingOnIgnored { get; set; }

    /// <summary>The change that the controller was asked for and has not settled yet.</summary>
    public IsrChange? Pending { get; private set; }

    /// <summary>Whether the controller knows a later leader epoch, which the metadata has not brought yet.</summary>
    public bool IsFenced { get; private set; }

    /// <summary>
    /// Whether the high watermark must wait for a replica. One on its way in counts at once, since the controller may
    /// have it in the ISR before this broker hears of it; one on its way out counts until the controller has agreed.
    /// </summary>
    public bool IsInMaximal(int brokerId)
    {
        if (Array.IndexOf(Committed, brokerId) >= 0)
        {
            return true;
        }

        if (Pending is { IsExpansion: true } pending)
        {
            for (var i = 0; i < pending.Isr.Count; i++)
            {
                if (pending.Isr[i].BrokerId == brokerId)
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>The partition was changed, as the metadata or an answer tells; what is older is left out.</summary>
    public void Follow(int leaderEpoch, int partitionEpoch, int[] isr, int[]? former = null)
    {
        if (partitionEpoch >= PartitionEpoch)
        {
            // An answer does not tell them, so what was made of it gives way.
            Former = former ?? [];
        }

        if (partitionEpoch > PartitionEpoch)
        {
            Invariant.Check(leaderEpoch >= LeaderEpoch, "a later state of a partition has no earlier leader epoch");
            (LeaderEpoch, PartitionEpoch, Committed, Pending) = (leaderEpoch, partitionEpoch, isr, null);
            (IsGoingOnIgnored, IsFenced) = (false, false);
        }
    }

    /// <summary>Asks for other in-sync replicas.</summary>
    public IsrChange Propose(IReadOnlyList<IsrMember> isr, bool isExpansion, long? goesOnAt = null)
    {
        Invariant.Check(Pending is null, "one change of a partition is under way at a time");
        var ids = isr.Select(member => member.BrokerId).ToHashSet();
        Invariant.Check(ids.Count == isr.Count, "the in-sync replicas name each broker once");
        Invariant.Check(
            isExpansion ? ids.IsProperSupersetOf(Committed) : ids.IsSubsetOf(Committed),
            "a change of the in-sync replicas either adds or removes");
        Invariant.Check(!isExpansion || goesOnAt is null, "only a change that adds nobody leaves replicas behind");
        return Pending = new IsrChange(LeaderEpoch, PartitionEpoch, isr, isExpansion)
        {
            GoesOnAt = goesOnAt,
            KeepsMembers = isr.Count == Committed.Length,
        };
    }

    /// <summary>The controller answered, or cannot be reached.</summary>
    /// <returns>Whether the change is to be asked for again.</returns>
    public bool OnAnswer(IsrChange change, in IsrAnswer answer)
    {
        if (!ReferenceEquals(change, Pending))
        {
            // The metadata came before the answer.
            return false;
        }

        switch (answer.Error)
        {
            case ErrorCode.None:
                if (answer.LeaderEpoch == LeaderEpoch && answer.PartitionEpoch >= PartitionEpoch)
                {
                    // Any record ends their claim. A controller that knows nothing of it may see no need for one.
                    IsGoingOnIgnored = change.GoesOnAt is not null && answer.PartitionEpoch == change.PartitionEpoch;
                    Former = change.GoesOnAt is null || IsGoingOnIgnored
                        ? [.. Former.Union(Committed).Except(answer.Isr)]
                        : [];
                    (PartitionEpoch, Committed, Pending) = (answer.PartitionEpoch, answer.Isr, null);
                }

                return false;
            case ErrorCode.IneligibleReplica or ErrorCode.OperationNotAttempted:
                // Nothing was changed, and the next fetch may ask again.
                Pending = null;
                return false;
            case ErrorCode.FencedLeaderEpoch or ErrorCode.InvalidUpdateVersion or ErrorCode.NewLeaderElected
                or ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.InvalidRequest:
                // The partition is another one by now, and the metadata will say which. Until then an earlier try of
                // the same change may stand, so the high watermark goes on waiting for all.
                IsFenced = answer.Error is ErrorCode.FencedLeaderEpoch or ErrorCode.NewLeaderElected;
                return false;
            default:
                return true;
        }
    }
}
