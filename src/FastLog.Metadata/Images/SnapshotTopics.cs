using FastLog.Configs;

namespace FastLog.Metadata.Images;

/// <summary>Which topics are copied to the object store as snapshots, and where to.</summary>
public static class SnapshotTopics
{
    /// <summary>Whether a topic holds schemas, group offsets or queue positions. These always have snapshots.</summary>
    public static bool IsState(string topic) =>
        topic is InternalTopics.Schemas or InternalTopics.ConsumerOffsets or InternalTopics.ShareGroupState;

    /// <summary>Whether a topic with these values of its own has snapshots.</summary>
    public static bool Includes(string topic, IReadOnlyDictionary<string, string> values) =>
        IsState(topic) || TieringRules.AsksForSnapshots(values);

    /// <summary>Where a topic's snapshots lie; null if it has none.</summary>
    public static RemoteFolder? FolderOf(MetadataImage image, Guid topicId) =>
        image.ClusterFolder is { } own && image.FindTopic(topicId) is { } topic && Includes(topic.Name, topic.Overrides)
            ? FolderOf(own, topic.Name, topicId)
            : null;

    /// <summary>It lies in the cluster's own folder, so a restored cluster never changes what it came from.</summary>
    public static RemoteFolder FolderOf(RemoteFolder cluster, string topic, Guid topicId) =>
        new(topicId, $"{cluster.Prefix}snapshots/{topic}");
}
