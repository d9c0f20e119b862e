using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Globalization;
using FastLog.Broker.Forwarding;
using FastLog.Broker.Loggers;
using FastLog.Broker.Requests;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Failure = FastLog.Protocol.Messages.CreateTopicsResponse.CreatableTopicResult;
using NewTopic = FastLog.Protocol.Messages.CreateTopicsRequest.CreatableTopic;

namespace FastLog.Broker.Topics;

/// <summary>
/// Topics that nobody created by hand: those a client asks metadata for while <c>auto.create.topics.enable</c> is
/// set, the coordinators' own topics when they are first needed, and the internal topics of streams groups.
/// </summary>
public sealed class TopicCreation(ActiveController controller, IBrokerView broker, BrokerConfig config)
{
    /// <summary>Nothing was created and nothing failed.</summary>
    public static readonly IReadOnlyDictionary<string, ErrorCode> Nothing =
        ReadOnlyDictionary<string, ErrorCode>.Empty;

    private const short CreateTopicsVersion = 7;

    // While the controller is another node, a client that asked for metadata gets it without the topic after this time
    // and asks again: the other topics that it asked for are not to wait for a controller that is being elected.
    private static readonly TimeSpan RemoteWait = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, byte> _underWay = new(StringComparer.Ordinal);

    /// <summary>Logs the rules that refuse topics, since the answer to Metadata has no room for a reason.</summary>
    public LimitWarnings? Warnings { get; init; }

    /// <summary>A replication factor, or the number of brokers that are not cordoned if that is lower.</summary>
    public static short CappedFactor(short factor, MetadataImage image) => BrokerConfig.InternalTopicReplicationFactor(
        factor, image.Brokers.ToArray().Count(one => !image.IsCordoned(one.Id)));

    /// <summary>Creates the topics with the broker's defaults where the configuration allows it.</summary>
    /// <param name="context">Who asked for them.</param>
    /// <param name="names">Their names.</param>
    /// <returns>What to answer, by name, for those that this broker does not know afterwards.</returns>
    public async ValueTask<IReadOnlyDictionary<string, ErrorCode>> AutoCreateAsync(
        RequestContext context, IReadOnlyList<string> names)
    {
        var wanted = names.Where(MayCreate).Distinct().Select(Describe).ToList();
        if (wanted.Count == 0)
        {
            return Nothing;
        }

        var refusals = (await CreateAsync(context, wanted).ConfigureAwait(false)).ToDictionary(
            topic => topic.Name,
            // To whom asks for metadata it is a topic that is not there yet, and he asks again.
            topic => topic.ErrorCode == ErrorCode.ThrottlingQuotaExceeded
                ? ErrorCode.UnknownTopicOrPartition
                : topic.ErrorCode);

        // Another broker may have shown the topic already. librdkafka would take UNKNOWN_TOPIC_OR_PARTITION for its
        // deletion and fail the records that wait.
        return wanted.ToDictionary(
            topic => topic.Name, topic => refusals.GetValueOrDefault(topic.Name, ErrorCode.LeaderNotAvailable));
    }

    /// <summary>Creates topics with the client's rights. It waits only briefly for another node.</summary>
    /// <returns>The topics that were refused. The others exist, or may have to be asked for again.</returns>
    public Task<List<Failure>> CreateAsync(RequestContext context, List<NewTopic> topics) =>
        controller.IsHere ? AskAsync(context, topics) : CreateElsewhereAsync(context, topics);

    /// <summary>Creates one of the coordinators' topics; that it exists already is fine. The broker does so itself:
    /// whoever may use a coordinator need not have the right to create topics.</summary>
    /// <param name="context">Who needs it.</param>
    /// <param name="name">The topic.</param>
    public async ValueTask CreateInternalAsync(RequestContext context, string name) =>
        await AutoCreateAsync(context.OfThisNode(), [name]).ConfigureAwait(false);

    /// <summary>The same, unless this broker knows the topic.</summary>
    public ValueTask EnsureInternalAsync(RequestContext context, string name) =>
        broker.Image.FindTopic(name) is null ? CreateInternalAsync(context, name) : WhenMadeAsync([name]);

    /// <summary>Waits briefly for the logs of topics that are just being created. A client that is told of them earlier
    /// has its first write refused, and with acks=0 it would not even know.</summary>
    public ValueTask WhenMadeAsync(IEnumerable<string> names) =>
        names.Any(IsMaking) ? new ValueTask(controller.WhenKnownAsync(_ => true)) : ValueTask.CompletedTask;

    /// <summary>Whether new replicas of a topic still wait for their logs on this broker.</summary>
    public bool IsMaking(string name) => controller.Replicas?.IsMaking(name) == true;

    private async Task<List<Failure>> CreateElsewhereAsync(RequestContext context, List<NewTopic> topics)
    {
        // Thousands of clients may ask for one topic while no controller answers.
        var mine = topics.Where(topic => _underWay.TryAdd(topic.Name, 0)).ToList();
        if (mine.Count == 0)
        {
            return [];
        }

        var creation = CreateAndForgetAsync(context, mine);
        await ((Task)creation).WaitAsync(RemoteWait, controller.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return creation.IsCompletedSuccessfully ? await creation.ConfigureAwait(false) : [];
    }

    private async Task<List<Failure>> CreateAndForgetAsync(RequestContext context, List<NewTopic> topics)
    {
        try
        {
            return await AskAsync(context, topics).ConfigureAwait(false);
        }
        catch (ProtocolException)
        {
            // A controller that does not know our version of CreateTopics: the topics stay unknown.
            return topics.ConvertAll(
                topic => new Failure { Name = topic.Name, ErrorCode = ErrorCode.UnknownTopicOrPartition });
        }
        finally
        {
            topics.ForEach(topic => _underWay.TryRemove(topic.Name, out _));
        }
    }

    private async Task<List<Failure>> AskAsync(RequestContext context, List<NewTopic> topics)
    {
        // Without a timeout the controller does not hold the request while the cluster forms: these clients ask again.
        var request = controller.IsHere ? new CreateTopicsRequest { TimeoutMs = 0 } : new CreateTopicsRequest();
        request.Topics.AddRange(topics);
        request.IsAutomatic = true;
        var asked = context.Header;
        var header = new RequestHeader(ApiKey.CreateTopics, CreateTopicsVersion, asked.CorrelationId, asked.ClientId);
        var response = (CreateTopicsResponse)await controller
            .AskAsync(context.Needing(header), request)
            .ConfigureAwait(false);
        foreach (var refused in response.Topics.Where(topic => topic.ErrorCode == ErrorCode.PolicyViolation))
        {
            if (TopicPolicy.FindKeyIn(refused.ErrorMessage ?? "") is { } rule)
            {
                Warnings?.Reached($"A topic was not created automatically, because it would break the rule {rule}");
            }
        }

        return response.Topics
            .Where(topic => topic.ErrorCode is not (
                ErrorCode.None or ErrorCode.TopicAlreadyExists or ErrorCode.RequestTimedOut or ErrorCode.NotController))
            .ToList();
    }

    private bool MayCreate(string name) =>
        TopicNames.Check(name) is null && (config.IsAutoCreateTopicsEnabled || InternalTopics.IsInternal(name));

    /// <summary>How a topic is created that nobody creates by hand.</summary>
    public NewTopic Describe(string name) => name switch
    {
        InternalTopics.ConsumerOffsets => Coordinator(
            name,
            config.OffsetsTopicNumPartitions,
            config.OffsetsTopicReplicationFactor,
            config.OffsetsTopicSegmentBytes,
            "producer"),
        InternalTopics.TransactionState => TransactionState(),
        InternalTopics.ShareGroupState => ShareGroupState(config.Shares),
        InternalTopics.Schemas => Schemas(),
        _ => new NewTopic { Name = name, NumPartitions = -1, ReplicationFactor = -1 },
    };

    private NewTopic TransactionState()
    {
        var topic = Coordinator(
            InternalTopics.TransactionState,
            config.TransactionStateLogNumPartitions,
            config.TransactionStateLogReplicationFactor,
            config.TransactionStateLogSegmentBytes,
            "uncompressed");
        ConfigureMinimum(topic, "transaction.state.log.min.isr", config.Transactions.InSyncReplicasMin);
        return topic;
    }

    private NewTopic ShareGroupState(ShareConfig shares)
    {
        var topic = Coordinator(
            InternalTopics.ShareGroupState, shares.PartitionsCount, shares.ReplicationFactor, shares.SegmentBytes,
            "producer");
        ConfigureMinimum(topic, "share.coordinator.state.topic.min.isr", shares.InSyncReplicasMin);
        // A snapshot takes up to 40 bytes for each of share.partition.max.record.locks.
        Configure(topic, "max.message.bytes", "8388608");
        var isPruned = FeatureLevels.UsesKafkaShareRecords(broker.Image);
        foreach (var (name, value) in isPruned ? InternalTopics.PrunedShareState : [])
        {
            Configure(topic, name, value);
        }

        return topic;
    }

    private NewTopic Schemas()
    {
        var topic = Coordinator(
            InternalTopics.Schemas, 1, config.OffsetsTopicReplicationFactor, config.OffsetsTopicSegmentBytes,
            "producer");
        // A schema that is lost leaves its id to another one.
        Configure(topic, "min.insync.replicas", topic.ReplicationFactor > 2 ? "2" : "1");
        Configure(topic, "unclean.leader.election.enable", "false");
        Configure(topic, "flush.messages", "1");
        Configure(topic, "max.message.bytes", "8388608");
        return topic;
    }

    private NewTopic Coordinator(string name, int partitions, short replicationFactor, int segmentBytes, string compression)
    {
        // A smaller cluster begins with fewer replicas, and the controller adds the others as brokers join.
        var topic = new NewTopic
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = CappedFactor(replicationFactor, broker.Image),
        };
        Configure(topic, "cleanup.policy", "compact");
        Configure(topic, "segment.bytes", segmentBytes.ToString(CultureInfo.InvariantCulture));
        Configure(topic, "compression.type", compression);
        return topic;
    }

    // With two replicas, the default of 2 would end all writes when either broker stops. The controller raises the 1.
    private void ConfigureMinimum(NewTopic topic, string key, int value) => Configure(
        topic,
        "min.insync.replicas",
        topic.ReplicationFactor > 2 || config.Values.IsSet(key) ? value.ToString(CultureInfo.InvariantCulture) : "1");

    private static void Configure(NewTopic topic, string name, string value)
    {
        var config = topic.Configs.FirstOrDefault(given => given.Name == name) ?? topic.Configs.Add();
        (config.Name, config.Value) = (name, value);
    }
}
