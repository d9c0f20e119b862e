using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>Lets new topics, new partitions and configs follow the source. It never deletes a topic: a listing that
/// lacks one may only be stale.</summary>
internal sealed class TopicSync(MirrorLink link)
{
    private const int PartitionsAtOnceMax = 5_000;
    private const int ConfigsPerRoundMax = 100;

    // By the number of each slice of the topics: what went wrong with its configs when it last had its turn.
    private readonly Dictionary<long, List<string>> _configProblems = [];
    private long _roundsCount;

    /// <summary>Adds the topics and partitions that are missing, and returns the problems.</summary>
    public async Task<List<string>> FollowTopicsAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var problems = await MirrorLink.ForEachAsync(
            view.Followed.Where(topic => CountOf(topic) > topic.Partitions.Count),
            topic => link.Here.CreatePartitionsAsync(topic.Name, CountOf(topic), false, cancellationToken),
            cancellationToken).ConfigureAwait(false);
        var (absent, taken) = await FindMissingAsync(view, cancellationToken).ConfigureAwait(false);
        if (absent.Count > 0)
        {
            var (copies, _) = await PlanAsync(absent, view.Settings, [], cancellationToken).ConfigureAwait(false);
            problems.AddRange(await AddAsync(copies, view.Settings, cancellationToken).ConfigureAwait(false));
        }

        return [.. problems, .. taken.Select(topic => TopicRules.Conflict(topic.Name))];

        int CountOf(MirroredTopic topic) => view.SourceTopics[topic.Name].Partitions.Count;
    }

    /// <summary>The missing topics: those that can be created, and those whose name is taken here.</summary>
    public async Task<(List<TopicMetadata> Absent, List<TopicMetadata> Taken)> FindMissingAsync(
        MirrorView view, CancellationToken cancellationToken)
    {
        if (!view.Missing.Any())
        {
            return ([], []);
        }

        // The mirror is asked last, so that a topic that it has just got is not taken for another's.
        var here = await link.Here.ListTopicsAsync(cancellationToken).ConfigureAwait(false);
        var mirror = await link.Here.DescribeMirrorAsync(link.Name, cancellationToken).ConfigureAwait(false);
        var others = here.Select(topic => topic.Name).Except(mirror.Topics.Select(topic => topic.Name)).ToHashSet();
        var missing = view.Missing.ToLookup(topic => others.Contains(topic.Name));
        return ([.. missing[false]], [.. missing[true]]);
    }

    /// <summary>Copies the configs of the topics whose turn it is, and returns the problems of all.</summary>
    public async Task<List<string>> FollowConfigsAsync(MirrorView view, CancellationToken cancellationToken)
    {
        var slices = view.Followed.Chunk(ConfigsPerRoundMax).DefaultIfEmpty([]).ToArray();
        var turn = _roundsCount++ % slices.Length;
        _configProblems[turn] =
            await CopyConfigsAsync(slices[turn], view.Settings, cancellationToken).ConfigureAwait(false);
        return [.. _configProblems.Where(slice => slice.Key < slices.Length).SelectMany(slice => slice.Value)];
    }

    /// <summary>Copies the configs of some topics, and returns the problems.</summary>
    public async Task<List<string>> CopyConfigsAsync(
        IEnumerable<MirroredTopic> topics, MirrorSettings settings, CancellationToken cancellationToken)
    {
        var (names, keys) = (topics.Select(topic => topic.Name).ToList(), TopicRules.KeysOf(settings));
        var theirs = await link.Source.DescribeTopicConfigsAsync(names, keys, cancellationToken).ConfigureAwait(false);
        var ours = await link.Here.DescribeTopicConfigsAsync(names, keys, cancellationToken).ConfigureAwait(false);
        return await MirrorLink.ForEachAsync(names, CopyAsync, cancellationToken).ConfigureAwait(false);

        async Task CopyAsync(string name)
        {
            // Asked for alone, a topic that was left out says why.
            var there = theirs.GetValueOrDefault(name)
                ?? await ConfigsAsync(link.Source, name, cancellationToken).ConfigureAwait(false);
            var here = ours.GetValueOrDefault(name)
                ?? await ConfigsAsync(link.Here, name, cancellationToken).ConfigureAwait(false);
            var wanted = TopicRules.Configs(there, settings);
            if (TopicRules.Changes(wanted, here) is { Count: > 0 } changes)
            {
                await link.Here
                    .IncrementalAlterConfigsAsync(ConfigResourceType.Topic, name, changes, false, cancellationToken)
                    .ConfigureAwait(false);
            }

            if (TopicRules.CannotCompact(wanted, here))
            {
                throw new KafkaException(
                    ErrorCode.InvalidConfig,
                    $"topic {name} is compacted at the source and tiered here, so it keeps all records: "
                    + "delete it here, and it is copied again");
            }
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
        var brokers = await link.Here.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        ConcurrentDictionary<string, IReadOnlyList<ConfigEntry>> configs = [];
        var problems = await MirrorLink.ForEachAsync(
            topics.Select(topic => topic.Name),
            async name =>
                configs[name] = await ConfigsAsync(link.Source, name, cancellationToken).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false);
        var copies = topics.ConvertAll(topic =>
        {
            var source = configs.GetValueOrDefault(topic.Name, []);
            return cuts.TryGetValue(topic.Name, out var offsets)
                ? new(new(topic.Name, offsets.Length) { Configs = TopicRules.RetentionOf(source, settings) }, topic.Id)
                {
                    CutOffsets = offsets,
                }
                : TopicRules.CopyOf(topic, source, settings, brokers.Count);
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
}
