using FastLog.Protocol;

namespace FastLog.Client;

/// <summary>What a cluster copies, or has copied, from others.</summary>
/// <param name="Mirrors">Its mirrors, sorted by name.</param>
/// <param name="Topics">Their topics, and those that deleted mirrors have left.</param>
public sealed record MirrorListing(IReadOnlyList<MirrorDescription> Mirrors, IReadOnlyList<MirroredTopic> Topics);

/// <summary>A mirror of another cluster.</summary>
/// <param name="Name">Its name.</param>
/// <param name="BootstrapServers">Brokers of the source.</param>
/// <param name="SourceClusterId">The id that the source had when the mirror was created.</param>
/// <param name="Properties">The client properties for the source. The value of a secret is null.</param>
/// <param name="BytesPerSecond">What each broker may copy; 0 for no limit.</param>
/// <param name="IsPaused">Whether an operator has paused it.</param>
/// <param name="Notes">What those who run it keep with it.</param>
/// <param name="Topics">Its topics, sorted by name.</param>
public sealed record MirrorDescription(
    string Name,
    string BootstrapServers,
    string SourceClusterId,
    IReadOnlyDictionary<string, string?> Properties,
    long BytesPerSecond,
    bool IsPaused,
    IReadOnlyDictionary<string, string> Notes,
    IReadOnlyList<MirroredTopic> Topics)
{
    /// <summary>What its sync has found; nothing if no broker that answered runs it.</summary>
    public IReadOnlyList<MirrorComparison> Comparisons { get; init; } = [];
}

/// <summary>How one kind of thing in a copy compares with the source.</summary>
/// <param name="Part">The kind: topics, configs, starts, gaps, groups, acls or schemas; or source, for the connection.
/// </param>
/// <param name="AgeMs">How long ago the last complete comparison began; null before the first.</param>
/// <param name="Differences">What the sync could not repair or read.</param>
/// <param name="Pending">Why the latest comparison was not complete; null if it was.</param>
public sealed record MirrorComparison(string Part, long? AgeMs, IReadOnlyList<string> Differences, string? Pending)
{
    /// <summary>What the sync leaves as it is, but the operator should know before a switch.</summary>
    public IReadOnlyList<string> Notices { get; init; } = [];
}

/// <summary>A topic that is, or began as, a copy.</summary>
/// <param name="Name">Its name on both sides.</param>
/// <param name="SourceClusterId">The cluster that it comes from.</param>
/// <param name="SourceTopicId">Its id there; zero if the source has none.</param>
/// <param name="State">Mirroring, Paused, Switching or Switched.</param>
/// <param name="Partitions">Its partitions, by their number.</param>
public sealed record MirroredTopic(
    string Name,
    string SourceClusterId,
    Guid SourceTopicId,
    MirrorState State,
    IReadOnlyList<MirroredPartition> Partitions)
{
    /// <summary>Whether it still belongs to the source: its switch has not begun.</summary>
    public bool IsCopying => State is not (MirrorState.Switching or MirrorState.Switched);
}

/// <summary>How far the copy of a partition is. What nobody knows is null.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="State">Its state.</param>
public sealed record MirroredPartition(TopicAndPartition Partition, MirrorState State)
{
    /// <summary>Why it waits or has failed, and what to do.</summary>
    public string? Problem { get; init; }

    /// <summary>The high watermark of the copy.</summary>
    public long? EndOffset { get; init; }

    /// <summary>Below <see cref="EndOffset"/> while a transaction is open.</summary>
    public long? LastStableOffset { get; init; }

    /// <summary>The source's high watermark when it last answered.</summary>
    public long? SourceEndOffset { get; init; }

    /// <summary>For how long the copy has not been known to be complete.</summary>
    public long? LagMs { get; init; }

    /// <summary>Where the source's records end, once it is switched.</summary>
    public long? SwitchOffset { get; init; }

    /// <summary>The transactions that the switch aborted.</summary>
    public IReadOnlyList<(long ProducerId, long FirstOffset)> Aborted { get; init; } = [];

    /// <summary>Whether the log has passed over offsets, although neither cluster compacts the topic.</summary>
    internal bool MayHaveGaps { get; init; }

    /// <summary>How far the source is known to be beyond an offset. Only a partition that copies can say 0.</summary>
    public long? LagFrom(long? offset) => (SourceEndOffset - offset) switch
    {
        <= 0 => State == MirrorState.Mirroring ? 0 : null,
        var lag => lag,
    };
}

/// <summary>A topic that a mirror is to copy.</summary>
/// <param name="Topic">Its name, counts and configs here.</param>
/// <param name="SourceTopicId">Its id at the source; zero if the source has none.</param>
/// <param name="CutOffsets">To take over a topic that exists: up to where each partition equals the source's. The rest
/// is cut off.</param>
public sealed record NewMirroredTopic(NewTopic Topic, Guid SourceTopicId = default, long[]? CutOffsets = null)
{
    /// <summary>Whether nobody chose its replication factor, so that it gets more replicas as brokers join.</summary>
    internal bool HasDefaultFactor { get; init; }

    /// <summary>The <see cref="TopicMetadata.EarlierId"/> of the source's topic.</summary>
    internal Guid EarlierId { get; init; }
}

/// <summary>A change of a mirror. What is null stays as it is.</summary>
/// <param name="Action">What to do.</param>
public sealed record MirrorChange(MirrorAction Action)
{
    /// <summary>Brokers of the source.</summary>
    public string? BootstrapServers { get; init; }

    /// <summary>All client properties for the source.</summary>
    public IReadOnlyDictionary<string, string>? Properties { get; init; }

    /// <summary>What each broker may copy; 0 for no limit.</summary>
    public long? BytesPerSecond { get; init; }

    /// <summary>Notes to set, or with a null value to remove.</summary>
    public IEnumerable<KeyValuePair<string, string?>> Notes { get; init; } = [];

    /// <summary>The topics to add. Of those to switch, only the names count.</summary>
    public IEnumerable<NewMirroredTopic> Topics { get; init; } = [];

    /// <summary>Only checks whether it could be done.</summary>
    public bool ValidateOnly { get; init; }
}
