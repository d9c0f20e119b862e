namespace FastLog.Operations.Moves;

/// <summary>Plans preferred leaders by the bytes that are written to their partitions. No replica moves.</summary>
internal static class LeaderLoadPlanner
{
    /// <summary>Nothing changes while every broker is within this share of the average.</summary>
    private const double UnevenShareMin = 0.25;

    /// <summary>Two brokers must differ by so many times what is handed over, so that a small change in traffic does
    /// not make the way back worth while.</summary>
    private const double GapFactorMin = 1.5;

    /// <summary>Leading costs something without traffic too. This much for each broker is spread over all partitions,
    /// so that a quiet cluster evens out the number of leaders and ignores its few bytes.</summary>
    private const double IdleBytesPerSecond = 1 << 20;

    /// <summary>Makes the plan.</summary>
    /// <param name="brokers">All brokers.</param>
    /// <param name="partitions">All partitions.</param>
    /// <param name="changesMax">How many partitions may change their leader.</param>
    /// <returns>All partitions as they should lie.</returns>
    public static IReadOnlyList<PlacedPartition> Plan(
        IReadOnlyCollection<PlacedBroker> brokers, IReadOnlyList<PlacedPartition> partitions, int changesMax)
    {
        var draft = new PlacementDraft(brokers, partitions);
        var idle = IdleBytesPerSecond * draft.Brokers.Count / Math.Max(1, partitions.Count);
        var loads = draft.Brokers.ToDictionary(broker => broker.Id, broker => LedBy(broker).Sum(WeightOf));
        var average = loads.Values.DefaultIfEmpty().Average();
        var gapMin = average * UnevenShareMin;
        if (loads.Values.All(load => Math.Abs(load - average) <= gapMin))
        {
            return partitions;
        }

        HashSet<int> changed = [];
        while (changed.Count < changesMax && FindBest() is { Gain: > 0 } best)
        {
            loads[draft.Partitions[best.Index].Replicas[0]] -= WeightOf(best.Index);
            loads[best.To] += WeightOf(best.Index);
            draft.Lead(best.Index, best.To);
            changed.Add(best.Index);
        }

        return draft.Partitions;

        double WeightOf(int index) => partitions[index].BytesPerSecond + idle;

        IEnumerable<int> LedBy(BrokerLoad broker) =>
            broker.Held.Where(index => draft.Partitions[index].Replicas[0] == broker.Id);

        // The gain is half of what the sum of the squared loads falls by. That sum only falls, so nothing comes back.
        (int Index, int To, double Gain) FindBest() => (
            from giver in draft.Brokers
            from index in LedBy(giver)
            where !partitions[index].IsPinned && !changed.Contains(index)
            from to in partitions[index].Replicas
            where loads.ContainsKey(to) && draft.CanLead(index, to)
            let gap = loads[giver.Id] - loads[to]
            where gap > gapMin && gap >= GapFactorMin * WeightOf(index)
            select (Index: index, To: to, Gain: WeightOf(index) * (gap - WeightOf(index))))
            .DefaultIfEmpty().MaxBy(change => change.Gain);
    }
}
