namespace FastLog.Operations.Moves;

/// <summary>Plans how one topic is spread over some brokers.</summary>
internal static class TopicPlanner
{
    /// <summary>Keeps the replicas that are on these brokers already, as far as they are wanted, and adds the others
    /// where racks and counts call for them. Then it evens out replicas and leaders as a balance does.</summary>
    /// <param name="brokers">The brokers that are to hold the topic; they run and are not cordoned.</param>
    /// <param name="partitions">The topic's partitions.</param>
    /// <param name="replicasCount">Replicas of each partition, at most the number of brokers; null for as many as it
    /// has.</param>
    /// <returns>The partitions as they should lie.</returns>
    public static IReadOnlyList<PlacedPartition> Plan(
        IReadOnlyList<PlacedBroker> brokers, IReadOnlyList<PlacedPartition> partitions, int? replicasCount)
    {
        var racks = brokers.ToDictionary(broker => broker.Id, broker => broker.Rack);
        var counts = racks.Keys.ToDictionary(id => id, id => partitions.Count(one => one.Replicas.Contains(id)));
        return BalancePlanner.Plan(brokers, [.. partitions.Select(one => one with { Replicas = Fit(one) })]);

        List<int> Fit(PlacedPartition partition)
        {
            var before = partition.Replicas;
            var wanted = replicasCount ?? before.Count;
            var replicas = before.Where(racks.ContainsKey).ToList();
            while (replicas.Count > wanted)
            {
                var leaving = replicas.MaxBy(id => (InRackOf(id), RankOf(id), counts[id], replicas.IndexOf(id)));
                replicas.Remove(leaving);
                counts[leaving]--;
            }

            while (replicas.Count < wanted)
            {
                var joining = racks.Keys.Except(replicas).MinBy(id => (InRackOf(id), RankOf(id), counts[id]));
                replicas.Add(joining);
                counts[joining]++;
            }

            return replicas;

            int RankOf(int broker) => partition.RankOf(racks[broker]);

            int InRackOf(int broker) => replicas.Count(id => racks[id] == racks[broker]);
        }
    }
}
