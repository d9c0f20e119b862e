namespace FastLog.Client.Share;

/// <summary>What a fetch acquired, and why it failed for one of its partitions or for all.</summary>
internal sealed record ShareFetchResult(IReadOnlyList<ShareRecord> Records, KafkaException? Failure);
