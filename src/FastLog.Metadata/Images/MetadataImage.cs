using System.Collections.Immutable;
using System.Collections.ObjectModel;

namespace FastLog.Metadata.Images;

/// <summary>
/// All that the metadata log says up to one offset. Immutable: a reader takes one image and sees one state of the
/// cluster, whatever is appended meanwhile. Look-ups allocate nothing.
/// </summary>
public sealed class MetadataImage
{
    private readonly BrokerImage[] _brokers;

    internal MetadataImage(
        string clusterId,
        long lastOffset,
        int lastEpoch,
        TopicTable topics,
        BrokerImage[] brokers,
        IReadOnlyDictionary<string, short> features,
        IReadOnlyDictionary<ConfigResource, IReadOnlyDictionary<string, string>> configs,
        long nextProducerId)
    {
        ClusterId = clusterId;
        LastOffset = lastOffset;
        LastEpoch = lastEpoch;
        TopicTable = topics;
        _brokers = brokers;
        Features = features;
        Configs = configs;
        NextProducerId = nextProducerId;
    }

    /// <summary>The cluster's id: 22 characters of base64url.</summary>
    public string ClusterId { get; }

    /// <summary>Offset of the last record in the image, -1 for none. ApiVersions shows it as the features'
    /// epoch.</summary>
    public long LastOffset { get; }

    /// <summary>Epoch of the controller that wrote that record, -1 for none.</summary>
    public int LastEpoch { get; }

    /// <summary>Every topic, in the order of their names.</summary>
    public IEnumerable<TopicImage> Topics => TopicTable.ByName.Values;

    /// <summary>How many topics there are.</summary>
    public int TopicsCount => TopicTable.ByName.Count;

    /// <summary>Every registered broker, fenced ones too, by ascending id.</summary>
    public ReadOnlySpan<BrokerImage> Brokers => _brokers;

    /// <summary>Every registered controller, by ascending id.</summary>
    public IReadOnlyList<ControllerImage> Controllers { get; init; } = [];

    /// <summary>Finalised feature levels; a feature that is not there is at level 0.</summary>
    public IReadOnlyDictionary<string, short> Features { get; }

    /// <summary>Configuration of what is no topic: brokers, groups, client metrics.</summary>
    public IReadOnlyDictionary<ConfigResource, IReadOnlyDictionary<string, string>> Configs { get; }

    /// <summary>The first producer id that nobody has been given yet.</summary>
    public long NextProducerId { get; }

    /// <summary>The folder of the object store that describes the cluster; null until a topic is tiered.</summary>
    public RemoteFolder? ClusterFolder { get; init; }

    /// <summary>Folders of the object store that no topic uses any more, until they are empty.</summary>
    public ImmutableList<RemoteFolder> RetiredFolders { get; init; } = [];

    /// <summary>Those of them that may be emptied now, because no deleted topic can come back with them.</summary>
    public IEnumerable<RemoteFolder> UnwantedFolders =>
        RetiredFolders.Except(Deletions.Restorable.Select(one => one.Topic!.Remote?.Folder).OfType<RemoteFolder>());

    /// <summary>The deleted topics that can be restored, or have been.</summary>
    public Deletions Deletions { get; init; } = Deletions.None;

    /// <summary>The ids of the topics that were last purged, so that nothing of them is to stay on any disk. A topic
    /// that is back after a loss of metadata is not among them.</summary>
    public IEnumerable<Guid> PurgedTopicIds =>
        Deletions.PurgedIds.Where(id => FindTopic(id) is null && Deletions.Find(id) is null);

    /// <summary>The mirrors of other clusters, by their ids.</summary>
    public ImmutableSortedDictionary<Guid, MirrorImage> Mirrors { get; init; } =
        ImmutableSortedDictionary<Guid, MirrorImage>.Empty;

    /// <summary>Who changed what. A snapshot that Kafka or an earlier release writes lacks it.</summary>
    public ChangeHistory Changes { get; init; } = ChangeHistory.Empty;

    /// <summary>Records about who may do what. Another object only when one has changed.</summary>
    internal KeptRecords Kept { get; init; } = KeptRecords.None;

    /// <summary>Where an operator has set <c>min.insync.replicas</c>, among the places where the cluster also stores
    /// one by itself. Kafka and earlier releases forget this, and the value then counts as the cluster's.</summary>
    internal ImmutableHashSet<ConfigResource> ChosenMinimums { get; init; } = [];

    /// <summary>The <see cref="ConfigAuthor"/> of configs. Kafka and earlier releases record none.</summary>
    internal ImmutableDictionary<(ConfigResource, string Key), string> ConfigAuthors { get; init; } = [];

    internal TopicTable TopicTable { get; }

    /// <summary>The image before the first record.</summary>
    /// <param name="clusterId">The cluster's id.</param>
    public static MetadataImage Empty(string clusterId) => new(
        clusterId,
        lastOffset: -1,
        lastEpoch: -1,
        TopicTable.Empty,
        [],
        ReadOnlyDictionary<string, short>.Empty,
        ReadOnlyDictionary<ConfigResource, IReadOnlyDictionary<string, string>>.Empty,
        nextProducerId: 0);

    /// <summary>The topic of that name, or null.</summary>
    /// <param name="name">Name of the topic.</param>
    public TopicImage? FindTopic(string name) => TopicTable.ByName.GetValueOrDefault(name);

    /// <summary>The topic of that id, or null.</summary>
    /// <param name="id">Id of the topic.</param>
    public TopicImage? FindTopic(Guid id) => TopicTable.ById.GetValueOrDefault(id);

    /// <summary>The partition, or null if the topic or the partition is unknown.</summary>
    /// <param name="topic">Name of the topic.</param>
    /// <param name="partition">Index of the partition.</param>
    public PartitionImage? FindPartition(string topic, int partition) => FindTopic(topic)?.FindPartition(partition);

    /// <summary>Every partition, in the order of their topics' names and their indexes.</summary>
    public IEnumerable<(TopicImage Topic, int Index, PartitionImage Partition)> AllPartitions()
    {
        foreach (var topic in Topics)
        {
            for (var index = 0; index < topic.PartitionsCount; index++)
            {
                yield return (topic, index, topic.Partitions[index]);
            }
        }
    }

    /// <summary>The <see cref="ConfigAuthor"/> of a config; null if it has none.</summary>
    public string? ConfigAuthorOf(ConfigResource resource, string key) =>
        ConfigAuthors.GetValueOrDefault((resource, key));

    /// <summary>The mirror of that name, or null.</summary>
    public MirrorImage? FindMirror(string name) => Mirrors.Values.FirstOrDefault(mirror => mirror.Name == name);

    /// <summary>The broker of that id, or null.</summary>
    /// <param name="id">The broker's node.id.</param>
    public BrokerImage? FindBroker(int id)
    {
        var low = 0;
        var high = _brokers.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) >>> 1;
            var found = _brokers[middle].Id;
            if (found == id)
            {
                return _brokers[middle];
            }
            if (found < id)
            {
                low = middle + 1;
            }
            else
            {
                high = middle - 1;
            }
        }
        return null;
    }

    /// <summary>The configuration of a resource that is no topic; empty if nothing was ever set.</summary>
    /// <param name="resource">The resource.</param>
    public IReadOnlyDictionary<string, string> FindConfigs(ConfigResource resource) =>
        Configs.TryGetValue(resource, out var configs) ? configs : TopicImage.NoOverrides;
}
