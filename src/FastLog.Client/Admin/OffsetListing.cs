namespace FastLog.Client;

/// <summary>The offsets of those partitions whose leaders told them.</summary>
/// <param name="Found">The offsets; -1 where a timestamp was asked for that no record reaches.</param>
/// <param name="Missing">The other partitions, each with a message that names it and the cause.</param>
public sealed record OffsetListing(
    IReadOnlyDictionary<TopicAndPartition, FoundOffset> Found, IReadOnlyList<PartitionOutcome> Missing);
