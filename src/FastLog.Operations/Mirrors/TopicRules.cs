using System.Globalization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Decides what the copy of a topic looks like. It asks nobody.</summary>
internal static class TopicRules
{
    public const string MinInSync = "min.insync.replicas";

    private const string Tiered = "remote.storage.enable";
    private const int UsualFactor = 3;

    private static readonly Dictionary<string, string> Endless =
        new() { ["retention.ms"] = "-1", ["retention.bytes"] = "-1" };

    /// <summary>How the topics and partitions of a mirror differ from the source's.</summary>
    /// <param name="view">The mirror.</param>
    /// <param name="taken">The topics of this cluster that the mirror does not copy.</param>
    public static List<Difference> Compare(MirrorView view, HashSet<string> taken)
    {
        var followed = view.Followed.Select(topic => topic.Name).ToHashSet();
        var ofCopies =
            from topic in view.Copying
            let text = PromotionRules.Obstacle(topic, view)
            where text is not null
            let there = view.SourceTopics.GetValueOrDefault(topic.Name)
            select followed.Contains(topic.Name) && there!.Partitions.Count > topic.Partitions.Count
                ? new TopicDifference(text, there, IsAbsent: false)
                : new Difference(text);
        var (switched, ids) = (MirrorNotes.Switched.Of(view.Mirror), MirrorNotes.SwitchedIds.Of(view.Mirror));
        var ofMissing = view.Missing.Select(topic =>
            taken.Contains(topic.Name)
                ? new Difference(view.Copies.WasSwitched(topic.Name) ? Unreversed(topic.Name) : Conflict(topic.Name))
            : switched.ContainsKey(topic.Name) && !IsRecreated(topic) ? new Difference(Deleted(topic.Name))
            : new TopicDifference($"topic {topic.Name} is not copied yet", topic, IsAbsent: true));
        return [.. ofCopies, .. ofMissing, .. view.Copies.Notices];

        bool IsRecreated(TopicMetadata topic) => Guid.TryParse(ids.GetValueOrDefault(topic.Name), out var id)
            && !topic.HasOrHadId(id) && id != Guid.Empty && topic.Id != Guid.Empty;
    }

    /// <summary>How the configs of a copy differ from those that it is to have.</summary>
    public static List<Difference> CompareConfigs(
        string topic, IReadOnlyList<ConfigEntry> source, IReadOnlyList<ConfigEntry> here, MirrorSettings settings)
    {
        var wanted = Configs(source, settings);
        var removed = here
            .Where(entry => settings.TopicConfigs && source.Count > 0 && entry.Source == ConfigSource.DynamicTopic
                && SourceConfigs.Tuning.Contains(entry.Name) && !wanted.ContainsKey(entry.Name))
            .Select(entry => new ConfigChange(entry.Name, ConfigChangeKind.Delete, null));
        List<Difference> differences = [.. Changes(wanted, here).Concat(removed)
            .Select(change => new ConfigDifference(topic, change, ValueOf(here, change.Name))
            {
                Key = $"{topic} {change.Name}={ValueOf(here, change.Name)}",
            })];
        if (settings.TopicConfigs && source.Count == 0)
        {
            differences.Add(
                new(MirrorParts.Unread(MirrorParts.Configs, $"the source shows no configs of topic {topic}")));
        }

        if (CannotCompact(wanted, here))
        {
            differences.Add(new(
                $"topic {topic} is compacted at the source but tiered here, so the copy is never compacted: delete it "
                + "here so that the mirror copies it again"));
        }

        return differences;
    }

    /// <summary>Says so if a copy will validate schema ids against a registry that gets none of the source's schemas.
    /// <see cref="SchemaSync"/> speaks of a source that has them in a topic.</summary>
    public static List<Difference> NoticeOfSchemas(string topic, IReadOnlyList<ConfigEntry> source, MirrorView view) =>
        !view.SourceTopics.ContainsKey(InternalTopics.Schemas)
        && SourceConfigs.ValidatesSchemas(Configs(source, view.Settings))
            ?
            [
                new(
                    $"topic {topic} validates schema ids, but the source has no {InternalTopics.Schemas} to copy: "
                    + "import its schemas into the registry here, or the topic will refuse its producers' records",
                    DifferenceKind.Notice),
            ]
            : [];

    /// <summary>The accepted changes that would delete records if they came without the refused ones: retention
    /// without its cleanup policy, or a policy without its retention.</summary>
    public static List<ConfigDifference> Withheld(
        List<ConfigDifference> accepted, IEnumerable<ConfigDifference> refused)
    {
        var keys = refused.Select(one => one.Change.Name).Intersect(SourceConfigs.Retention).ToList();
        return accepted.FindAll(one => keys.Contains(SourceConfigs.Policy)
            ? SourceConfigs.Retention.Contains(one.Change.Name)
            : keys.Count > 0 && one.Change.Name == SourceConfigs.Policy);
    }

    /// <summary>The configs that a copy is to have.</summary>
    public static Dictionary<string, string> Configs(IReadOnlyList<ConfigEntry> source, MirrorSettings settings) =>
        WithoutTiersIfCompacted(settings.Configs.UnionBy(SourceConfigs.Of(source), one => one.Key).ToDictionary());

    /// <summary>The keys that <see cref="CompareConfigs"/> goes by.</summary>
    public static string[] KeysOf(MirrorSettings settings) =>
        [.. SourceConfigs.Keys.Append(Tiered).Append(MinInSync).Union(settings.Configs.Keys)];

    /// <summary>Whether a copy takes writes with fewer in-sync replicas than its source, though nobody chose that.
    /// </summary>
    public static bool HasLowerMinimum(
        IReadOnlyList<ConfigEntry> source, IReadOnlyList<ConfigEntry> here, MirrorSettings settings) =>
        !settings.Configs.ContainsKey(MinInSync) && MinimumOf(source) > MinimumOf(here);

    /// <summary>What raises such a copy's minimum as far as its replicas allow. No minimum is ever lowered or removed:
    /// a higher one was chosen here, or came with the copy's replicas.</summary>
    public static List<Difference> RaiseMinimum(
        TopicMetadata copy, IReadOnlyList<ConfigEntry> source, IReadOnlyList<ConfigEntry> here)
    {
        var (count, now) = (Math.Min(MinimumOf(source), ReplicasOf(copy)), MinimumOf(here));
        return count > now
            ? [new ConfigDifference(copy.Name, new(MinInSync, ConfigChangeKind.Set, $"{count}"), $"{now}")]
            : [];
    }

    /// <summary>Whether the source has become compacted, which its tiered copy cannot.</summary>
    public static bool CannotCompact(Dictionary<string, string> wanted, IReadOnlyList<ConfigEntry> here) =>
        Compacts(wanted.GetValueOrDefault("cleanup.policy")) && ValueOf(here, Tiered) == "true";

    /// <summary>What must change so that a copy has them. One that cannot compact keeps all records.</summary>
    public static List<ConfigChange> Changes(Dictionary<string, string> wanted, IReadOnlyList<ConfigEntry> here) =>
    [
        .. from config in CannotCompact(wanted, here) ? Endless : wanted
           let shown = here.FirstOrDefault(entry => entry.Name == config.Key)
           where shown is null || !ConfigValues.AreSame(config.Key, shown.Type, shown.Value, config.Value)
           select new ConfigChange(config.Key, ConfigChangeKind.Set, config.Value),
    ];

    /// <summary>A new copy. It keeps all records unless the source's configs are known and say otherwise. Unless
    /// a factor was chosen, it has three replicas or the source's if those are more, as far as the brokers allow.
    /// </summary>
    public static NewMirroredTopic CopyOf(
        TopicMetadata topic, IReadOnlyList<ConfigEntry> source, MirrorSettings settings, int brokersCount)
    {
        var replicasCount = settings.ReplicationFactor
            ?? (short)Math.Clamp(brokersCount, 1, Math.Max(ReplicasOf(topic), UsualFactor));
        var configs = FirstConfigs(topic.Name, source, settings);
        if (Math.Min(MinimumOf(source), replicasCount) is > 1 and var count)
        {
            configs.TryAdd(MinInSync, $"{count}");
        }

        return new(new NewTopic(topic.Name, topic.Partitions.Count, replicasCount) { Configs = configs }, topic.Id)
        {
            HasDefaultFactor = settings.ReplicationFactor is null,
        };
    }

    /// <summary>The same copy, as if the source had not told its configs.</summary>
    public static NewMirroredTopic WithoutSourceConfigs(NewMirroredTopic copy, MirrorSettings settings) =>
        copy with { Topic = copy.Topic with { Configs = FirstConfigs(copy.Topic.Name, [], settings) } };

    /// <summary>Where the partitions of a topic that exists here are cut to become a copy, or why they are not.
    /// </summary>
    public static (long[]? Cuts, string? Refusal) TakeOver(TopicSide here, TopicSide there, long[] ends, bool reverses)
    {
        var name = here.Topic.Name;
        var (ours, theirs) = (SwitchOffsets(here, there, ends.Length), SwitchOffsets(there, here, ends.Length));

        // The later switch counts. One to this side is undone only if it was a failover, as in a drill.
        // Switches of an empty topic have no order, so there the side with records counts.
        var lead = ours?.Sum() - (theirs?.Sum() ?? -1);
        var isOurs = lead > 0 || (lead == 0 && ends.Max() > 0);
        return (isOurs ? ours : theirs) switch
        {
            _ when here.Mirrored is { State: not MirrorState.Switched } => (null, $"topic {name} is mirrored already"),
            _ when there.Mirrored is { State: not MirrorState.Switched } copy && copy.SourceClusterId == here.ClusterId
                => (null, Circular(name)),
            _ when ends.Length > there.Topic.Partitions.Count => (null, Conflict(name)),
            _ when isOurs && here.SwitchKind != MirrorSwitch.Failover =>
                (
                    null,
                    $"topic {name} stays as it is: it was already promoted here, or made writable by another mirror"),
            { } common when reverses => ([.. common.Zip(ends, Math.Min)], null),
            { } => (null, Unreversed(name)),
            _ => ends.Max() == 0 ? (ends, null) : (null, Conflict(name)),
        };
    }

    /// <summary>The cuts of a compacted topic. The records that go may have replaced older ones, which only copying
    /// from the start brings back. Any cut also hides for how long the copy has missed tombstones.</summary>
    public static long[] CutsIfCompacted(long[] cuts, long[] ends) =>
        [.. cuts.Zip(ends, (cut, end) => cut == end ? cut : 0)];

    /// <summary>The configs that a topic gets with its cut: those that say which records stay. The sync brings
    /// configs later than records, which the topic's earlier retention would delete meanwhile.</summary>
    public static Dictionary<string, string> RetentionOf(IReadOnlyList<ConfigEntry> source, MirrorSettings settings) =>
        Configs(source, settings).Concat(Endless).IntersectBy(SourceConfigs.Retention, one => one.Key).ToDictionary();

    /// <summary>Why a topic of the source is not copied.</summary>
    public static string Conflict(string topic) =>
        $"topic {topic} is not copied, because it exists here: leave it out with --exclude, "
        + "or delete it here if you do not need its records, after stopping the clients that would create it again";

    public static string Circular(string topic) =>
        $"topic {topic} is not copied, because the source copies it from here: promote it there";

    public static bool IsCompacted(IReadOnlyList<ConfigEntry> configs) => Compacts(ValueOf(configs, "cleanup.policy"));

    public static string? ValueOf(IReadOnlyList<ConfigEntry> configs, string name) =>
        configs.FirstOrDefault(entry => entry.Name == name)?.Value;

    public static long? NumberOf(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static long MinimumOf(IReadOnlyList<ConfigEntry> configs) => NumberOf(ValueOf(configs, MinInSync)) ?? 1;

    // A partition that is being moved has more replicas for a while.
    private static int ReplicasOf(TopicMetadata topic) => topic.Partitions.Min(partition => partition.Replicas.Count);

    // Copying it unasked would bring back the records that its owner has deleted, and make the name read-only.
    private static string Deleted(string topic) =>
        $"topic {topic} is not copied, because it was switched and then deleted here: delete it at the source too, or "
        + "leave it out with --exclude. Another mirror can then copy it again";

    private static string Unreversed(string topic) =>
        $"topic {topic} is not copied, because it was already promoted or failed over: see 'fastlog mirror reverse'";

    private static Dictionary<string, string> FirstConfigs(
        string topic, IReadOnlyList<ConfigEntry> source, MirrorSettings settings)
    {
        var configs = Configs(source, settings);
        configs.TryAdd("cleanup.policy", topic == InternalTopics.Schemas ? "compact" : "delete");
        return WithoutTiersIfCompacted(configs.UnionBy(Endless, config => config.Key).ToDictionary());
    }

    // One setting covers all topics of a mirror, and compacted ones cannot be tiered.
    private static Dictionary<string, string> WithoutTiersIfCompacted(Dictionary<string, string> configs)
    {
        if (Compacts(configs.GetValueOrDefault("cleanup.policy")))
        {
            configs.Remove(Tiered);
        }

        return configs;
    }

    private static bool Compacts(string? policy) => policy?.Contains("compact", StringComparison.Ordinal) == true;

    /// <summary>Where the partitions of a topic were switched from the other side; null if they were not.</summary>
    private static long[]? SwitchOffsets(TopicSide copy, TopicSide source, int count) =>
        copy.Mirrored is { State: MirrorState.Switched } topic
        && topic.SourceClusterId == source.ClusterId && source.Topic.HasOrHadId(topic.SourceTopicId)
            ? [.. Enumerable.Range(0, count).Select(at => topic.Partitions.ElementAtOrDefault(at)?.SwitchOffset ?? 0)]
            : null;
}

/// <summary>A topic that the sync creates here, or to which it adds partitions.</summary>
internal sealed record TopicDifference(string Text, TopicMetadata Topic, bool IsAbsent) : Difference(Text);

/// <summary>A topic on one of two clusters, and what that cluster knows of where it came from.</summary>
internal sealed record TopicSide(
    string? ClusterId, TopicMetadata Topic, MirroredTopic? Mirrored, string? SwitchKind = null);
