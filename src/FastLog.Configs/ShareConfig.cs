namespace FastLog.Configs;

/// <summary>How share groups are coordinated.</summary>
/// <param name="MembersMax"><c>group.share.max.size</c>.</param>
/// <param name="SessionsMax"><c>group.share.max.share.sessions</c>.</param>
/// <param name="LoadBufferBytes"><c>share.coordinator.load.buffer.size</c>.</param>
/// <param name="WriteTimeoutMs"><c>share.coordinator.write.timeout.ms</c>.</param>
/// <param name="CompressionCodec"><c>share.coordinator.state.topic.compression.codec</c>.</param>
/// <param name="PartitionsCount"><c>share.coordinator.state.topic.num.partitions</c>.</param>
/// <param name="ReplicationFactor"><c>share.coordinator.state.topic.replication.factor</c>.</param>
/// <param name="InSyncReplicasMin"><c>share.coordinator.state.topic.min.isr</c>.</param>
/// <param name="SegmentBytes"><c>share.coordinator.state.topic.segment.bytes</c>.</param>
/// <param name="PruneIntervalMs"><c>share.coordinator.state.topic.prune.interval.ms</c>.</param>
public sealed record ShareConfig(
    int MembersMax,
    int SessionsMax,
    int LoadBufferBytes,
    int WriteTimeoutMs,
    int CompressionCodec,
    int PartitionsCount,
    short ReplicationFactor,
    int InSyncReplicasMin,
    int SegmentBytes,
    int PruneIntervalMs);
