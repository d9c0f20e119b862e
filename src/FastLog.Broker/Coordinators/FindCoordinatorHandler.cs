using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Coordinators;

/// <summary>
/// FindCoordinator: the leader of the partition that keeps a group, a transactional id or a share partition. Creates
/// the coordinator's topic when it is asked for the first time.
/// </summary>
internal sealed class FindCoordinatorHandler(
    IBrokerView broker, TopicCreation topics, CoordinatorHost coordinators, Func<Rivals> rivals)
    : RequestHandler<FindCoordinatorRequest, FindCoordinatorResponse>
{
    private const sbyte GroupKey = 0;
    private const sbyte TransactionKey = 1;
    private const sbyte ShareKey = 2;
    private const short ShareVersionMin = 6;

    internal override async ValueTask<FindCoordinatorResponse> HandleAsync(
        RequestContext context, FindCoordinatorRequest request)
    {
        if (request.KeyType == GroupKey)
        {
            context.NoteConsumer();
        }

        var response = new FindCoordinatorResponse();
        if (context.Version < 4)
        {
            var found = await FindAsync(request.Key, request.KeyType, context).ConfigureAwait(false);
            response.ErrorCode = found.ErrorCode;
            // Versions before 4 say NONE where there is nothing to say.
            response.ErrorMessage = found.ErrorCode == ErrorCode.None ? ErrorCode.None.Name() : found.ErrorCode.Message();
            (response.NodeId, response.Host, response.Port) = (found.NodeId, found.Host, found.Port);
            return response;
        }

        foreach (var key in request.CoordinatorKeys)
        {
            var found = await FindAsync(key, request.KeyType, context).ConfigureAwait(false);
            var entry = response.Coordinators.Add();
            entry.Key = key;
            entry.ErrorCode = found.ErrorCode;
            entry.ErrorMessage = found.ErrorCode.Message();
            (entry.NodeId, entry.Host, entry.Port) = (found.NodeId, found.Host, found.Port);
        }

        return response;
    }

    private async ValueTask<Coordinator> FindAsync(string key, sbyte keyType, RequestContext context)
    {
        var topic = keyType switch
        {
            GroupKey => InternalTopics.ConsumerOffsets,
            TransactionKey => InternalTopics.TransactionState,
            ShareKey when context.Version >= ShareVersionMin && SharePartitionKey.IsKey(key) =>
                InternalTopics.ShareGroupState,
            _ => null,
        };
        if (topic is null)
        {
            return Coordinator.None(ErrorCode.InvalidRequest);
        }

        var resource = keyType == GroupKey ? AclResourceType.Group : AclResourceType.TransactionalId;
        var refusal = keyType == ShareKey ? context.CheckCluster() : context.Check(resource, key);
        if (refusal != ErrorCode.None)
        {
            return Coordinator.None(refusal);
        }

        await topics.EnsureInternalAsync(context, topic).ConfigureAwait(false);

        // Who is told where the coordinator is finds it ready, also when another client has just had the topic made.
        await coordinators.Followed.ConfigureAwait(false);
        var image = broker.Image;
        var partition = image.PartitionOf(topic, key);
        if (partition is { } kept && coordinators.IsReplaced(topic, kept.Partition))
        {
            context.Connection.CloseWhenAnswered(ReplacedCoordinatorNotice.Reason);
            return Coordinator.None(ErrorCode.CoordinatorNotAvailable);
        }

        if (partition is { } named && image.FindPartition(topic, named.Partition) is { } known
            && rivals().MayHaveReplacedNeighbour(known, broker.NodeId))
        {
            context.Connection.CloseWhenAnswered(MetadataHandler.OutOfDateReason);
        }

        var leader = image.LeaderOf(partition);
        return ShownBrokers.Find(image, leader, context.Connection.ListenerName) is var (_, endPoint)
            ? new Coordinator(ErrorCode.None, leader, endPoint.Host, endPoint.Port)
            : Coordinator.None(ErrorCode.CoordinatorNotAvailable);
    }

    private readonly record struct Coordinator(ErrorCode ErrorCode, int NodeId, string Host, int Port)
    {
        public static Coordinator None(ErrorCode error) => new(error, -1, "", -1);
    }
}
