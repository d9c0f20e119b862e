using FastLog.Coordination.Groups;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// Finds the topics that a group's subscriptions mean, and writes them when they are no longer what the group's records
/// say: key type 16 for regular expressions, key type 4 for all subscribed topics.
/// </summary>
internal static class SubscriptionResolver
{
    /// <summary>Subscriptions are resolved at least this often, even if no change of the topics was noticed.</summary>
    public const long RefreshIntervalMs = 600_000;

    /// <summary>Whether the group's records no longer describe its topics; changes nothing.</summary>
    public static bool IsOutdated(GroupState group, Turn turn) =>
        FindNewMatches(group).Any()
        || !SubscribedTopics.Of(group.CollectSubscribedTopics(), turn.Topics).Equals(group.Topics)
        || HashOf(group, turn) != group.TopicsHash;

    /// <summary>Kafka's hash of the topics that the group subscribes to now.</summary>
    public static long HashOf(GroupState group, Turn turn) =>
        MetadataHash.OfGroup(group.CollectSubscribedTopics(), turn.Topics);

    /// <summary>Writes what has changed, and tells whether members may get other partitions because of it.</summary>
    /// <param name="draft">The group; its members are already as they will be.</param>
    /// <param name="turn">The turn.</param>
    public static bool Update(GroupDraft draft, Turn turn)
    {
        foreach (var regex in draft.State.Regexes.Keys.Except(draft.State.CollectRegexes()).ToList())
        {
            draft.Write(ConsumerRecords.Regex(draft.GroupId, regex, null));
        }

        var topics = SubscribedTopics.Of(draft.State.CollectSubscribedTopics(), turn.Topics);
        if (topics.Equals(draft.State.Topics))
        {
            return false;
        }

        draft.Write(ConsumerRecords.Topics(draft.GroupId, topics));

        // Kafka 4.1 and later store only the hash. Where that fits, the epoch was made for these very topics.
        var stored = draft.State.TopicsHash;
        return stored == MetadataHash.None || stored != HashOf(draft.State, turn);
    }

    /// <summary>Writes the new matches of the group's expressions, and returns whether there are any.</summary>
    public static bool WriteNewMatches(GroupDraft draft)
    {
        var matches = FindNewMatches(draft.State).ToList();
        foreach (var (regex, resolved) in matches)
        {
            draft.Write(ConsumerRecords.Regex(draft.GroupId, regex, resolved));
        }

        return matches.Count > 0;
    }

    /// <summary>The expressions whose scans have found other topics than the group's records name.</summary>
    private static IEnumerable<(string Regex, ResolvedRegex Resolved)> FindNewMatches(GroupState group)
    {
        foreach (var regex in group.CollectRegexes())
        {
            if (group.Scans.Find(regex) is { } found
                && group.Regexes.GetValueOrDefault(regex)?.Topics.SetEquals(found.Topics) != true)
            {
                yield return (regex, found);
            }
        }
    }
}
