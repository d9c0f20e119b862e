namespace FastLog.Operations.Moves;

/// <summary>Plans how a broker gets rid of all that it holds.</summary>
internal static class DrainPlanner
{
    /// <summary>Gives each of the broker's replicas to another broker: one that keeps the partition spread over racks,
    /// and of those the one with the least. Where it was to lead, the replica leads that leads least.
    /// Both choices take the racks that a partition prefers first.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="brokers">All brokers.</param>
    /// <param name="partitions">All partitions.</param>
    /// <returns>All partitions as they should lie. A partition still names the broker when every other one that runs
    /// has it already.</returns>
    public static IReadOnlyList<PlacedPartition> Plan(
        int brokerId, IReadOnlyCollection<PlacedBroker> brokers, IReadOnlyList<PlacedPartition> partitions)
    {
        var draft = new PlacementDraft(
            [.. brokers.Select(broker => broker with { IsRunning = broker.IsRunning && broker.Id != brokerId })],
            partitions);
        // The largest first: what is left then evens out the sizes.
        var held = Enumerable.Range(0, partitions.Count)
            .Where(index => partitions[index].Replicas.Contains(brokerId))
            .OrderByDescending(index => partitions[index].SizeInBytes);
        foreach (var index in held)
        {
            var taker = draft.Brokers
                .Where(broker => draft.CanTake(index, broker))
                .OrderByDescending(broker => draft.RacksCountAfter(index, brokerId, broker.Id))
                .ThenBy(broker => draft.RankOf(index, broker.Id))
                .ThenBy(broker => broker.Held.Count)
                .ThenBy(broker => broker.SizeInBytes)
                .FirstOrDefault();
            if (taker is null)
            {
                continue;
            }

            draft.Move(index, brokerId, taker.Id);
            if (partitions[index].Replicas[0] == brokerId)
            {
                var leader = draft.Partitions[index].Replicas.Select(draft.Find).OfType<BrokerLoad>()
                    .MinBy(broker =>
                        (draft.RankOf(index, broker.Id), broker.LeadersCount - (broker == taker ? 1 : 0)))!;
                draft.Lead(index, leader.Id);
            }
        }

        return draft.Partitions;
    }
}
