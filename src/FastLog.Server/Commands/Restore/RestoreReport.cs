using FastLog.Tiering.Restore;

namespace FastLog.Server.Commands.Restore;

/// <summary>What became of a topic.</summary>
internal enum RestoreState
{
    /// <summary>It is made with its uploaded records, or would be.</summary>
    Restored,

    /// <summary>It was not tiered, so it is made without records, or would be.</summary>
    Empty,

    /// <summary>It is there already, and stays as it is.</summary>
    Exists,

    /// <summary>It is not made.</summary>
    Failed,
}

/// <summary>What <c>cluster restore</c> prints.</summary>
internal sealed record RestoreReport(
    bool Executed,
    ListedCluster From,
    IReadOnlyList<RestoredConfig> BrokerConfigs,
    IReadOnlyList<TopicReport> Topics,
    IReadOnlyList<string> UnnamedFolders)
{
    /// <summary>What no store holds.</summary>
    public IReadOnlyList<string> NotRestored { get; } =
    [
        "records that were not uploaded yet; new records get their offsets",
        "groups and their offsets, share groups, and transactions",
        "ACLs, users, tokens, quotas, secrets and the configs of single brokers",
        "schemas: import them with their old ids before anybody registers one",
    ];

    /// <summary>Whether something could not be done.</summary>
    public bool HasFailures() =>
        Topics.Any(topic => topic.State == RestoreState.Failed) || BrokerConfigs.Any(config => config.Error != null);
}

/// <summary>A config of all brokers that is set, and why not if it is not.</summary>
internal sealed record RestoredConfig(string Name, string Value, string? Error);

/// <summary>A topic, and what its partitions get from the store.</summary>
internal sealed record TopicReport(string Name, RestoreState State, int PartitionsCount, int ReplicationFactor)
{
    /// <summary>Empty unless its folder was read.</summary>
    public IReadOnlyList<PartitionReport> Partitions { get; init; } = [];

    /// <summary>What is different from before.</summary>
    public IReadOnlyList<string> Notes { get; init; } = [];

    /// <summary>Why it is not made.</summary>
    public string? Error { get; init; }
}

/// <summary>The offsets that a partition gets back, and those that damage costs.</summary>
internal sealed record PartitionReport(
    int Partition,
    long StartOffset,
    long EndOffset,
    int SegmentsCount,
    long SizeInBytes,
    IReadOnlyList<OffsetRange> LeftOut)
{
    /// <summary>What is shown of a chain.</summary>
    public static PartitionReport Of(SegmentChain chain, int partition) => new(
        partition,
        chain.Log.StartOffset,
        chain.Log.EndOffset,
        chain.Log.Segments.Count,
        chain.Log.SizeInBytes,
        chain.LeftOut);
}

/// <summary>What <c>--list</c> prints.</summary>
internal sealed record ClusterList(IReadOnlyList<ListedCluster> Clusters)
{
    /// <summary>Those of a store.</summary>
    public static ClusterList Of(StoreContents contents) => new([.. contents.Clusters.Select(ListedCluster.Of)]);
}

/// <summary>A cluster that a store knows of. All but its id and the error is null if its manifest is damaged.</summary>
internal sealed record ListedCluster(
    string Id, string? ClusterId, long? WrittenAtMs, int? TopicsCount, int? TieredTopicsCount, string? Error)
{
    /// <summary>What is shown of one.</summary>
    public static ListedCluster Of(FoundCluster found) => new(
        $"{found.Id:N}",
        found.Manifest?.ClusterId,
        found.Manifest?.TimeMs,
        found.Manifest?.Topics.Count,
        found.Manifest?.Topics.Count(topic => topic.FolderId is not null),
        found.Problem);
}
