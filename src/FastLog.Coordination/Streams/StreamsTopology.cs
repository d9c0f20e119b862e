using FastLog.Coordination.Groups;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using static FastLog.Protocol.Messages.StreamsGroupTopologyValue;

namespace FastLog.Coordination.Streams;

/// <summary>Which topics an application reads and writes, by subtopology. Does not change.</summary>
internal sealed class StreamsTopology
{
    /// <summary>Far more than applications have. It bounds the work of one heartbeat.</summary>
    public const int SubtopologiesMax = 5_000;

    private readonly Dictionary<string, string> _readers = new(StringComparer.Ordinal);

    /// <summary>Copies the topology of a heartbeat or of a record; both have the same bytes.</summary>
    /// <exception cref="ProtocolException">A text is too long to be stored.</exception>
    public StreamsTopology(IMessageStruct message)
    {
        VersionPrefixed.Decode(Value, VersionPrefixed.ToArray(message, 0));
        // Kafka Streams numbers them, as a rule from the sources on.
        Subtopologies =
        [
            .. Value.Subtopologies.OrderBy(part => part.SubtopologyId.Length)
                .ThenBy(part => part.SubtopologyId, StringComparer.Ordinal),
        ];
        foreach (var part in Subtopologies)
        {
            foreach (var topic in InputsOf(part))
            {
                _readers[topic] = part.SubtopologyId;
            }
        }
    }

    /// <summary>The topology as it is stored; not to be changed.</summary>
    public StreamsGroupTopologyValue Value { get; } = new();

    public int Epoch => Value.Epoch;

    public IReadOnlyList<Subtopology> Subtopologies { get; }

    /// <summary>The repartition and changelog topics.</summary>
    public IEnumerable<TopicInfo> InternalTopics =>
        Subtopologies.SelectMany(part => part.RepartitionSourceTopics.Concat(part.StateChangelogTopics));

    /// <summary>The topics that a subtopology consumes, each once.</summary>
    public static IEnumerable<string> InputsOf(Subtopology part) =>
        part.SourceTopics.Union(part.RepartitionSourceTopics.Select(topic => topic.Name));

    /// <summary>The id of the subtopology that consumes the topic, or null.</summary>
    public string? ReaderOf(string topic) => _readers.GetValueOrDefault(topic);

    /// <summary>Whether the other is the same but for the order of its subtopologies.</summary>
    public bool IsLike(StreamsTopology other) => Epoch == other.Epoch
        && Subtopologies.Count == other.Subtopologies.Count
        && Subtopologies.Zip(other.Subtopologies).All(pair =>
            VersionPrefixed.ToArray(pair.First, 0).AsSpan().SequenceEqual(VersionPrefixed.ToArray(pair.Second, 0)));

    /// <summary>Changes when one of the topics is created, is deleted, grows or moves to other racks.</summary>
    public long HashOf(IGroupTopics topics) =>
        MetadataHash.OfGroup(_readers.Keys.Concat(InternalTopics.Select(topic => topic.Name)), topics);

    /// <summary>Why no topics could make the topology run; null if some could.</summary>
    public string? WhyInvalid()
    {
        if (Epoch < 0 || Subtopologies.Count > SubtopologiesMax)
        {
            return Epoch < 0
                ? "Topology epoch must be non-negative."
                : $"The topology has more than {SubtopologiesMax} subtopologies.";
        }

        if (Subtopologies.DistinctBy(part => part.SubtopologyId).Count() < Subtopologies.Count)
        {
            return "Two subtopologies have the same id.";
        }

        if (Subtopologies.Select(WhyInvalid).FirstOrDefault(reason => reason is not null) is { } invalid)
        {
            return invalid;
        }

        var counts = RepartitionCounts(static _ => 1);
        return Subtopologies.SelectMany(part => part.RepartitionSourceTopics)
            .Where(topic => !counts.ContainsKey(topic.Name))
            .Select(topic => $"Failed to compute the number of partitions of repartition topic {topic.Name}: no "
                + "subtopology writes to it, or it is part of a loop.")
            .FirstOrDefault();
    }

    /// <summary>
    /// The partitions of each repartition topic: as many as it asks for, or else as the largest input of the first
    /// subtopology that writes to it. A topic that nothing leads to is left out.
    /// </summary>
    /// <param name="countOfSource">The partitions of a source topic.</param>
    public Dictionary<string, int> RepartitionCounts(Func<string, int> countOfSource)
    {
        var counts = new Dictionary<string, int>(StringComparer.Ordinal);
        foreach (var topic in Subtopologies.SelectMany(part => part.RepartitionSourceTopics))
        {
            if (topic.Partitions > 0)
            {
                counts[topic.Name] = topic.Partitions;
            }
        }

        // Kafka goes through all subtopologies in rounds, and their order decides. Here the order is the same, but one
        // is looked at again only when an input has got its count: a long chain must not hold up the shard.
        var indexes = Enumerable.Range(0, Subtopologies.Count);
        var readers = indexes
            .SelectMany(index => Subtopologies[index].RepartitionSourceTopics, (index, topic) => (topic.Name, index))
            .ToLookup(pair => pair.Name, pair => pair.index);
        var due = new PriorityQueue<int, (int Round, int Index)>(indexes.Select(index => (index, (0, index))));
        var isDone = new bool[Subtopologies.Count];
        while (due.TryDequeue(out var next, out var at))
        {
            if (isDone[next] || LargestInputOf(Subtopologies[next]) is not (> 0 and var count))
            {
                continue;
            }

            isDone[next] = true;
            foreach (var sink in Subtopologies[next].RepartitionSinkTopics)
            {
                foreach (var reader in counts.TryAdd(sink, count) ? readers[sink] : [])
                {
                    due.Enqueue(reader, (reader > next ? at.Round : at.Round + 1, reader));
                }
            }
        }

        return counts;

        int LargestInputOf(Subtopology part) => part.SourceTopics.Select(countOfSource)
            .Concat(part.RepartitionSourceTopics.Select(topic => counts.GetValueOrDefault(topic.Name)))
            .DefaultIfEmpty().Max();
    }

    private static string? WhyInvalid(Subtopology part)
    {
        if (part.StateChangelogTopics.FirstOrDefault(topic => topic.Partitions != 0) is { } changelog)
        {
            return $"Changelog topic {changelog.Name} must have an undefined partition count, but it is set to "
                + $"{changelog.Partitions}.";
        }

        if (part.RepartitionSourceTopics.FirstOrDefault(topic => topic.Partitions < 0) is { } repartition)
        {
            return $"Repartition topic {repartition.Name} has a negative partition count.";
        }

        if (!InputsOf(part).Any())
        {
            return $"No source topics found for subtopology {part.SubtopologyId}.";
        }

        return part.CopartitionGroups.All(group =>
            group.SourceTopics.All(index => (uint)index < part.SourceTopics.Count)
            && group.RepartitionSourceTopics.All(index => (uint)index < part.RepartitionSourceTopics.Count))
            ? null
            : $"A copartition group of subtopology {part.SubtopologyId} names a topic that it does not read.";
    }
}
