using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Lets new topics and new partitions follow the source. It never deletes a topic: a listing that lacks
/// one may only be stale.</summary>
internal sealed class TopicSync(MirrorLink link)
{
    private const int PartitionsAtOnceMax = 5_000;

    public async Task<Comparison> CompareAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var differences = TopicRules.Compare(view, await FindTakenAsync(view, cancellationToken).ConfigureAwait(false));
        return new Comparison(differences, ApplyAsync);

        async Task<List<Difference>> ApplyAsync()
        {
            var repairs = differences.OfType<TopicDifference>().ToLookup(one => one.IsAbsent, one => one.Topic);
            var problems = await MirrorLink.ForEachAsync(
                repairs[false],
                topic => link.Here.CreatePartitionsAsync(topic.Name, topic.Partitions.Count, false, cancellationToken),
                cancellationToken).ConfigureAwait(false);
            if (repairs[true].ToList() is [_, ..] absent)
            {
                var (copies, _) = await PlanAsync(absent, view.Settings, [], cancellationToken).ConfigureAwait(false);
                problems.AddRange(await AddAsync(copies, view.Settings, cancellationToken).ConfigureAwait(false));
            }

            await link.NoteAsync(ChangedRoutes(view), cancellationToken).ConfigureAwait(false);
            return [.. differences.Where(one => one is not TopicDifference), .. Difference.Of(problems)];
        }
    }

    /// <summary>The copies of some topics, also of those whose configs cannot be read. Those that exist here have
    /// offsets to be cut at.</summary>
    public async Task<(List<NewMirroredTopic> Copies, List<string> Problems)> PlanAsync(
        List<TopicMetadata> topics,
        MirrorSettings settings,
        Dictionary<string, long[]> cuts,
        CancellationToken cancellationToken)
    {
        // A broker that is down counts, as it will be back.
        var brokersCount = (await link.Here.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false))
            .Count(broker => !broker.IsCordoned);
        ConcurrentDictionary<string, IReadOnlyList<ConfigEntry>> configs = [];
        var problems = await MirrorLink.ForEachAsync(
            topics.Select(topic => topic.Name).Where(_ => settings.TopicConfigs),
            async name =>
                configs[name] = await ConfigsAsync(link.Source, name, cancellationToken).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        var copies = topics.ConvertAll(topic =>
        {
            var source = configs.GetValueOrDefault(topic.Name, []);
            var copy = cuts.TryGetValue(topic.Name, out var offsets)
                ? new(new(topic.Name, offsets.Length) { Configs = TopicRules.RetentionOf(source, settings) }, topic.Id)
                {
                    CutOffsets = offsets,
                }
                : TopicRules.CopyOf(topic, source, settings, brokersCount);
            return copy with { EarlierId = topic.EarlierId };
        });
        return (copies, problems);
    }

    /// <summary>Starts to copy topics, and returns the problems.</summary>
    public async Task<List<string>> AddAsync(
        List<NewMirroredTopic> copies, MirrorSettings settings, CancellationToken cancellationToken)
    {
        List<KafkaException> failures = [];
        var partitionsCount = 0;
        foreach (var some in copies.ToLookup(
            copy => (partitionsCount += copy.Topic.PartitionsCount) / PartitionsAtOnceMax))
        {
            var refused = await AddAsync(some).ConfigureAwait(false);
            failures.AddRange(refused.Values.Where(failure => failure.ErrorCode != ErrorCode.InvalidConfig));

            // A config that this cluster refuses must not keep the records away.
            var plain = some
                .Where(copy => refused.GetValueOrDefault(copy.Topic.Name)?.ErrorCode == ErrorCode.InvalidConfig)
                .Select(copy => TopicRules.WithoutSourceConfigs(copy, settings)).ToList();
            failures.AddRange(plain.Count > 0 ? (await AddAsync(plain).ConfigureAwait(false)).Values : []);
        }

        // The command that creates a mirror and the broker that syncs it may both add a topic.
        return [.. failures.Where(e => e.ErrorCode != ErrorCode.TopicAlreadyExists).Select(e => e.Message)];

        Task<IReadOnlyDictionary<string, KafkaException>> AddAsync(IEnumerable<NewMirroredTopic> topics) =>
            link.Here.AlterMirrorAsync(link.Name, new(MirrorAction.AddTopics) { Topics = topics }, cancellationToken);
    }

    public static Task<IReadOnlyList<ConfigEntry>> ConfigsAsync(
        AdminClient admin, string topic, CancellationToken cancellationToken) =>
        admin.DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken);

    /// <summary>Some configs of each of many topics.</summary>
    /// <exception cref="KafkaException">Those of one topic cannot be read.</exception>
    public static async Task<Dictionary<string, IReadOnlyList<ConfigEntry>>> ConfigsAsync(
        AdminClient admin, IEnumerable<string> topics, IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        var names = topics.Distinct().ToList();
        var configs = names.Count > 0
            ? await admin.DescribeTopicConfigsAsync(names, keys, cancellationToken).ConfigureAwait(false)
            : [];
        foreach (var name in names.FindAll(name => !configs.ContainsKey(name)))
        {
            // Asked for alone, a topic that was left out says why.
            configs[name] = await ConfigsAsync(admin, name, cancellationToken).ConfigureAwait(false);
        }

        return configs;
    }

    private static IEnumerable<KeyValuePair<string, string?>> ChangedRoutes(MirrorView view)
    {
        // The route of a topic that the source has lost stays, since the copy still came that way.
        var noted = MirrorNotes.Routes.Of(view.Mirror);
        return from topic in view.Copying.Where(view.HasSource)
               let route = view.Copies.RouteOf(topic.Name)
               where route != noted.GetValueOrDefault(topic.Name, "")
               select MirrorNotes.Routes.Set(topic.Name, route.Length > 0 ? route : null);
    }

    /// <summary>The topics here that the mirror does not copy, if it lacks any of the source's.</summary>
    private async Task<HashSet<string>> FindTakenAsync(MirrorView view, CancellationToken cancellationToken)
    {
        if (!view.Missing.Any())
        {
            return [];
        }

        // The mirror is asked last, so that a topic that it has just got is not taken for another's.
        var here = await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var mirror = await link.Here.DescribeMirrorAsync(link.Name, cancellationToken).ConfigureAwait(false);
        var copying = mirror.Topics.Where(topic => topic.IsCopying).Select(topic => topic.Name);
        return [.. here.Select(topic => topic.Name).Except(copying)];
    }
}
