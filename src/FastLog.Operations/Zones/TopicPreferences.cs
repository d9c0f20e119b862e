using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Zones;

/// <summary>A reason why leaders are not where topics want them.</summary>
/// <param name="Reason">The reason, to be followed by the names.</param>
/// <param name="Names">The topics or partitions that it concerns.</param>
/// <param name="Advice">What to do about it.</param>
public sealed record UnmetPreference(string Reason, IReadOnlyList<string> Names, string Advice)
{
    /// <summary>The brokers that should lead those partitions.</summary>
    public IReadOnlyCollection<int> Awaited { get; init; } = [];
}

/// <summary>Reads which racks topics prefer for their leaders, and finds the preferences that are not met.</summary>
public static class TopicPreferences
{
    /// <summary>The preferences by topic. Topics without one are left out, and so are all of Kafka's.</summary>
    public static async Task<Dictionary<string, LeaderPreference>> ReadAsync(
        AdminClient admin, IEnumerable<string> topics, CancellationToken cancellationToken)
    {
        var configs = await admin.DescribeTopicConfigsAsync(topics, [LeaderPreference.Key], cancellationToken)
            .ConfigureAwait(false);
        return (
            from topic in configs
            let text = topic.Value.FirstOrDefault(entry => entry.Name == LeaderPreference.Key)?.Value
            let preference = LeaderPreference.Parse(text)
            where preference is not null
            select (topic.Key, preference)).ToDictionary();
    }

    /// <summary>What is not met in a cluster; null when no topic has a preference.</summary>
    public static async Task<List<UnmetPreference>?> CheckAsync(
        AdminClient admin, IEnumerable<BrokerDescription> brokers, CancellationToken cancellationToken)
    {
        var topics = await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var wanted = await ReadAsync(admin, topics.Select(one => one.Name), cancellationToken).ConfigureAwait(false);
        var racks = brokers.ToDictionary(broker => broker.NodeId, broker => broker.Rack);
        return wanted.Count == 0 ? null : FindUnmet(racks, topics, wanted);
    }

    public static List<UnmetPreference> FindUnmet(
        Dictionary<int, string?> racks, IEnumerable<TopicMetadata> topics, Dictionary<string, LeaderPreference> wanted)
    {
        List<string> unknown = [], unplaced = [], ledElsewhere = [];
        HashSet<int> awaited = [];
        foreach (var topic in topics.Where(topic => wanted.ContainsKey(topic.Name)))
        {
            var preference = wanted[topic.Name];
            unknown.AddRange(preference.Racks.Except(racks.Values).Select(rack => $"{rack} (topic {topic.Name})"));
            var best = racks.Keys.Select(RankOf).DefaultIfEmpty(LeaderPreference.Unnamed).Min();
            foreach (var partition in topic.Partitions.Where(one => one.LeaderId >= 0 && RankOf(one.LeaderId) > best))
            {
                var names = partition.Replicas.Any(id => RankOf(id) == best) ? ledElsewhere : unplaced;
                awaited.UnionWith(partition.Replicas.Where(id => RankOf(id) == best));
                names.Add($"{topic.Name}-{partition.Index}");
            }

            int RankOf(int brokerId) => preference.RankOf(racks.GetValueOrDefault(brokerId));
        }

        List<UnmetPreference> all =
        [
            new(
                "no broker is in a preferred rack",
                unknown,
                $"Correct {LeaderPreference.Key}, or start a broker with that broker.rack."),
            new(
                "no replica is in the preferred rack",
                unplaced,
                "'fastlog cluster balance' moves one there, if a broker of that rack runs and is not cordoned."),
            new(
                "some partitions are led outside the preferred rack",
                ledElsewhere,
                "Leadership returns by itself once the replica there is in sync and its node has no fault.")
            {
                Awaited = awaited,
            },
        ];
        return all.FindAll(unmet => unmet.Names.Count > 0);
    }
}
