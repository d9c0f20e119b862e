namespace FastLog.Operations.Moves;

/// <summary>Plans where topics get further replicas.</summary>
internal static class CopyPlanner
{
    /// <summary>Adds replicas, and moves none. Each goes to a rack that has the fewest of its partition,
    /// then to the rack that the topic prefers, then to the broker that holds the fewest replicas.</summary>
    /// <param name="brokers">All brokers. Only those that run and are not cordoned get replicas.</param>
    /// <param name="partitions">All partitions.</param>
    /// <param name="topics">The topics that are to get replicas.</param>
    /// <param name="replicasCount">How many replicas each of their partitions should have at least.</param>
    /// <returns>The partitions of those topics as they should lie. They have fewer if brokers are lacking.</returns>
    public static List<PlacedPartition> Plan(
        IReadOnlyList<PlacedBroker> brokers,
        IReadOnlyList<PlacedPartition> partitions,
        IReadOnlySet<string> topics,
        int replicasCount)
    {
        var draft = new PlacementDraft(brokers, partitions);
        var racks = brokers.ToDictionary(broker => broker.Id, broker => broker.Rack);
        var counts = draft.Brokers.ToDictionary(broker => broker.Id, broker => broker.Held.Count);
        return [.. partitions.Where(one => topics.Contains(one.Partition.Topic)).Select(Fill)];

        PlacedPartition Fill(PlacedPartition partition)
        {
            // A broker that was unregistered stays among the replicas, but holds nothing any more.
            List<int> replicas = [.. partition.Replicas.Where(racks.ContainsKey)];
            while (replicas.Count < replicasCount && counts.Keys.Except(replicas).ToList() is [_, ..] free)
            {
                var joining = free.MinBy(id => (
                    replicas.Count(held => racks[held] == racks[id]),
                    partition.RankOf(racks[id]),
                    counts[id]));
                replicas.Add(joining);
                counts[joining]++;
            }

            return partition with { Replicas = replicas };
        }
    }
}
