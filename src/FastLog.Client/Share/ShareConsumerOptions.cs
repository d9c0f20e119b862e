namespace FastLog.Client.Share;

/// <summary>Settings of a <see cref="ShareConsumer"/>. Where a new group starts, how long locks hold and which
/// transactions are seen are configs of the group, not of its members.</summary>
public sealed record ShareConsumerOptions : ClientOptions
{
    /// <summary>The share group (group.id).</summary>
    public required string GroupId { get; init; }

    /// <summary>The most records that one poll acquires (max.poll.records). Choose as many as a worker handles well
    /// within the lock's duration. Apache Kafka before 4.2 rounds up to whole batches.</summary>
    public int MaxPollRecords { get; init; } = 500;

    /// <summary>How long a broker holds a fetch back when it has no records (fetch.max.wait.ms).</summary>
    public int FetchMaxWaitMs { get; init; } = 500;

    /// <summary>The same for a member whose partitions have several leaders, which it asks in turn.</summary>
    public int BrokerTurnMs { get; init; } = 25;

    /// <summary>The most that one fetch brings, but for a first batch that is larger (fetch.max.bytes).</summary>
    public int FetchMaxBytes { get; init; } = 50 * 1024 * 1024;

    /// <summary>The most bytes that one batch may unpack to.</summary>
    public int DecompressedBatchBytesMax { get; init; } = 256 * 1024 * 1024;

    /// <summary>How long disposing waits for the brokers to take the last acknowledgements.</summary>
    public int CloseTimeoutMs { get; init; } = 30_000;
}
