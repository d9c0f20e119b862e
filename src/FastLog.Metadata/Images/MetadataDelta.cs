namespace FastLog.Metadata.Images;

/// <summary>What one batch of metadata records changed.</summary>
public sealed class MetadataDelta
{
    internal MetadataDelta(
        MetadataImage before,
        MetadataImage after,
        IReadOnlyCollection<Guid> touchedTopicIds,
        IReadOnlyCollection<ConfigResource> changedConfigs)
    {
        Before = before;
        After = after;
        TouchedTopicIds = touchedTopicIds;
        ChangedConfigs = changedConfigs;
    }

    /// <summary>The image before the records.</summary>
    public MetadataImage Before { get; }

    /// <summary>The image after the records.</summary>
    public MetadataImage After { get; }

    /// <summary>Ids of all topics made, changed (partitions or configuration) or removed.</summary>
    public IReadOnlyCollection<Guid> TouchedTopicIds { get; }

    /// <summary>What other than topics was configured anew.</summary>
    public IReadOnlyCollection<ConfigResource> ChangedConfigs { get; }

    /// <summary>Whether a broker, or all of them, was configured anew.</summary>
    public bool BrokerConfigsChanged => ChangedConfigs.Any(resource => resource.Type == ConfigResourceType.Broker);

    /// <summary>Topics that were there and are there no more, as they were.</summary>
    public IEnumerable<TopicImage> RemovedTopics =>
        TouchedTopicIds.Where(id => After.FindTopic(id) is null).Select(Before.FindTopic).OfType<TopicImage>();

    /// <summary>Ids of the topics that are gone for good: removed without being kept, or purged.</summary>
    public IEnumerable<Guid> ErasedTopicIds => RemovedTopics.Select(topic => topic.Id)
        .Concat(Before.Deletions == After.Deletions ? [] : Before.Deletions.All.Select(deletion => deletion.Id))
        .Where(id => After.Deletions.Find(id) is null);

    /// <summary>Whether a deleted topic was restored.</summary>
    public bool HasRestoredTopics => !After.Deletions.IsEmpty
        && TouchedTopicIds.Any(id => Before.FindTopic(id) is null && After.Deletions.Before(id).Any());

    /// <summary>Replicas that a reassignment took away; a snapshot tells of none.</summary>
    public IReadOnlyList<RemovedReplica> RemovedReplicas { get; init; } = [];

    /// <summary>The keys of all <see cref="KeptRecords"/> that were made, changed or removed.</summary>
    internal IReadOnlyList<string> TouchedKeptKeys { get; init; } = [];

    /// <summary>Whether a snapshot replaced the image, instead of records changing it.</summary>
    public bool IsFromSnapshot { get; private init; }

    /// <summary>All that may differ between two images of which nobody knows the records between them.</summary>
    internal static MetadataDelta Between(MetadataImage before, MetadataImage after) => new(
        before,
        after,
        [.. before.Topics.Concat(after.Topics).Select(topic => topic.Id).Distinct()],
        [.. before.Configs.Keys.Union(after.Configs.Keys).Where(resource => !HasSame(before, after, resource))])
    {
        IsFromSnapshot = true,
        TouchedKeptKeys = [.. before.Kept.Keys.Union(after.Kept.Keys)],
    };

    /// <summary>The kept records of one kind that differ, as they were and as they are. Null stands for none.</summary>
    internal IEnumerable<(TRecord? Before, TRecord? After)> ChangesOf<TRecord>()
        where TRecord : class => TouchedKeptKeys
        .Select(key => (Before: Before.Kept.Find(key) as TRecord, After: After.Kept.Find(key) as TRecord))
        .Where(change => change.Before != change.After);

    private static bool HasSame(MetadataImage before, MetadataImage after, ConfigResource resource)
    {
        var (old, now) = (before.FindConfigs(resource), after.FindConfigs(resource));
        return old.Count == now.Count && old.All(pair => now.GetValueOrDefault(pair.Key) == pair.Value);
    }
}

/// <summary>A broker that a partition was moved away from.</summary>
public readonly record struct RemovedReplica(Guid TopicId, int Index, int BrokerId);
