namespace FastLog.Configs;

/// <summary>Builds a <see cref="BrokerConfig"/>: checks each value, then all of them together.</summary>
internal sealed partial class BrokerConfigReader
{
    private readonly BrokerConfigValues _values;

    // Whether this node can never have another one beside it.
    private bool _isAlone;

    private BrokerConfigReader(BrokerConfigValues values) => _values = values;

    /// <exception cref="ConfigException">A value cannot be used.</exception>
    public static BrokerConfigResult Read(
        ServerProperties written, string machineHostName, Func<string, string?> environment)
    {
        var properties = written;
        try
        {
            properties = ReferencedValues.Resolve(written, environment);
            var (config, warnings) = ReadResolved(properties, machineHostName);
            return new BrokerConfigResult(config, [.. warnings.Select(properties.Explained)]);
        }
        catch (ConfigException e) when (properties.Explained(e.Message) is var explained && explained != e.Message)
        {
            throw new ConfigException(explained);
        }
    }

    /// <exception cref="ConfigException">A value cannot be used.</exception>
    public static BrokerConfig Read(BrokerConfigValues values, string machineHostName) =>
        new BrokerConfigReader(values).Build(machineHostName, []);

    private static BrokerConfigResult ReadResolved(ServerProperties properties, string machineHostName)
    {
        // In the order of the file, so that the first mistake in it is the one that is told.
        foreach (var name in properties.Names)
        {
            if (BrokerConfigDefinitions.TryGet(name, out var definition))
            {
                definition.Parse(properties.Values[name]);
            }
        }

        Protection.Check(properties);
        KeyWarnings.RefuseMisspeltRetention(properties.Names);
        List<string> warnings = [.. properties.Warnings];
        var reader = new BrokerConfigReader(BrokerConfigValues.FromStatic(properties.Values, properties.Origins));
        var config = reader.Build(machineHostName, warnings);
        warnings.AddRange(config.LogDirs.Select(LogDirWarning.For).OfType<string>());
        warnings.AddRange(NameClaimWarnings.For(config));
        warnings.AddRange(KeyWarnings.For(properties.Names));
        return new BrokerConfigResult(config, warnings);
    }

    private BrokerConfig Build(string machineHostName, List<string> warnings) =>
        WithSignOn(BuildNode(machineHostName, warnings), warnings);

    private BrokerConfig BuildNode(string machineHostName, List<string> warnings)
    {
        CheckTogether();
        GroupKeyChecks.CheckBounds(_values);
        var roles = ClusterRoles.From(_values, Int("node.id"));
        var listeners = BrokerListeners.From(_values, roles, machineHostName);
        var isQuorumOfOne = roles.IsQuorumOfOne(listeners, machineHostName);
        roles.CheckListeners(listeners, isQuorumOfOne);
        _isAlone = isQuorumOfOne && listeners.OfController.Count == 0;
        var registry = EndPointsOfBroker("schema.registry.listeners", roles.IsBroker);
        var proxy = EndPointsOfBroker("rest.proxy.listeners", roles.IsBroker);
        Listener[] overHttps =
        [
            .. Encrypted(BrokerConfig.SchemaRegistryListenerName, registry, listeners),
            .. Encrypted(BrokerConfig.RestProxyListenerName, proxy, listeners),
            .. HttpEndPoint.Encrypted(_values),
        ];
        new UnspokenProtection(_values, listeners, roles.IsBroker) { OverHttps = overHttps }.Check(warnings);
        WarnOfRoles(roles, warnings);
        WarnOfClientCertificates(listeners, warnings);
        var overrides = PerIpOverrides.Read(_values);
        return new BrokerConfig
        {
            Values = _values,
            MachineHostName = machineHostName,
            TopicDefaults = new TopicConfig(_values, new Dictionary<string, string>()).Settings,
            GroupDefaults = GroupConfig.SettingsOf(_values, new Dictionary<string, string>()),
            Authorization = Authorization(warnings),
            NodeId = Int("node.id"),
            Rack = _values.Get("broker.rack").Value,
            Listeners = listeners.Opened,
            AdvertisedListeners = listeners.Advertised,
            HttpListeners = HttpEndPoint.ParseList("http.listeners", _values.Get("http.listeners").Value ?? ""),
            AreHttpListenersGiven = _values.IsSet("http.listeners"),
            HttpConsoleMode = _values.IsSet("http.console") ? _values.Get("http.console").Value?.Trim() : null,
            HttpConsoleHosts = (IReadOnlyList<string>)Read("http.console.hosts"),
            SchemaRegistryListeners = registry,
            RestProxyListeners = proxy,
            AreMetricsAnonymous = Flag("http.metrics.anonymous"),
            HasKafkaMetricNames = Flag("metrics.kafka.names.enable"),
            LogsJson = Read("logger.format") is "json",
            LogDirs = LogDirs(),
            CordonedLogDirs = (IReadOnlyList<string>)Read(BalanceConfig.CordonKey),
            NumPartitions = Int("num.partitions"),
            DefaultReplicationFactor = (short)Int("default.replication.factor"),
            IsAutoCreateTopicsEnabled = Flag("auto.create.topics.enable"),
            IsDeleteTopicEnabled = Flag("delete.topic.enable"),
            DeletedTopicRetentionMs = Long("delete.topic.retention.ms"),
            SocketRequestBytesMax = Int("socket.request.max.bytes"),
            SocketSendBufferBytes = Int("socket.send.buffer.bytes"),
            SocketReceiveBufferBytes = Int("socket.receive.buffer.bytes"),
            SocketListenBacklogSize = Int("socket.listen.backlog.size"),
            QueuedRequestBytesMax = QueuedRequestBytesMax(),
            ConnectionsMax = Int("max.connections"),
            ConnectionsPerIpMax = Int("max.connections.per.ip"),
            ConnectionsPerIpMaxOverrides = overrides.ByAddress,
            ConnectionsPerHostMaxOverrides = overrides.ByHost,
            ConnectionsIdleMsMax = Long("connections.max.idle.ms"),
            FetchBytesMax = Int("fetch.max.bytes"),
            FetchSessionCacheSlotsMax = Int("max.incremental.fetch.session.cache.slots"),
            RequestPartitionsMax = Int("max.request.partition.size.limit"),
            TelemetryBytesMax = Int("telemetry.max.bytes"),
            ProducerIdExpirationMs = Int("producer.id.expiration.ms"),
            ProducerIdExpirationCheckIntervalMs = Int("producer.id.expiration.check.interval.ms"),
            Cleaner = new CleanerConfig(
                IsEnabled: Flag("log.cleaner.enable"),
                ThreadsCount: Int("log.cleaner.threads"),
                BackoffMs: Long("log.cleaner.backoff.ms"),
                DedupeBufferBytes: Long("log.cleaner.dedupe.buffer.size"),
                LoadFactor: Number("log.cleaner.io.buffer.load.factor"),
                IoBufferBytes: Int("log.cleaner.io.buffer.size"),
                IoBytesPerSecondMax: Number("log.cleaner.io.max.bytes.per.second")),
            RecoveryThreadsPerDataDir = Int("num.recovery.threads.per.data.dir"),
            CommitJournalBytes = Int("log.flush.journal.bytes"),
            JournalDirectory = _values.Get("log.flush.journal.dir").Value?.Trim(),
            FlushBackoffMs = Int("log.flush.backoff.ms"),
            DiskBytesPerSecond = Long("log.disk.bytes.per.second"),
            DiskIops = Long("log.disk.iops"),
            FlushLatencyMsMax = Int("log.flush.latency.max.ms"),
            CachedTailBytes = Int("log.cache.tail.bytes") is >= 0 and var tailBytes ? tailBytes : int.MaxValue,
            AppendBufferBytes = Int("log.append.buffer.bytes"),
            AppendLookbackBytes = Long("log.append.history.bytes"),
            IsDirectWriteEnabled = Flag("log.direct.write.enable"),
            IndexCacheBytes = Int("log.index.cache.bytes"),
            SyncThreadsPerDataDir = Int("num.sync.threads.per.data.dir"),
            RecoveryPointCheckpointIntervalMs = Int("log.flush.offset.checkpoint.interval.ms"),
            HighWatermarkCheckpointIntervalMs = Long("replica.high.watermark.checkpoint.interval.ms"),
            LogInitialTaskDelayMs = Long("log.initial.task.delay.ms"),
            LogRetentionCheckIntervalMs = Long("log.retention.check.interval.ms"),
            OffsetsTopicNumPartitions = Int("offsets.topic.num.partitions"),
            OffsetsTopicReplicationFactor = (short)Int("offsets.topic.replication.factor"),
            OffsetsTopicSegmentBytes = Int("offsets.topic.segment.bytes"),
            OffsetsTopicCompressionCodec = Int("offsets.topic.compression.codec"),
            OffsetMetadataBytesMax = Int("offset.metadata.max.bytes"),
            OffsetsLoadBufferBytes = Int("offsets.load.buffer.size"),
            OffsetsRetentionMs = Int("offsets.retention.minutes") * 60_000L,
            OffsetsRetentionCheckIntervalMs = Long("offsets.retention.check.interval.ms"),
            GroupRebalanceProtocols = GroupKeyChecks.RebalanceProtocols(_values, warnings),
            GroupInitialRebalanceDelayMs = Int("group.initial.rebalance.delay.ms"),
            GroupSessionTimeoutMsMin = Int("group.min.session.timeout.ms"),
            GroupSessionTimeoutMsMax = Int("group.max.session.timeout.ms"),
            GroupMembersMax = Int("group.max.size"),
            GroupConsumerAssignors = GroupKeyChecks.Assignors(_values),
            GroupConsumerMembersMax = Int("group.consumer.max.size"),
            GroupStreamsMembersMax = Int("group.streams.max.size"),
            GroupConsumerMigrationPolicy = Enum.Parse<GroupMigrationPolicy>(
                (string)Read("group.consumer.migration.policy"), ignoreCase: true),
            Shares = new ShareConfig(
                Int("group.share.max.size"),
                Int("group.share.max.share.sessions"),
                Int("share.coordinator.load.buffer.size"),
                Int("share.coordinator.write.timeout.ms"),
                Int("share.coordinator.state.topic.compression.codec"),
                Int("share.coordinator.state.topic.num.partitions"),
                (short)Int("share.coordinator.state.topic.replication.factor"),
                Int("share.coordinator.state.topic.min.isr"),
                Int("share.coordinator.state.topic.segment.bytes"),
                Int("share.coordinator.state.topic.prune.interval.ms")),
            Quotas = Quotas(listeners),
            Tiering = Tiering(),
            Iceberg = Iceberg(),
            Balance = new BalanceConfig(
                Flag("auto.balance.enable"),
                Long("auto.balance.interval.ms"),
                Long("auto.balance.broker.gone.ms"),
                Int("auto.balance.disk.percent.max"),
                Long("auto.balance.throttle.bytes.per.second"),
                (IReadOnlyList<string>)Read("auto.balance.excluded.topics")),
            TopicPolicy = TopicPolicy.Of(_values),
            Transactions = new TransactionConfig
            {
                TimeoutMsMax = Int("transaction.max.timeout.ms"),
                IdExpirationMs = Int("transactional.id.expiration.ms"),
                IsVerificationEnabled = Flag("transaction.partition.verification.enable"),
                LoadBufferBytes = Int("transaction.state.log.load.buffer.size"),
                InSyncReplicasMin = Int("transaction.state.log.min.isr"),
                AddPartitionsBackoffMs = Int("add.partitions.to.txn.retry.backoff.ms"),
                AddPartitionsBackoffMsMax = Int("add.partitions.to.txn.retry.backoff.max.ms"),
            },
            TransactionStateLogNumPartitions = Int("transaction.state.log.num.partitions"),
            TransactionStateLogReplicationFactor = (short)Int("transaction.state.log.replication.factor"),
            TransactionStateLogSegmentBytes = Int("transaction.state.log.segment.bytes"),
            IsBroker = roles.IsBroker,
            IsController = roles.IsController,
            ClusterId = ClusterId(),
            Quorum = Quorum(roles, isQuorumOfOne, listeners),
            MetadataLog = MetadataLog(),
            ControllerListeners = listeners.OfController,
            AdvertisedControllerListeners = listeners.AdvertisedOfController,
            ControllerListenerName = listeners.ControllerNames.Count > 0 ? listeners.ControllerNames[0] : null,
            InterBrokerListenerName = listeners.InterBrokerName,
            ListenerTls = ListenerTls(listeners, overHttps),
            SaslListeners = SaslListeners(listeners),
            DelegationTokens = DelegationTokens(),
            Replication = Replication(listeners, roles.IsBroker),
            BrokerHeartbeatIntervalMs = Int("broker.heartbeat.interval.ms"),
            BrokerSessionTimeoutMs = Int("broker.session.timeout.ms"),
            InitialBrokerRegistrationTimeoutMs = Int("initial.broker.registration.timeout.ms"),
            IsControlledShutdownEnabled = Flag("controlled.shutdown.enable"),
            ControllerSocketTimeoutMs = Int("controller.socket.timeout.ms"),
            IsLeaderRebalanceEnabled = Flag("auto.leader.rebalance.enable"),
            UncleanElectionIntervalMs = Long("unclean.leader.election.interval.ms"),
            LeaderImbalanceCheckIntervalMs = Long("leader.imbalance.check.interval.seconds") * 1000,
        };
    }

    private void CheckTogether()
    {
        if (_values.IsSet("broker.id") && Int("broker.id") is >= 0 and var brokerId && brokerId != Int("node.id"))
        {
            throw ConfigException.About(
                "broker.id", $"{brokerId} differs from node.id (expected the same value, or node.id alone)");
        }

        var retention = _values.Resolve("log.retention.ms");
        if (retention.Value is { } text && (long)Definition(retention.Name).Parse(text) == 0)
        {
            throw ConfigException.About(retention.Name, "'0' is not allowed (expected 1 or more, or -1 for no limit)");
        }

        var queuedBytesMax = Long("queued.max.request.bytes");
        if (_values.IsSet("queued.max.request.bytes") && queuedBytesMax > 0
            && queuedBytesMax < Int("socket.request.max.bytes"))
        {
            throw ConfigException.About(
                "queued.max.request.bytes",
                $"'{queuedBytesMax}' is not allowed (expected socket.request.max.bytes or more, or -1 for no limit)");
        }
    }

    // With -1 Kafka bounds queued requests by their number (queued.max.requests); we always by their bytes.
    private long QueuedRequestBytesMax()
    {
        const string key = MemoryDefaults.QueuedKey;
        var bytes = Long(key) > 0 ? Long(key) : (long)Definition(key).Parse(_values.DefaultOf(key)!);
        return bytes > 0 ? bytes : MemoryDefaults.QueuedBytesMax;
    }

    private string[] LogDirs()
    {
        var text = _values.Get("log.dirs").Value ?? "";
        var directories =
            text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (directories.Length == 0 || text.Contains('\0', StringComparison.Ordinal))
        {
            throw ConfigException.About(
                "log.dirs", $"{Quoted.Value(text)} is not a list of directories (expected a path)");
        }

        var twice = directories.GroupBy(path => path).FirstOrDefault(group => group.Count() > 1)?.Key;
        return twice is null
            ? directories
            : throw ConfigException.About(
                "log.dirs", $"{Quoted.Value(twice)} is listed twice (expected each path once)");
    }

    private static ConfigDefinition Definition(string name) => BrokerConfigDefinitions.Catalog[name];

    private object Read(string name)
    {
        var value = _values.Get(name).Value
            ?? throw new InvalidOperationException($"{name} has neither value nor default.");
        return Definition(name).Parse(value);
    }

    private int Int(string name) => (int)(long)Read(name);

    private long Long(string name) => (long)Read(name);

    private long? LongIfAny(string name) => _values.Get(name).Value is null ? null : Long(name);

    private double Number(string name) => (double)Read(name);

    private bool Flag(string name) => (bool)Read(name);
}
