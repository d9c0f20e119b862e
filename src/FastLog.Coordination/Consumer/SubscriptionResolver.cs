using FastLog.Coordination.Groups;
using FastLog.Coordination.Regexes;
using FastLog.Coordination.Runtime;

namespace FastLog.Coordination.Consumer;

/// <summary>
/// Finds the topics that a group's subscriptions mean, and writes them when they are no longer what the group's records
/// say: key type 16 for regular expressions, key type 4 for all subscribed topics.
/// </summary>
internal static class SubscriptionResolver
{
    /// <summary>
    /// The least time between two matches of a group's regular expressions against all topics, however often topics
    /// change.
    /// </summary>
    public const long RegexIntervalMs = 10_000;

    /// <summary>
    /// How many steps of the automaton, of a few nanoseconds each, one expression may take for all topics: some
    /// hundredth of a second. An expression that takes more is refused, since all groups of its shard would wait for
    /// it.
    /// </summary>
    public const long RegexStepsMax = 10_000_000;

    /// <summary>Subscriptions are resolved at least this often, even if no change of the topics was noticed.</summary>
    public const long RefreshIntervalMs = 600_000;

    /// <summary>Whether the group's records no longer describe its topics; changes nothing.</summary>
    public static bool IsOutdated(GroupState group, Turn turn, bool withRegexes)
    {
        if (withRegexes)
        {
            foreach (var (regex, known) in group.Regexes)
            {
                if (TryResolve(regex, turn, group.MayDescribe) is { } now && !now.Topics.SetEquals(known.Topics))
                {
                    return true;
                }
            }
        }

        return !SubscribedTopics.Of(group.CollectSubscribedTopics(), turn.Topics).Equals(group.Topics)
            || HashOf(group, turn) != group.TopicsHash;
    }

    /// <summary>Kafka's hash of the topics that the group subscribes to now.</summary>
    public static long HashOf(GroupState group, Turn turn) =>
        MetadataHash.OfGroup(group.CollectSubscribedTopics(), turn.Topics);

    /// <summary>Writes what has changed, and tells whether members may get other partitions because of it.</summary>
    /// <param name="draft">The group; its members are already as they will be.</param>
    /// <param name="turn">The turn.</param>
    /// <param name="withRegexes">Whether to match again those expressions that were matched before.</param>
    public static bool Update(GroupDraft draft, Turn turn, bool withRegexes)
    {
        var hasChanged = UpdateRegexes(draft, turn, withRegexes);
        var topics = SubscribedTopics.Of(draft.State.CollectSubscribedTopics(), turn.Topics);
        if (!topics.Equals(draft.State.Topics))
        {
            draft.Write(ConsumerRecords.Topics(draft.GroupId, topics));

            // Kafka 4.1 and later store only the hash. Where that fits, the epoch was made for these very topics.
            var stored = draft.State.TopicsHash;
            hasChanged |= stored == MetadataHash.None || stored != HashOf(draft.State, turn);
        }

        return hasChanged;
    }

    /// <summary>
    /// The topics that an expression matches. Internal ones count only if it spells out their two underscores, so that
    /// a consumer of all topics does not get the coordinators' records.
    /// </summary>
    /// <param name="regex">An expression that was accepted.</param>
    /// <param name="turn">The turn.</param>
    /// <param name="mayDescribe">Which topics it may match; null for all.</param>
    /// <returns>
    /// Null when there are so many topics by now that matching takes more than <see cref="RegexStepsMax"/>: the
    /// expression keeps the topics that it matched before.
    /// </returns>
    public static ResolvedRegex? TryResolve(string regex, Turn turn, Func<string, bool>? mayDescribe = null)
    {
        // An expression that cannot be parsed was written by another version. It matches nothing here.
        if (!TopicPattern.TryParse(regex, out var pattern, out _))
        {
            return ResolvedRegex.Nothing(turn);
        }

        var stepsLeft = RegexStepsMax;
        var topics = new HashSet<string>(StringComparer.Ordinal);
        var wantsInternal = regex.Contains("__", StringComparison.Ordinal);
        foreach (var topic in turn.Topics.All.Where(topic => wantsInternal || !topic.IsInternal))
        {
            if (!pattern.TryMatch(topic.Name, ref stepsLeft, out var isMatch))
            {
                return null;
            }

            if (isMatch && mayDescribe?.Invoke(topic.Name) != false)
            {
                topics.Add(topic.Name);
            }
        }

        return new ResolvedRegex(topics, turn.Topics.Version, turn.WallMs);
    }

    private static bool UpdateRegexes(GroupDraft draft, Turn turn, bool withRegexes)
    {
        var hasChanged = false;
        foreach (var member in draft.State.Members.Values)
        {
            if (member.Metadata.HasRegex && !draft.State.Regexes.ContainsKey(member.Metadata.TopicRegex!))
            {
                var regex = member.Metadata.TopicRegex!;
                var resolved = TryResolve(regex, turn, draft.State.MayDescribe) ?? ResolvedRegex.Nothing(turn);
                draft.Write(ConsumerRecords.Regex(draft.GroupId, regex, resolved));
                hasChanged = true;
            }
        }

        foreach (var (regex, known) in draft.State.Regexes.ToArray())
        {
            if (!draft.State.UsesRegex(regex))
            {
                draft.Write(ConsumerRecords.Regex(draft.GroupId, regex, null));
            }
            else if (withRegexes && TryResolve(regex, turn, draft.State.MayDescribe) is { } now
                && !now.Topics.SetEquals(known.Topics))
            {
                draft.Write(ConsumerRecords.Regex(draft.GroupId, regex, now));
                hasChanged = true;
            }
        }

        return hasChanged;
    }
}
