using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations.Mirrors;

/// <summary>A mirror and the topics of its source, at one moment.</summary>
/// <param name="Mirror">The mirror.</param>
/// <param name="SourceTopics">All topics that the source shows, by name.</param>
public sealed record MirrorView(MirrorDescription Mirror, IReadOnlyDictionary<string, TopicMetadata> SourceTopics)
{
    /// <summary>What the mirror follows.</summary>
    public MirrorSettings Settings { get; } = MirrorSettings.In(Mirror.Notes);

    /// <summary>The topics whose configs and partition counts follow. The retention of a recreated or restored source
    /// must not delete the only copy, and only partitions that copy rule that out.</summary>
    public IEnumerable<MirroredTopic> Followed => Copying.Where(topic => HasSource(topic)
        && topic.Partitions.All(partition => partition.State == MirrorState.Mirroring));

    /// <summary>The source's topics that the mirror should have and does not.</summary>
    public IEnumerable<TopicMetadata> Missing => SourceTopics.Values
        .ExceptBy(Mirror.Topics.Where(IsAccountedFor).Select(topic => topic.Name), topic => topic.Name)
        .Where(topic => Concerns(topic.Name) && Settings.Selects(topic) && !Copies.IsFromHere(topic.Name));

    /// <summary>The timestamp from before the first question to the source.</summary>
    internal long ReadAt { get; init; }

    internal SourceCopies Copies { get; init; } = SourceCopies.None;

    /// <summary>Whether it copies a topic that the source has taken over from this cluster.</summary>
    internal bool IsReversed => Mirror.Topics.Any(topic => topic.IsCopying && Copies.WasSwitched(topic.Name));

    /// <summary>The topics that a command is about; none for all.</summary>
    internal IReadOnlyCollection<string> Names { get; init; } = [];

    internal IEnumerable<MirroredTopic> Copying => Mirror.Topics.Where(one => one.IsCopying && Concerns(one.Name));

    /// <summary>The topics that keep a comparison from being complete, because nothing follows for them yet.</summary>
    internal IEnumerable<Difference> Unready => Copying.Select(topic => topic.Name)
        .Except(Followed.Where(HasAllPartitions).Select(topic => topic.Name))
        .Concat(Missing.Select(topic => topic.Name))
        .Select(name => new Difference(
            $"not all partitions of topic {name} are being mirrored", DifferenceKind.Pending));

    /// <summary>Whether the source still has the topic that was copied, as far as its id tells.</summary>
    public bool HasSource(MirroredTopic topic) => SourceTopics.TryGetValue(topic.Name, out var there)
        && (there.HasOrHadId(topic.SourceTopicId) || there.Id == Guid.Empty || topic.SourceTopicId == Guid.Empty);

    internal bool Concerns(string topic) => Names.Count == 0 || Names.Contains(topic);

    // A switched topic does not stand for another one that the source has created under its name.
    private bool IsAccountedFor(MirroredTopic topic) =>
        topic.IsCopying || HasSource(topic) || Copies.WasSwitched(topic.Name);

    private bool HasAllPartitions(MirroredTopic topic) =>
        topic.Partitions.Count >= SourceTopics[topic.Name].Partitions.Count;
}
