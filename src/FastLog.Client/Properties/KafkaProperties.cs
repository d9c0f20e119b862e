using FastLog.Client.Share;
using FastLog.Records;
using FastLog.Security;
using FastLog.Security.Properties;

namespace FastLog.Client.Properties;

/// <summary>Makes options of properties with the names of Kafka's Java client or of librdkafka.</summary>
/// <remarks>One set of properties can serve producers and consumers: each passes over the keys of the other. Any
/// other key that would have no effect is an error, because it may be meant to protect something.</remarks>
public static class KafkaProperties
{
    private const string JavaAssignors = "org.apache.kafka.clients.consumer.";

    // They tune what this client sizes by itself, or name what it is given in code.
    private static readonly string[] Harmless =
    [
        "send.buffer.bytes", "receive.buffer.bytes", "reconnect.backoff.ms", "reconnect.backoff.max.ms",
        "connections.max.idle.ms", "socket.connection.setup.timeout.max.ms", "metadata.max.idle.ms",
        "client.dns.lookup", "enable.metrics.push", "key.serializer", "value.serializer", "key.deserializer",
        "value.deserializer", "sasl.login.connect.timeout.ms", "sasl.login.retry.backoff.ms",
        "sasl.login.retry.backoff.max.ms",
    ];

    /// <summary>The options of an <see cref="AdminClient"/>.</summary>
    /// <exception cref="FormatException">A property cannot be used; the message names it.</exception>
    public static ClientOptions ToClientOptions(IReadOnlyDictionary<string, string> properties) =>
        Read(Translate(properties), _ => new ClientOptions());

    /// <summary>The options of a producer.</summary>
    /// <exception cref="FormatException">A property cannot be used; the message names it. Or the properties are
    /// librdkafka's and name no partitioner.</exception>
    public static ProducerOptions ToProducerOptions(IReadOnlyDictionary<string, string> properties) =>
        ToProducerOptions(properties, confluentName: null);

    /// <summary>The options of a consumer.</summary>
    /// <exception cref="FormatException">A property cannot be used; the message names it.</exception>
    public static ConsumerOptions ToConsumerOptions(IReadOnlyDictionary<string, string> properties) =>
        Read(Translate(properties), OfConsumer);

    /// <summary>The options of a share consumer.</summary>
    /// <exception cref="FormatException">A property cannot be used; the message names it.</exception>
    public static ShareConsumerOptions ToShareConsumerOptions(IReadOnlyDictionary<string, string> properties) =>
        Read(Translate(properties), reader =>
        {
            if (Array.Find(["isolation.level", "auto.offset.reset"], key => reader.Text(key) is not null) is { } key)
            {
                throw new FormatException($"{key}: a share group has it in its own configuration, as share.{key}");
            }

            return OfShareConsumer(
                reader, reader.Text("group.id") ?? throw new FormatException("group.id: a share consumer needs one"));
        });

    /// <summary>The options of a producer.</summary>
    /// <param name="properties">The properties.</param>
    /// <param name="confluentName">One that the user has written as Confluent.Kafka's classes name it, or null.</param>
    internal static ProducerOptions ToProducerOptions(
        IReadOnlyDictionary<string, string> properties, string? confluentName)
    {
        var given = Translate(properties);
        var options = Read(given, OfProducer);
        // Neither default is safe: each would move the keys of a topic that the other library has written.
        return (confluentName ?? given.Telltale) is { } name
            && string.IsNullOrWhiteSpace(properties.GetValueOrDefault("partitioner"))
                ? throw new FormatException(
                    $"partitioner: it must be set, because {Quoted.Plain(name)} shows that these settings are for "
                    + "librdkafka or Confluent.Kafka, whose default sends keys to other partitions than this client's. "
                    + "Set partitioner=murmur2_random if FastLog.Client has written the topic so far, or "
                    + "partitioner=consistent_random if librdkafka has")
                : options;
    }

    private static LibrdkafkaProperties Translate(IReadOnlyDictionary<string, string> properties) =>
        new(properties ?? throw new ArgumentNullException(nameof(properties)));

    private static T Read<T>(LibrdkafkaProperties given, Func<PropertyReader, T> read)
        where T : ClientOptions
    {
        try
        {
            return Read(new PropertyReader(given.Translated), read);
        }
        catch (FormatException e) when (given.AsGiven(e.Message) != e.Message)
        {
            throw new FormatException(given.AsGiven(e.Message), e);
        }
    }

    private static T Read<T>(PropertyReader reader, Func<PropertyReader, T> read)
        where T : ClientOptions
    {
        var options = WithConnections(reader, read(reader));

        // What is left after this is a key of no client at all.
        _ = (OfProducer(reader), OfConsumer(reader), OfShareConsumer(reader, ""));
        if (reader.Unread.Except(Harmless).FirstOrDefault() is { } key)
        {
            throw new FormatException($"{Quoted.Plain(key)}: {WhyUnread(key, options.Security.Protocol)}");
        }

        // A store that cannot be read is told now, not by the first connection.
        _ = options.Security.ChannelBuilder;
        return options;
    }

    private static string WhyUnread(string key, SecurityProtocol protocol) =>
        key.StartsWith("ssl.", StringComparison.Ordinal) && !protocol.UsesTls()
            ? "it is set, but connections would not be encrypted (set security.protocol to SSL or SASL_SSL)"
        : key.StartsWith("sasl.", StringComparison.Ordinal) && !protocol.UsesSasl()
            ? "it is set, but the client would not log in (set security.protocol to SASL_SSL or SASL_PLAINTEXT)"
        : key == "enable.ssl.certificate.verification"
            ? "this client always verifies certificates (name the broker's authority in ssl.ca.location)"
        : "this client does not know the property, or has no use for it with the others (correct or remove it)";

    private static T WithConnections<T>(PropertyReader reader, T options)
        where T : ClientOptions => options with
        {
            BootstrapServers = Servers(reader),
            ClientId = reader.Text("client.id") ?? options.ClientId,
            RequestTimeoutMs = reader.Number("request.timeout.ms", options.RequestTimeoutMs),
            ApiTimeoutMs = reader.Number("default.api.timeout.ms", options.ApiTimeoutMs),
            ConnectTimeoutMs = reader.Number("socket.connection.setup.timeout.ms", options.ConnectTimeoutMs, 1),
            RetryBackoffMs = reader.Number("retry.backoff.ms", options.RetryBackoffMs),
            RetryBackoffMsMax = reader.Number("retry.backoff.max.ms", options.RetryBackoffMsMax),
            MetadataAgeMsMax = reader.Number("metadata.max.age.ms", options.MetadataAgeMsMax),
            MaxInFlightRequestsPerConnection = reader.Number(
                "max.in.flight.requests.per.connection", options.MaxInFlightRequestsPerConnection, 1),
            AllowAutoCreateTopics =
                reader.Choice<bool?>("allow.auto.create.topics", null, ("true", true), ("false", false)),
            Security = ClientSecurity.Read(reader.Find, mayAddTokenCallback: true),
        };

    // No default: a section whose name is mistyped must not send records to a broker on this machine.
    private static string Servers(PropertyReader reader)
    {
        const string key = "bootstrap.servers";
        var servers = string.Join(',', (reader.Text(key) ?? "")
            .Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .Select(WithPort));
        try
        {
            _ = BrokerEndpoint.ParseList(servers);
            return servers;
        }
        catch (FormatException e)
        {
            throw new FormatException($"{key}: {e.Message}", e);
        }
    }

    // librdkafka takes a host alone.
    private static string WithPort(string server) =>
        server.Split("://")[^1].Split(']')[^1].Contains(':') ? server : server.TrimEnd('/') + ":9092";

    private static ProducerOptions OfProducer(PropertyReader reader)
    {
        var usual = new ProducerOptions();
        var acks = reader.Choice(
            "acks", usual.Acks, ("all", Acks.All), ("-1", Acks.All), ("1", Acks.Leader), ("0", Acks.None));
        var options = new ProducerOptions
        {
            Acks = acks,
            EnableIdempotence = reader.Flag("enable.idempotence", acks == Acks.All),
            LingerMs = reader.Number("linger.ms", usual.LingerMs),
            BatchSizeBytes = Math.Max(1, reader.Number("batch.size", usual.BatchSizeBytes)),
            BatchRecordsMax = reader.Number("batch.num.messages", usual.BatchRecordsMax, 1),
            MaxRequestSizeBytes = reader.Number("max.request.size", usual.MaxRequestSizeBytes, 1),
            CompressionType = reader.Choice(
                "compression.type", usual.CompressionType, ("none", CompressionType.None),
                ("gzip", CompressionType.Gzip), ("snappy", CompressionType.Snappy), ("lz4", CompressionType.Lz4),
                ("zstd", CompressionType.Zstd)),
            BufferMemoryBytes = reader.Number("buffer.memory", usual.BufferMemoryBytes, 1),
            DeliveryTimeoutMs = reader.Number("delivery.timeout.ms", usual.DeliveryTimeoutMs),
            RetriesMax = reader.Number("retries", usual.RetriesMax),
            ClientRack = reader.Text("client.rack"),
            PartitionerRackAware = reader.Flag("partitioner.rack.aware", usual.PartitionerRackAware),
            Partitioner = reader.Choice(
                "partitioner", usual.Partitioner, ("murmur2_random", Partitioner.Murmur2Random),
                ("murmur2", Partitioner.Murmur2), ("consistent_random", Partitioner.ConsistentRandom),
                ("consistent", Partitioner.Consistent), ("fnv1a_random", Partitioner.Fnv1ARandom),
                ("fnv1a", Partitioner.Fnv1A), ("random", Partitioner.Random)),
            MaxBlockMs = reader.Number("max.block.ms", usual.MaxBlockMs),
            TransactionalId = reader.Text("transactional.id"),
            TransactionTimeoutMs = reader.Number("transaction.timeout.ms", usual.TransactionTimeoutMs, 1),
        };
        return options switch
        {
            { EnableIdempotence: true, IsIdempotent: false } =>
                throw new FormatException("enable.idempotence: it needs acks=all"),
            { TransactionalId: not null, IsIdempotent: false } =>
                throw new FormatException("transactional.id: it needs enable.idempotence=true and acks=all"),
            { PartitionerRackAware: true, ClientRack: null or "" } =>
                throw new FormatException("partitioner.rack.aware: it needs client.rack"),
            _ => options,
        };
    }

    private static ConsumerOptions OfConsumer(PropertyReader reader)
    {
        var usual = new ConsumerOptions();
        var resetDuration = reader.DurationAfter("auto.offset.reset", "by_duration:");
        return new ConsumerOptions
        {
            GroupId = reader.Text("group.id"),
            GroupInstanceId = reader.Text("group.instance.id"),
            GroupProtocol = reader.Choice(
                "group.protocol", usual.GroupProtocol, ("classic", GroupProtocol.Classic),
                ("consumer", GroupProtocol.Consumer)),
            GroupRemoteAssignor = reader.Text("group.remote.assignor"),
            AssignmentStrategies = reader.Choices(
                "partition.assignment.strategy", usual.AssignmentStrategies, ("range", AssignmentStrategy.Range),
                ("roundrobin", AssignmentStrategy.RoundRobin),
                ("cooperative-sticky", AssignmentStrategy.CooperativeSticky),
                (JavaAssignors + "RangeAssignor", AssignmentStrategy.Range),
                (JavaAssignors + "RoundRobinAssignor", AssignmentStrategy.RoundRobin),
                (JavaAssignors + "CooperativeStickyAssignor", AssignmentStrategy.CooperativeSticky)),
            ClientRack = reader.Text("client.rack"),
            SessionTimeoutMs = reader.Number("session.timeout.ms", usual.SessionTimeoutMs, 1),
            HeartbeatIntervalMs = reader.Number("heartbeat.interval.ms", usual.HeartbeatIntervalMs, 1),
            MaxPollIntervalMs = reader.Number("max.poll.interval.ms", usual.MaxPollIntervalMs, 1),
            EnableAutoCommit = reader.Flag("enable.auto.commit", usual.EnableAutoCommit),
            AutoCommitIntervalMs = reader.Number("auto.commit.interval.ms", usual.AutoCommitIntervalMs),
            OffsetReset = resetDuration is not null ? OffsetReset.ByDuration : reader.Choice(
                "auto.offset.reset", usual.OffsetReset, ("earliest", OffsetReset.Earliest),
                ("latest", OffsetReset.Latest), ("none", OffsetReset.None),
                ("by_duration:PnDTnHnMn.nS", OffsetReset.ByDuration)),
            OffsetResetDuration = resetDuration ?? usual.OffsetResetDuration,
            IsolationLevel = reader.Choice(
                "isolation.level", usual.IsolationLevel, ("read_uncommitted", IsolationLevel.ReadUncommitted),
                ("read_committed", IsolationLevel.ReadCommitted)),
            FetchMinBytes = reader.Number("fetch.min.bytes", usual.FetchMinBytes),
            FetchMaxWaitMs = reader.Number("fetch.max.wait.ms", usual.FetchMaxWaitMs),
            FetchMaxBytes = reader.Number("fetch.max.bytes", usual.FetchMaxBytes),
            MaxPartitionFetchBytes = reader.Number("max.partition.fetch.bytes", usual.MaxPartitionFetchBytes),
            HandlerConcurrency = reader.Number("handler.concurrency", usual.HandlerConcurrency, 1),
            HandlerOrder = reader.Choice(
                "handler.order", usual.HandlerOrder, ("partition", HandlerOrder.Partition), ("key", HandlerOrder.Key)),
            CheckCrcs = reader.Flag("check.crcs", usual.CheckCrcs),
        };
    }

    private static ShareConsumerOptions OfShareConsumer(PropertyReader reader, string groupId)
    {
        var usual = new ShareConsumerOptions { GroupId = groupId };
        return usual with
        {
            MaxPollRecords = reader.Number("max.poll.records", usual.MaxPollRecords, 1),
            FetchMaxWaitMs = reader.Number("fetch.max.wait.ms", usual.FetchMaxWaitMs),
            FetchMaxBytes = reader.Number("fetch.max.bytes", usual.FetchMaxBytes),
        };
    }
}
