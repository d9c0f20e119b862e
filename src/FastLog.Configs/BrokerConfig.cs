using System.Collections.Frozen;
using System.Net;
using FastLog.Network;

namespace FastLog.Configs;

/// <summary>A broker's configuration, typed and checked. Immutable.</summary>
public sealed partial record BrokerConfig
{
    /// <summary>The values as text, with the places they come from.</summary>
    public required BrokerConfigValues Values { get; init; }

    /// <summary>What is advertised for a listener on every interface.</summary>
    public required string MachineHostName { get; init; }

    /// <summary>What new topics get for what they do not set themselves.</summary>
    public required TopicSettings TopicDefaults { get; init; }

    /// <summary>What consumer groups are told that have no values of their own.</summary>
    public required GroupSettings GroupDefaults { get; init; }

    /// <summary><c>node.id</c>: 0 or more.</summary>
    public required int NodeId { get; init; }

    /// <summary><c>broker.rack</c>, or null.</summary>
    public required string? Rack { get; init; }

    /// <summary><c>listeners</c> to open for clients: at least one on a broker, none on a node that is only a
    /// controller.</summary>
    public required IReadOnlyList<Listener> Listeners { get; init; }

    /// <summary>
    /// What clients are told. Where the port is 0 the listener of the same name tells, once it is open.
    /// </summary>
    public required IReadOnlyList<Listener> AdvertisedListeners { get; init; }

    /// <summary>http.listeners, FastLog's own: where HTTP is served; port 0 lets the system choose; empty for
    /// nowhere.</summary>
    public required IReadOnlyList<HttpEndPoint> HttpListeners { get; init; }

    /// <summary>Whether http.listeners was given, so that one that cannot be bound is a mistake.</summary>
    public required bool AreHttpListenersGiven { get; init; }

    /// <summary><c>http.console</c>: on, read-only or off; null when it was not given.</summary>
    public required string? HttpConsoleMode { get; init; }

    /// <summary><c>http.console.hosts</c>: more host names that the console answers to.</summary>
    public required IReadOnlyList<string> HttpConsoleHosts { get; init; }

    /// <summary><c>http.metrics.anonymous</c>: metrics and health ask nobody for a password.</summary>
    public required bool AreMetricsAnonymous { get; init; }

    /// <summary><c>metrics.kafka.names.enable</c>: metrics also have the names that Kafka's dashboards use.</summary>
    public required bool HasKafkaMetricNames { get; init; }

    /// <summary><c>logger.format</c> is json.</summary>
    public required bool LogsJson { get; init; }

    /// <summary>Whether everybody who reaches the port may read metrics and health.</summary>
    public bool AreMetricsOpen => AreMetricsAnonymous || !(IdentifiesClients || Authorization.IsEnabled);

    /// <summary><c>log.dirs</c>, or else <c>log.dir</c>: at least one, none twice.</summary>
    public required IReadOnlyList<string> LogDirs { get; init; }

    /// <summary><c>cordoned.log.dirs</c>: those of them that get no new replicas, or <c>*</c>.</summary>
    public IReadOnlyList<string> CordonedLogDirs { get; init; } = [];

    /// <summary><c>num.partitions</c>: partitions of a topic created without a count.</summary>
    public required int NumPartitions { get; init; }

    /// <summary><c>default.replication.factor</c>: replicas of a topic created without a count. If it is not set,
    /// the controller caps it at the number of brokers.</summary>
    public required short DefaultReplicationFactor { get; init; }

    /// <summary><c>auto.create.topics.enable</c>.</summary>
    public required bool IsAutoCreateTopicsEnabled { get; init; }

    /// <summary><c>delete.topic.enable</c>.</summary>
    public required bool IsDeleteTopicEnabled { get; init; }

    /// <summary><c>delete.topic.retention.ms</c>: how long a deleted topic can be restored.</summary>
    public required long DeletedTopicRetentionMs { get; init; }

    /// <summary><c>socket.request.max.bytes</c>: a connection that announces a larger request is closed.</summary>
    public required int SocketRequestBytesMax { get; init; }

    /// <summary><c>socket.send.buffer.bytes</c>; -1 leaves it to the operating system.</summary>
    public required int SocketSendBufferBytes { get; init; }

    /// <summary><c>socket.receive.buffer.bytes</c>; -1 leaves it to the operating system.</summary>
    public required int SocketReceiveBufferBytes { get; init; }

    /// <summary><c>socket.listen.backlog.size</c>: connections waiting to be accepted.</summary>
    public required int SocketListenBacklogSize { get; init; }

    /// <summary><c>queued.max.request.bytes</c>: bytes of requests over all connections.</summary>
    public required long QueuedRequestBytesMax { get; init; }

    /// <summary>How many bytes of free blocks each pool of the network keeps for the next requests.</summary>
    public long PooledBytesMax => new TrafficShares(QueuedRequestBytesMax).PooledBytes;

    /// <summary><c>max.connections</c>.</summary>
    public required int ConnectionsMax { get; init; }

    /// <summary><c>max.connections.per.ip</c>.</summary>
    public required int ConnectionsPerIpMax { get; init; }

    /// <summary><c>max.connections.per.ip.overrides</c>.</summary>
    public required IReadOnlyDictionary<IPAddress, int> ConnectionsPerIpMaxOverrides { get; init; }

    /// <summary>The entries of <c>max.connections.per.ip.overrides</c> that name a host.</summary>
    public IReadOnlyDictionary<string, int> ConnectionsPerHostMaxOverrides { get; init; } =
        FrozenDictionary<string, int>.Empty;

    /// <summary><c>connections.max.idle.ms</c>; negative means for ever.</summary>
    public required long ConnectionsIdleMsMax { get; init; }

    /// <summary><c>fetch.max.bytes</c>: record bytes of one fetch response.</summary>
    public required int FetchBytesMax { get; init; }

    /// <summary><c>max.incremental.fetch.session.cache.slots</c>.</summary>
    public required int FetchSessionCacheSlotsMax { get; init; }

    /// <summary><c>max.request.partition.size.limit</c>: partitions of one DescribeTopicPartitions response.</summary>
    public required int RequestPartitionsMax { get; init; }

    /// <summary><c>telemetry.max.bytes</c>: compressed bytes that a client may push at once.</summary>
    public required int TelemetryBytesMax { get; init; }

    /// <summary><c>producer.id.expiration.ms</c>.</summary>
    public required int ProducerIdExpirationMs { get; init; }

    /// <summary><c>producer.id.expiration.check.interval.ms</c>.</summary>
    public required int ProducerIdExpirationCheckIntervalMs { get; init; }

    /// <summary>The <c>log.cleaner</c> keys that are not a topic's default.</summary>
    public required CleanerConfig Cleaner { get; init; }

    /// <summary><c>num.recovery.threads.per.data.dir</c>.</summary>
    public required int RecoveryThreadsPerDataDir { get; init; }

    /// <summary><c>log.flush.offset.checkpoint.interval.ms</c>: how often recovery points are written.</summary>
    public required int RecoveryPointCheckpointIntervalMs { get; init; }

    /// <summary>log.flush.journal.bytes, FastLog's own: the size of each log directory's commit journal; 0 for
    /// none.</summary>
    public required int CommitJournalBytes { get; init; }

    /// <summary><c>log.flush.journal.dir</c>.</summary>
    public string? JournalDirectory { get; init; }

    /// <summary>log.flush.backoff.ms: the least time between the beginnings of two group commits.</summary>
    public required int FlushBackoffMs { get; init; }

    /// <summary><c>log.disk.bytes.per.second</c>; 0 if unknown.</summary>
    public long DiskBytesPerSecond { get; init; }

    /// <summary><c>log.disk.iops</c>; 0 if unknown.</summary>
    public long DiskIops { get; init; }

    /// <summary><c>log.flush.latency.max.ms</c>.</summary>
    public int FlushLatencyMsMax { get; init; }

    /// <summary>log.cache.tail.bytes: how much of a segment's synced end stays in the page cache.</summary>
    public required int CachedTailBytes { get; init; }

    /// <summary><c>log.append.buffer.bytes</c>.</summary>
    public required int AppendBufferBytes { get; init; }

    /// <summary><c>log.append.history.bytes</c>.</summary>
    public required long AppendLookbackBytes { get; init; }

    /// <summary><c>log.direct.write.enable</c>.</summary>
    public required bool IsDirectWriteEnabled { get; init; }

    /// <summary><c>log.index.cache.bytes</c>.</summary>
    public required int IndexCacheBytes { get; init; }

    /// <summary><c>num.sync.threads.per.data.dir</c>.</summary>
    public required int SyncThreadsPerDataDir { get; init; }

    /// <summary><c>replica.high.watermark.checkpoint.interval.ms</c>.</summary>
    public required long HighWatermarkCheckpointIntervalMs { get; init; }

    /// <summary><c>log.initial.task.delay.ms</c>: from the start to the first look for old segments.</summary>
    public required long LogInitialTaskDelayMs { get; init; }

    /// <summary><c>log.retention.check.interval.ms</c>.</summary>
    public required long LogRetentionCheckIntervalMs { get; init; }

    /// <summary><c>offsets.topic.num.partitions</c>.</summary>
    public required int OffsetsTopicNumPartitions { get; init; }

    /// <summary><c>offsets.topic.replication.factor</c> as configured.</summary>
    public required short OffsetsTopicReplicationFactor { get; init; }

    /// <summary><c>offsets.topic.segment.bytes</c>.</summary>
    public required int OffsetsTopicSegmentBytes { get; init; }

    /// <summary><c>offsets.topic.compression.codec</c>: 0 none, 1 gzip, 2 snappy, 3 lz4, 4 zstd.</summary>
    public required int OffsetsTopicCompressionCodec { get; init; }

    /// <summary>The other <c>transaction</c> keys.</summary>
    public required TransactionConfig Transactions { get; init; }

    /// <summary><c>transaction.state.log.num.partitions</c>.</summary>
    public required int TransactionStateLogNumPartitions { get; init; }

    /// <summary><c>transaction.state.log.replication.factor</c> as configured.</summary>
    public required short TransactionStateLogReplicationFactor { get; init; }

    /// <summary><c>transaction.state.log.segment.bytes</c>.</summary>
    public required int TransactionStateLogSegmentBytes { get; init; }

    /// <summary>
    /// The replicas an internal topic is created with. Kafka refuses to create it on fewer brokers than its
    /// configured factor (3 by default); a single FastLog broker has to be able to serve groups.
    /// </summary>
    /// <param name="configured">The configured replication factor.</param>
    /// <param name="brokers">Brokers that may get a replica.</param>
    public static short InternalTopicReplicationFactor(short configured, int brokers) =>
        (short)Math.Min(configured, Math.Max(1, brokers));

    /// <summary>Builds the configuration from a file's properties.</summary>
    /// <param name="properties">The properties, overrides included.</param>
    /// <param name="machineHostName">What to advertise for a listener on every interface.</param>
    /// <exception cref="ConfigException">A value cannot be used; its message is the line to print.</exception>
    public static BrokerConfigResult Parse(ServerProperties properties, string machineHostName) =>
        BrokerConfigReader.Read(properties, machineHostName, Environment.GetEnvironmentVariable);

    /// <summary>The configuration with other defaults for some keys: see <see cref="MemoryDefaults"/>.</summary>
    public BrokerConfig WithDefaults(IReadOnlyDictionary<string, string> defaults) =>
        BrokerConfigReader.Read(Values.WithDefaults(defaults), MachineHostName);

    /// <summary>The configuration with what another one was given for the keys that may change at run time.</summary>
    /// <param name="given">The other one.</param>
    /// <exception cref="ConfigException">A value cannot be used with the others.</exception>
    public BrokerConfig WithGiven(BrokerConfig given)
    {
        ArgumentNullException.ThrowIfNull(given);
        return BrokerConfigReader.Read(Values.WithGiven(given.Values), MachineHostName);
    }

    /// <summary>The configuration of the same machine with other values.</summary>
    /// <exception cref="ConfigException">A value cannot be used with the others.</exception>
    public BrokerConfig With(BrokerConfigValues values) => BrokerConfigReader.Read(values, MachineHostName);
}

/// <summary>A configuration and what its owner should know about it.</summary>
/// <param name="Config">The configuration.</param>
/// <param name="Warnings">One line each: keys without effect, keys that nobody knows.</param>
public sealed record BrokerConfigResult(BrokerConfig Config, IReadOnlyList<string> Warnings);
