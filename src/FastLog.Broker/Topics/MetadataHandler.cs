using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>
/// Metadata: brokers, and the topics asked for by name or id (or all). A missing topic is created when both the
/// request and <c>auto.create.topics.enable</c> allow it; the answer then already has it.
/// </summary>
internal sealed class MetadataHandler(IBrokerView broker, TopicCreation topics)
    : RequestHandler<MetadataRequest, MetadataResponse>
{
    public const string OutOfDateReason =
        "this broker's metadata is out of date, so the client must ask another broker";

    // Earlier versions have no flag, and always allow topics to be created.
    private const short CreationFlagVersionMin = 4;

    // Clients of earlier versions do not know LISTENER_NOT_FOUND.
    private const short ListenerErrorVersionMin = 6;

    // Versions 10 and 11 have the fields for it, but their answers have no way to leave out a name.
    private const short TopicIdVersionMin = 12;

    /// <summary>Whether this broker is faulty and lacks metadata that others have.</summary>
    public Func<bool> IsOutOfDate { get; init; } = () => false;

    /// <summary>Who may have been elected without this broker's knowing.</summary>
    public Func<Rivals> FindRivals { get; init; } = () => Rivals.None;

    internal override async ValueTask<MetadataResponse> HandleAsync(RequestContext context, MetadataRequest request)
    {
        if (context.Version < TopicIdVersionMin && request.Topics?.Any(topic => NameIn(topic) is null) == true)
        {
            return Refuse(request.Topics);
        }

        if (context.Connection.State is ConnectionState state)
        {
            state.AsksAsProducer = request.AllowAutoTopicCreation && MayBeProducer(context, state);
        }

        var created = await CreateMissingAsync(context, request).ConfigureAwait(false);
        if (request.Topics is { } wanted)
        {
            await topics.WhenMadeAsync(wanted.Select(NameIn).OfType<string>()).ConfigureAwait(false);
        }

        var image = broker.Image;
        var listener = context.Connection.ListenerName;
        var response = new MetadataResponse
        {
            ClusterId = image.ClusterId,
            ControllerId = ShownBrokers.ControllerId(broker, listener),
        };
        AddBrokers(response, image, listener);
        if (WantsAll(request, context.Version))
        {
            foreach (var topic in image.Topics)
            {
                if (context.MaySee(AclResourceType.Topic, topic.Name))
                {
                    Describe(response.Topics.Add(), topic, image, context);
                }
            }
        }
        else
        {
            var named = request.Topics!.Select(topic => new TopicReference(NameIn(topic), topic.TopicId));
            foreach (var asked in named.Distinct())
            {
                Add(response.Topics.Add(), asked, image, created, context);
            }
        }

        if (IsOutOfDate() && !WantsAll(request, context.Version) && response.Topics.Any(IsAwaited))
        {
            // A client would ask for a new topic on this connection for as long as the fault lasts.
            // It gets no answer, because admin clients take a topic's error as final.
            context.Connection.Close(OutOfDateReason);
        }
        else if (!WantsAll(request, context.Version) && NamesReplacedLeader(response, image, FindRivals()))
        {
            context.Connection.CloseWhenAnswered(OutOfDateReason);
        }

        AddOperations(response, request, context);
        if (request.IncludeFormerIds)
        {
            AddFormerIds(response, image);
        }

        return response;
    }

    // Java's consumer asks for metadata before anything else, so at first only its default client id gives it away.
    private static bool MayBeProducer(in RequestContext context, ConnectionState state) =>
        context.Version >= CreationFlagVersionMin && context.Connection.Kind != PeerKind.Operator && !state.HasConsumed
        && !(state.SoftwareName == "apache-kafka-java"
            && state.ClientId?.StartsWith("consumer-", StringComparison.Ordinal) == true);

    private static void AddFormerIds(MetadataResponse response, MetadataImage image)
    {
        foreach (var topic in response.Topics.Where(topic => topic.ErrorCode == ErrorCode.None))
        {
            topic.OriginId = image.FindTopic(topic.TopicId)?.Mirror?.OriginId ?? Guid.Empty;
            if (!image.Deletions.IsEmpty)
            {
                topic.FormerIds.AddRange([.. image.Deletions.Before(topic.TopicId).Reverse().Select(one => one.Id)]);
            }
        }
    }

    /// <summary>Null for a topic that is asked for by id: Java sends an empty name beside it.</summary>
    private static string? NameIn(MetadataRequest.MetadataRequestTopic topic) =>
        topic.TopicId == Guid.Empty ? topic.Name : null;

    private static MetadataResponse Refuse(IEnumerable<MetadataRequest.MetadataRequestTopic> asked)
    {
        var response = new MetadataResponse();
        foreach (var topic in asked)
        {
            var entry = response.Topics.Add();
            (entry.Name, entry.TopicId, entry.ErrorCode) = (topic.Name ?? "", topic.TopicId, ErrorCode.InvalidRequest);
        }

        return response;
    }

    private static void AddOperations(
        MetadataResponse response, MetadataRequest request, in RequestContext context)
    {
        if (request.IncludeClusterAuthorizedOperations)
        {
            response.ClusterAuthorizedOperations = context.OperationsOnCluster();
        }

        if (!request.IncludeTopicAuthorizedOperations)
        {
            return;
        }

        foreach (var topic in response.Topics)
        {
            // A topic that was asked for by an id nobody knows has no name that something could be allowed for.
            if (topic.Name is not null && topic.ErrorCode != ErrorCode.TopicAuthorizationFailed)
            {
                topic.TopicAuthorizedOperations = context.OperationsOn(AclResourceType.Topic, topic.Name);
            }
        }
    }

    /// <summary>Null asks for all; version 0 has no null and asks for all with an empty list.</summary>
    private static bool WantsAll(MetadataRequest request, short version) =>
        request.Topics is null || (version == 0 && request.Topics.Count == 0);

    private bool NamesReplacedLeader(MetadataResponse response, MetadataImage image, Rivals rivals) =>
        rivals != Rivals.None && response.Topics
            .SelectMany(topic => image.FindTopic(topic.TopicId)?.Partitions.ToArray() ?? [])
            .Any(partition => rivals.MayHaveReplacedNeighbour(partition, broker.NodeId));

    private bool IsAwaited(MetadataResponse.MetadataResponseTopic topic) =>
        topic.ErrorCode.IsRetriable() || (topic.Name is { } name && topics.IsMaking(name));

    private async ValueTask<IReadOnlyDictionary<string, ErrorCode>> CreateMissingAsync(
        RequestContext context, MetadataRequest request)
    {
        var allowed = request.AllowAutoTopicCreation || context.Version < CreationFlagVersionMin;
        if (!allowed || request.Topics is null)
        {
            return TopicCreation.Nothing;
        }

        List<string>? missing = null;
        foreach (var topic in request.Topics)
        {
            if (NameIn(topic) is { } name && broker.Image.FindTopic(name) is null
                && context.Allows(AclOperation.Describe, AclResourceType.Topic, name))
            {
                (missing ??= []).Add(name);
            }
        }

        return missing is null
            ? TopicCreation.Nothing
            : await topics.AutoCreateAsync(context, missing).ConfigureAwait(false);
    }

    private static void Add(
        MetadataResponse.MetadataResponseTopic entry,
        TopicReference asked,
        MetadataImage image,
        IReadOnlyDictionary<string, ErrorCode> created,
        in RequestContext context)
    {
        var topic = asked.Name is null ? image.FindTopic(asked.Id) : image.FindTopic(asked.Name);
        if ((asked.Name ?? topic?.Name) is { } name
            && context.Check(AclResourceType.Topic, name) is not ErrorCode.None and var refusal)
        {
            // As he named it: the topic of an id has a name that he may not know.
            (entry.Name, entry.TopicId, entry.ErrorCode) = (asked.Name, asked.Id, refusal);
            return;
        }

        if (topic is not null)
        {
            Describe(entry, topic, image, context);
            return;
        }

        entry.Name = asked.Name;
        entry.TopicId = asked.Id;
        entry.IsInternal = asked.Name is not null && InternalTopics.IsInternal(asked.Name);
        entry.ErrorCode = asked.Name is null ? ErrorCode.UnknownTopicId
            : TopicNames.Check(asked.Name) is not null ? ErrorCode.InvalidTopicException
            : created.GetValueOrDefault(asked.Name, ErrorCode.UnknownTopicOrPartition);
    }

    private static void AddBrokers(MetadataResponse response, MetadataImage image, string listenerName)
    {
        foreach (var node in image.Brokers)
        {
            if (ShownBrokers.Find(image, node.Id, listenerName) is var (_, endPoint))
            {
                var entry = response.Brokers.Add();
                entry.NodeId = node.Id;
                entry.Host = endPoint.Host;
                entry.Port = endPoint.Port;
                entry.Rack = node.Rack;
            }
        }
    }

    private static void Describe(
        MetadataResponse.MetadataResponseTopic entry,
        TopicImage topic,
        MetadataImage cluster,
        in RequestContext context)
    {
        entry.Name = topic.Name;
        entry.TopicId = topic.Id;
        entry.IsInternal = topic.IsInternal;
        for (var i = 0; i < topic.PartitionsCount; i++)
        {
            var image = topic.Partitions[i];
            var partition = entry.Partitions.Add();
            partition.PartitionIndex = i;
            partition.ErrorCode = LeaderError(image.Leader, cluster, context);
            partition.LeaderId = partition.ErrorCode == ErrorCode.None ? image.Leader : PartitionImage.NoLeader;
            partition.LeaderEpoch = image.LeaderEpoch;
            partition.ReplicaNodes.AddRange(image.Replicas);
            partition.IsrNodes.AddRange(image.Isr);
            OfflineReplicas.AddTo(partition.OfflineReplicas, image, cluster);
        }
    }

    private static ErrorCode LeaderError(int leader, MetadataImage cluster, in RequestContext context) =>
        ShownBrokers.Find(cluster, leader, context.Connection.ListenerName) is not null ? ErrorCode.None
            : cluster.FindBroker(leader) is { IsFenced: false } && context.Version >= ListenerErrorVersionMin
                ? ErrorCode.ListenerNotFound
            : ErrorCode.LeaderNotAvailable;
}
