using System.Collections.Immutable;

namespace FastLog.Metadata.Images;

/// <summary>Where a topic is copied from, or was. Immutable.</summary>
/// <param name="MirrorId">Its mirror, which may be deleted once the topic is switched.</param>
/// <param name="SourceClusterId">The cluster of its source.</param>
/// <param name="SourceTopicId">Its id there; zero where that cluster has no topic ids.</param>
public sealed record TopicMirror(Guid MirrorId, string SourceClusterId, Guid SourceTopicId)
{
    /// <summary>The id under which its records were first written, if its source was restored or is a copy too.
    /// </summary>
    public Guid EarlierId { get; init; }

    /// <summary>The same for all copies of one topic. Sources without topic ids cannot be told apart.</summary>
    public Guid OriginId =>
        EarlierId != Guid.Empty ? EarlierId : SourceTopicId != Guid.Empty ? SourceTopicId : Guid.AllBitsSet;

    /// <summary>How many partitions it had when its switch began; 0 before. Later ones were never mirrored.</summary>
    public int SwitchedCount { get; init; }

    /// <summary>When its switch began, in Unix time.</summary>
    public long SwitchedMs { get; init; }

    /// <summary>Whether its switch has not begun.</summary>
    public bool IsCopying => SwitchedCount == 0;

    /// <summary>Whether all its partitions take writes.</summary>
    public bool IsSwitched => !IsCopying && OpenCount == SwitchedCount;

    /// <summary>The partitions of which something is recorded.</summary>
    internal ImmutableSortedDictionary<int, PartitionMirror> Recorded { get; private init; } =
        ImmutableSortedDictionary<int, PartitionMirror>.Empty;

    private int OpenCount { get; init; }

    /// <summary>What is known of a partition; null for one that was added after the switch.</summary>
    public PartitionMirror? Find(int index) =>
        IsCopying || index < SwitchedCount ? Recorded.GetValueOrDefault(index, PartitionMirror.New) : null;

    internal TopicMirror With(int index, PartitionMirror partition) => this with
    {
        Recorded = Recorded.SetItem(index, partition),
        OpenCount = OpenCount + (partition.IsOpen ? 1 : 0) - (Find(index)?.IsOpen == true ? 1 : 0),
    };
}
