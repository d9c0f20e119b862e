namespace FastLog.Operations.Moves;

/// <summary>
/// Plans how replicas, their sizes and leadership are shared evenly by the brokers that run. First partitions are
/// spread over as many racks as they can be. Then a replica is moved only where two brokers differ by more than one, so
/// that no move can be left out; sizes decide which one. Leadership moves last, and costs no copy.
/// A partition that prefers some racks gets a replica in the best one before all that, and keeps it.
/// </summary>
internal static class BalancePlanner
{
    /// <summary>Sizes that differ by less are not worth a copy.</summary>
    public const long UnevenBytesMin = 256L << 20;

    /// <summary>Nor are differences below this share of what a broker holds on average.</summary>
    private const double UnevenShareMin = 0.2;

    /// <summary>An exchange of replicas is to close so much of the difference at least.</summary>
    private const double GainShareMin = 0.2;

    /// <summary>Makes the plan.</summary>
    /// <param name="brokers">All brokers.</param>
    /// <param name="partitions">All partitions.</param>
    /// <param name="unevenBytesMin">By how much sizes must differ to be evened out.</param>
    /// <returns>All partitions as they should lie.</returns>
    public static IReadOnlyList<PlacedPartition> Plan(
        IReadOnlyCollection<PlacedBroker> brokers,
        IReadOnlyList<PlacedPartition> partitions,
        long unevenBytesMin = UnevenBytesMin)
    {
        var draft = new PlacementDraft(brokers, partitions);
        MeetPreferences(draft);
        SpreadOverRacks(draft);
        var gapMin = GapMin(draft, unevenBytesMin);
        while (TryEvenCounts(draft, gapMin) || TryEvenSizes(draft, gapMin))
        {
            // One replica moved, or two changed places. Sizes never make counts less even, so this ends.
        }

        while (LeaderBalance.TryEven(draft))
        {
            // One broker leads one partition less, another one more.
        }

        return draft.Partitions;
    }

    /// <summary>Plans one step towards even sizes: a replica moves, or two change places.</summary>
    internal static IReadOnlyList<PlacedPartition> PlanExchange(
        IReadOnlyCollection<PlacedBroker> brokers, IReadOnlyList<PlacedPartition> partitions)
    {
        var draft = new PlacementDraft(brokers, partitions);
        return TryEvenSizes(draft, GapMin(draft, UnevenBytesMin)) ? draft.Partitions : partitions;
    }

    private static long GapMin(PlacementDraft draft, long unevenBytesMin) => (long)Math.Max(
        unevenBytesMin, draft.Brokers.Select(broker => broker.SizeInBytes).DefaultIfEmpty().Average() * UnevenShareMin);

    private static void MeetPreferences(PlacementDraft draft)
    {
        foreach (var (index, partition) in draft.Partitions.Index())
        {
            if (partition.IsPinned || partition.Preference is null)
            {
                continue;
            }

            var best = partition.Replicas.MinBy(id => draft.RankOf(index, id));
            draft.Lead(index, best);
            var to = draft.Brokers.Where(broker => draft.CanTake(index, broker))
                .MinBy(broker => (partition.RankOf(broker.Rack), broker.Held.Count));
            if (to is null || partition.RankOf(to.Rack) >= draft.RankOf(index, best))
            {
                continue;
            }

            var from = partition.Replicas.Select(draft.Find).OfType<BrokerLoad>().MaxBy(broker =>
                (draft.RacksCountAfter(index, broker.Id, to.Id), partition.RankOf(broker.Rack), broker.Held.Count));
            if (from is not null)
            {
                draft.Move(index, from.Id, to.Id);
            }
        }
    }

    private static void SpreadOverRacks(PlacementDraft draft)
    {
        for (var index = 0; index < draft.Partitions.Count; index++)
        {
            while (FindSpreadingMove(draft, index) is (var from, var to))
            {
                draft.Move(index, from, to);
            }
        }
    }

    private static (int From, int To)? FindSpreadingMove(PlacementDraft draft, int index)
    {
        var racksCount = draft.RacksCount(index);
        if (racksCount >= Math.Min(draft.Partitions[index].Replicas.Count, draft.RacksMax))
        {
            return null;
        }

        var takers = draft.Brokers.Where(broker => draft.CanTake(index, broker))
            .OrderBy(broker => (draft.RankOf(index, broker.Id), broker.Held.Count));
        foreach (var to in takers)
        {
            var from = draft.Partitions[index].Replicas.Select(draft.Find).OfType<BrokerLoad>()
                .Where(broker => draft.RacksCountAfter(index, broker.Id, to.Id) > racksCount)
                .MaxBy(broker => broker.Held.Count);
            if (from is not null)
            {
                return (from.Id, to.Id);
            }
        }

        return null;
    }

    private static bool TryEvenCounts(PlacementDraft draft, long gapMin)
    {
        foreach (var from in draft.Brokers.OrderByDescending(broker => broker.Held.Count))
        {
            foreach (var to in draft.Brokers.OrderBy(broker => broker.Held.Count)
                .TakeWhile(broker => from.Held.Count - broker.Held.Count > 1))
            {
                var gap = from.SizeInBytes - to.SizeInBytes;
                // Where sizes are even enough, the cheapest copy does.
                Func<long, long> costOf = gap > gapMin ? size => Math.Abs(gap - (2 * size)) : size => size;
                if (FindReplica(draft, from, to, costOf) is { } replica)
                {
                    draft.Move(replica, from.Id, to.Id);
                    return true;
                }
            }
        }

        return false;
    }

    private static bool TryEvenSizes(PlacementDraft draft, long gapMin)
    {
        foreach (var from in draft.Brokers.OrderByDescending(broker => broker.SizeInBytes))
        {
            foreach (var to in draft.Brokers.OrderBy(broker => broker.SizeInBytes)
                .TakeWhile(broker => from.SizeInBytes - broker.SizeInBytes > gapMin))
            {
                if (TryExchange(draft, from, to))
                {
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Has a broker give a large replica to another. It gets a small one back where it would have too few
    /// else.</summary>
    private static bool TryExchange(PlacementDraft draft, BrokerLoad from, BrokerLoad to)
    {
        int? back = null;
        if (from.Held.Count <= to.Held.Count)
        {
            back = FindReplica(draft, to, from, size => size);
            if (back is null)
            {
                return false;
            }
        }

        var gap = from.SizeInBytes - to.SizeInBytes;
        var backBytes = back is { } small ? draft.Partitions[small].SizeInBytes : 0;
        var given = FindReplica(draft, from, to, size => Math.Abs(gap - (2 * (size - backBytes))));
        if (given is not { } large
            || Math.Abs(gap - (2 * (draft.Partitions[large].SizeInBytes - backBytes))) > gap * (1 - GainShareMin))
        {
            return false;
        }

        draft.Move(large, from.Id, to.Id);
        if (back is { } returned)
        {
            draft.Move(returned, to.Id, from.Id);
        }

        return true;
    }

    /// <summary>The replica that one broker had best give to another, by the cost of its size; null when there is none
    /// that it could.</summary>
    private static int? FindReplica(PlacementDraft draft, BrokerLoad from, BrokerLoad to, Func<long, long> costOf)
    {
        int? best = null;
        var costMin = long.MaxValue;
        foreach (var index in from.Held)
        {
            var cost = costOf(draft.Partitions[index].SizeInBytes);
            if (cost < costMin && draft.CanMove(index, from, to))
            {
                (best, costMin) = (index, cost);
            }
        }

        return best;
    }
}
