using System.Globalization;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Decides what the copy of a topic looks like. It asks nobody.</summary>
internal static class TopicRules
{
    private const string MinInSync = "min.insync.replicas";
    private const string SegmentBytes = "segment.bytes";
    private const string Tiered = "remote.storage.enable";
    private const string OldTimestampBound = "message.timestamp.difference.max.ms";
    private const int SegmentBytesMin = 1 << 20;

    private static readonly Dictionary<string, string> Endless =
        new() { ["retention.ms"] = "-1", ["retention.bytes"] = "-1" };

    private static readonly string[] TimestampBounds =
        ["message.timestamp.before.max.ms", "message.timestamp.after.max.ms"];

    private static readonly string[] Retention =
    [
        "cleanup.policy", "retention.ms", "retention.bytes", "delete.retention.ms", "min.compaction.lag.ms",
        "max.compaction.lag.ms",
    ];

    // What is kept and what is accepted. The source's defaults count too: a shorter one here would delete history.
    private static readonly string[] Effective =
        [.. Retention, "max.message.bytes", "compression.type", "message.timestamp.type", .. TimestampBounds];

    // Tuning, which counts only where it was set for the topic.
    private static readonly string[] Explicit =
    [
        SegmentBytes, "segment.ms", "segment.jitter.ms", "min.cleanable.dirty.ratio", "compression.gzip.level",
        "compression.lz4.level", "compression.zstd.level",
    ];

    /// <summary>The configs that a copy is to have.</summary>
    public static Dictionary<string, string> Configs(IReadOnlyList<ConfigEntry> source, MirrorSettings settings)
    {
        var configs = source
            .Where(entry => entry.Value is not null && (Effective.Contains(entry.Name)
                || (entry.Source == ConfigSource.DynamicTopic && Explicit.Contains(entry.Name))))
            .ToDictionary(entry => entry.Name, entry => entry.Value!);

        // Kafka had one bound for both directions until 3.6, and allowed tiny segments until 4.0.
        if (ValueOf(source, OldTimestampBound) is { } bound)
        {
            Array.ForEach(TimestampBounds, name => configs.TryAdd(name, bound));
        }

        if (NumberOf(configs.GetValueOrDefault(SegmentBytes)) < SegmentBytesMin)
        {
            configs[SegmentBytes] = $"{SegmentBytesMin}";
        }

        return WithoutTiersIfCompacted(settings.Configs.UnionBy(configs, config => config.Key).ToDictionary());
    }

    /// <summary>The keys that <see cref="Configs"/> and <see cref="Changes"/> go by.</summary>
    public static string[] KeysOf(MirrorSettings settings) =>
        [.. Effective, .. Explicit, OldTimestampBound, Tiered, .. settings.Configs.Keys];

    /// <summary>Whether the source has become compacted, which its tiered copy cannot.</summary>
    public static bool CannotCompact(Dictionary<string, string> wanted, IReadOnlyList<ConfigEntry> here) =>
        Compacts(wanted.GetValueOrDefault("cleanup.policy")) && ValueOf(here, Tiered) == "true";

    /// <summary>What must change so that a copy has them. One that cannot compact keeps all records.</summary>
    public static List<ConfigChange> Changes(Dictionary<string, string> wanted, IReadOnlyList<ConfigEntry> here) =>
    [
        .. (CannotCompact(wanted, here) ? Endless : wanted).Where(config => ValueOf(here, config.Key) != config.Value)
            .Select(config => new ConfigChange(config.Key, ConfigChangeKind.Set, config.Value)),
    ];

    /// <summary>A new copy. It keeps all records unless the source's configs are known and say otherwise.</summary>
    public static NewMirroredTopic CopyOf(
        TopicMetadata topic, IReadOnlyList<ConfigEntry> source, MirrorSettings settings, int brokersCount)
    {
        // A partition that is being moved has more replicas for a while.
        var replicasCount = settings.ReplicationFactor
            ?? (short)Math.Clamp(topic.Partitions.Min(partition => partition.Replicas.Count), 1, brokersCount);
        var configs = FirstConfigs(topic.Name, source, settings);
        if (NumberOf(ValueOf(source, MinInSync)) is > 1 and var count && count < replicasCount)
        {
            configs.TryAdd(MinInSync, $"{count}");
        }

        return new(new NewTopic(topic.Name, topic.Partitions.Count, replicasCount) { Configs = configs }, topic.Id);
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
                => (null, $"topic {name} is not copied, because the source copies it from here: promote it there"),
            _ when ends.Length > there.Topic.Partitions.Count => (null, Conflict(name)),
            _ when isOurs && here.SwitchKind != MirrorSwitch.Failover =>
                (null, $"topic {name} stays as it is: it was promoted here, or switched by another mirror"),
            { } common when reverses => ([.. common.Zip(ends, Math.Min)], null),
            { } => (null, $"topic {name} is not copied, because it was switched: see 'fastlog mirror reverse'"),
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
        Configs(source, settings).Concat(Endless).IntersectBy(Retention, config => config.Key).ToDictionary();

    /// <summary>Why a topic of the source is not copied.</summary>
    public static string Conflict(string topic) =>
        $"topic {topic} is not copied, because it exists here: leave it out with --exclude, "
        + "or delete it here if you do not need its records, after stopping the clients that would create it again";

    public static bool IsCompacted(IReadOnlyList<ConfigEntry> configs) => Compacts(ValueOf(configs, "cleanup.policy"));

    private static string? ValueOf(IReadOnlyList<ConfigEntry> configs, string name) =>
        configs.FirstOrDefault(entry => entry.Name == name)?.Value;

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
        && (topic.SourceClusterId, topic.SourceTopicId) == (source.ClusterId, source.Topic.Id)
            ? [.. Enumerable.Range(0, count).Select(at => topic.Partitions.ElementAtOrDefault(at)?.SwitchOffset ?? 0)]
            : null;

    private static long? NumberOf(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : null;
}

/// <summary>A topic on one of two clusters, and what that cluster knows of where it came from.</summary>
internal sealed record TopicSide(
    string? ClusterId, TopicMetadata Topic, MirroredTopic? Mirrored, string? SwitchKind = null);
