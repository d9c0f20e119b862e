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

    /// <summary>It is not made, or lacks records of its snapshots.</summary>
    Failed,
}

/// <summary>What <c>cluster restore</c> prints.</summary>
internal sealed record RestoreReport(
    bool Executed,
    ListedCluster From,
    IReadOnlyList<RestoredConfig> BrokerConfigs,
    IReadOnlyList<TopicReport> Topics,
    IReadOnlyList<string> UnnamedFolders,
    IReadOnlyList<string> NotRestored,
    IReadOnlyList<PartReport> Parts,
    bool ReadOnly)
{
    /// <summary>Whether something could not be done.</summary>
    public bool HasFailures() => Topics.Any(topic => topic.State == RestoreState.Failed)
        || BrokerConfigs.Any(config => config.Error != null)
        || Parts.Any(part => part.Errors.Count > 0);
}

/// <summary>What became of the schemas, the ACLs, or another part of a cluster that is no topic.</summary>
internal sealed record PartReport(string Name)
{
    /// <summary>How many the store has.</summary>
    public int SavedCount { get; set; }

    /// <summary>How many of them this run adds, or would add.</summary>
    public int RestoredCount { get; set; }

    /// <summary>What is different from before.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>Why some are not back.</summary>
    public List<string> Errors { get; } = [];

    /// <summary>Runs a step, and notes why it fails.</summary>
    public async Task TryAsync(Func<Task> stepAsync)
    {
        if (await RestoreJob.TryAsync(stepAsync).ConfigureAwait(false) is { } error)
        {
            Errors.Add(error);
        }
    }

    /// <summary>The same for a step that adds so many.</summary>
    public Task AddAsync(int count, Func<Task> stepAsync) => count == 0 ? Task.CompletedTask : TryAsync(async () =>
    {
        await stepAsync().ConfigureAwait(false);
        RestoredCount += count;
    });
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
