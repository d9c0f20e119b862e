namespace FastLog.Metadata.Images;

/// <summary>Topics that hold the cluster's own state.</summary>
public static class InternalTopics
{
    /// <summary>Groups and their committed offsets.</summary>
    public const string ConsumerOffsets = "__consumer_offsets";

    /// <summary>Transactional ids and what their transactions did.</summary>
    public const string TransactionState = "__transaction_state";

    /// <summary>What share groups have delivered and acknowledged.</summary>
    public const string ShareGroupState = "__share_group_state";

    /// <summary>The state of the schema registry. To clients it is a topic like any other, as in Kafka.</summary>
    public const string Schemas = "_schemas";

    /// <summary>The metadata log itself; no topic of the image, and nobody may create one of that name.</summary>
    public const string ClusterMetadata = "__cluster_metadata";

    /// <summary>The definitions and the catalog of Iceberg tables. To clients it is a topic like any other.</summary>
    internal const string Tables = "_fastlog_tables";

    /// <summary>
    /// The configuration of <see cref="ShareGroupState"/> from share.version 1 on. Its coordinators prune it:
    /// Kafka's updates build on each other, so compaction would lose acknowledgements.
    /// </summary>
    public static IReadOnlyList<(string Name, string Value)> PrunedShareState { get; } =
        [("retention.ms", "-1"), ("retention.bytes", "-1"), ("cleanup.policy", "delete")];

    /// <summary>Whether the topic of this name is written to by coordinators only.</summary>
    /// <param name="name">Name of a topic.</param>
    public static bool IsInternal(string name) => name is ConsumerOffsets or TransactionState or ShareGroupState;

    /// <summary>Whether <see cref="ShareGroupState"/> exists and is compacted.</summary>
    /// <param name="image">The cluster.</param>
    public static bool IsShareStateCompacted(MetadataImage image) => image.FindTopic(ShareGroupState)?.Overrides
        .GetValueOrDefault("cleanup.policy")?.Contains("compact", StringComparison.Ordinal) == true;
}
