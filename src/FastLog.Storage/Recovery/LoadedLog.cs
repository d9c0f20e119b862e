using System.Collections.Immutable;
using FastLog.Storage.Producers;

namespace FastLog.Storage;

/// <summary>What is known of a log before it is opened.</summary>
/// <param name="RecoveryPoint">All below was synced, so the checkpoint says; 0 when it says nothing.</param>
/// <param name="LogStartOffset">The checkpointed log start; 0 when there is none.</param>
/// <param name="IsClean">The directory was shut down cleanly.</param>
/// <param name="IsSynced">It was not, but the file system was synced since: what is found will be found again.</param>
/// <param name="HighWatermark">All below was on this disk when it was committed; 0 when that is not known.</param>
public readonly record struct LoadRequest(
    long RecoveryPoint, long LogStartOffset, bool IsClean, bool IsSynced = false, long HighWatermark = 0)
{
    /// <summary>No crash can have taken what lies below.</summary>
    public long PromisedEnd => Math.Max(RecoveryPoint, HighWatermark);

    /// <summary>The id of its topic, for the name of a stray folder.</summary>
    public Guid TopicId { get; init; }

    /// <summary>Where the last cleaning ended; 0 when none is known of.</summary>
    public long CleanedOffset { get; init; }

    /// <summary>The lower of the start's checkpoint and its copy; null where they need not be up to date.</summary>
    public long? NotedStart { get; init; }

    /// <summary>When the cluster took its batches; null when all count as new.</summary>
    public AppendTimes? AppendTimes { get; init; }

    /// <summary>A log that ends below <see cref="PromisedEnd"/> is opened all the same.</summary>
    public bool AcceptsShortEnd { get; init; }

    /// <summary>Unlike Kafka's, our roll syncs the segment that it seals, so no crash can have torn one.</summary>
    public LoadRequest WithSegments(List<long> baseOffsets) => NotedStart is not null && baseOffsets.Count > 1
        ? this with { HighWatermark = Math.Max(HighWatermark, baseOffsets[^1]) }
        : this;
}

/// <summary>A log as it was found and put right; everything in it is synced.</summary>
public sealed class LoadedLog
{
    public required ImmutableArray<LogSegment> Segments { get; init; }

    public required LeaderEpochCache Epochs { get; init; }

    public required ProducerStateTable Producers { get; init; }

    public AppendTimes AppendTimes { get; init; } = new();

    /// <summary>See <see cref="LogDamage.UnreplayedOffset"/>.</summary>
    public long? UnreplayedOffset { get; init; }

    public required long LogStartOffset { get; init; }

    public required long LogEndOffset { get; init; }

    /// <summary>The directory holds all that a clean stop would leave.</summary>
    public required bool IsStored { get; init; }

    /// <summary>Bytes that recovery walked over.</summary>
    public required long ScannedBytes { get; init; }

    /// <summary>Bytes behind the last sound batch that recovery cut.</summary>
    public required long CutBytes { get; init; }
}
