using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Zones;

/// <summary>Fits the replicas that an operator names to their topic's preference, so that the controller does not undo
/// a reassignment. The operator chooses the brokers, and the preference chooses their order.</summary>
/// <param name="racks">The rack of each broker.</param>
/// <param name="preferences">Those of the topics that have one.</param>
public sealed class PreferredReplicas(
    Dictionary<int, string?> racks, Dictionary<string, LeaderPreference> preferences)
{
    private readonly SortedSet<string> _warnings = new(StringComparer.Ordinal);

    /// <summary>Where the replicas that were arranged so far were at odds with a preference.</summary>
    public IEnumerable<string> Warnings => _warnings;

    public static async Task<PreferredReplicas> ReadAsync(
        AdminClient admin, IEnumerable<string> topics, CancellationToken cancellationToken)
    {
        var preferences = await TopicPreferences.ReadAsync(admin, topics, cancellationToken).ConfigureAwait(false);
        if (preferences.Count == 0)
        {
            return new([], preferences);
        }

        var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        return new(brokers.ToDictionary(broker => broker.NodeId, broker => broker.Rack), preferences);
    }

    /// <summary>The wanted replicas of a partition in the order that it will keep.</summary>
    public int[] Arrange(string topic, IReadOnlyList<int> present, IReadOnlyList<int> wanted)
    {
        if (!preferences.TryGetValue(topic, out var preference) || wanted.Count == 0)
        {
            return [.. wanted];
        }

        // The controller shares leadership out between racks of equal rank, so it stays in its rack.
        var ledIn = RackOf(present[0]);
        var rank = preference.RankOf(ledIn);
        var replicas = wanted.ToList();
        if (rank != LeaderPreference.Unnamed && replicas.FindIndex(id => RackOf(id) == ledIn) is > 0 and var index)
        {
            replicas.RemoveAt(index);
            replicas.Insert(0, wanted[index]);
        }

        var arranged = preference.Sort(replicas, RackOf);
        if (preference.RankOf(RackOf(arranged[0])) > rank)
        {
            _warnings.Add($"topic {topic} prefers leaders in rack {ledIn}, but no new replica is there. Balancing "
                + $"moves one back unless you change {LeaderPreference.Key}");
        }
        else if (!arranged.SequenceEqual(wanted))
        {
            _warnings.Add($"the replicas of topic {topic} are ordered by its {LeaderPreference.Key}, and not as given");
        }

        return arranged;
    }

    private string? RackOf(int brokerId) => racks.GetValueOrDefault(brokerId);
}
