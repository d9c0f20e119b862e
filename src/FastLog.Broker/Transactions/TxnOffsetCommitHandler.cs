using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Cluster.Node;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;
using FastLog.Storage;

namespace FastLog.Broker.Transactions;

/// <summary>TxnOffsetCommit: a group's offsets that count when a producer's transaction is committed.</summary>
internal sealed class TxnOffsetCommitHandler(
    IBrokerNode node, GroupCoordinator groups, TransactionPartitions partitions)
    : RequestHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse>
{
    private const short LoadingVersionMin = 2;
    private const short AddingVersionMin = 5;

    internal override async ValueTask<TxnOffsetCommitResponse> HandleAsync(
        RequestContext context, TxnOffsetCommitRequest request)
    {
        if (request.GroupId.Length == 0)
        {
            return request.ErrorResponse(ErrorCode.InvalidGroupId);
        }

        var refusal = context.Check(AclResourceType.TransactionalId, request.TransactionalId);
        refusal = refusal == ErrorCode.None ? context.Check(AclResourceType.Group, request.GroupId) : refusal;
        if (refusal != ErrorCode.None)
        {
            return request.ErrorResponse(refusal);
        }

        var areById = context.Version >= OffsetProtocol.FirstTransactionalVersionOfTopicIds;
        foreach (var topic in request.Topics)
        {
            topic.Name = areById ? OffsetTopics.NameOf(node.Image, topic.TopicId) : topic.Name;
        }

        var refused = context.TakeOutRefused(
            AclResourceType.Topic, request.Topics, topic => areById && topic.Name.Length == 0 ? null : topic.Name);
        if (refused is null)
        {
            return await CommitAsync(context, request).ConfigureAwait(false);
        }

        var forbidden = new TxnOffsetCommitRequest();
        forbidden.Topics.AddRange(refused.AsSpan());
        var response = forbidden.ErrorResponse(ErrorCode.TopicAuthorizationFailed);
        if (request.Topics.Count > 0)
        {
            var committed = await CommitAsync(context, request).ConfigureAwait(false);
            response.Topics.AddRange(committed.Topics.AsSpan());
        }

        return response;
    }

    private async ValueTask<TxnOffsetCommitResponse> CommitAsync(RequestContext context, TxnOffsetCommitRequest request)
    {
        if (Find(request.GroupId) is not { } partition)
        {
            return request.ErrorResponse(ErrorCode.NotCoordinator);
        }

        var (guard, error) = await AdmitAsync(request, partition, context.Version).ConfigureAwait(false);
        if (error != ErrorCode.None)
        {
            return Fail(error);
        }

        var transaction = new ProducerTransaction(request.ProducerId, request.ProducerEpoch, guard);
        var response = await groups.Shards
            .AskAsync<TxnOffsetCommitResponse>(
                request.GroupId,
                (shard, turn, reply) => shard.OffsetProtocol.Commit(
                    turn.Within(context.Room), request, transaction, reply, context.Version),
                Fail)
            .ConfigureAwait(false);
        foreach (var topic in response.Topics)
        {
            foreach (var entry in topic.Partitions)
            {
                entry.ErrorCode = InVersion(entry.ErrorCode);
            }
        }

        return response;

        TxnOffsetCommitResponse Fail(ErrorCode failure) => request.ErrorResponse(InVersion(failure));

        // Older producers take COORDINATOR_LOAD_IN_PROGRESS for a fatal error here (as in Kafka).
        ErrorCode InVersion(ErrorCode failure) =>
            failure == ErrorCode.CoordinatorLoadInProgress && context.Version < LoadingVersionMin
                ? ErrorCode.CoordinatorNotAvailable
                : failure;
    }

    private Partition? Find(string groupId) =>
        node.Image.PartitionOf(InternalTopics.ConsumerOffsets, groupId) is var (topic, index)
            ? node.Replicas.Find(topic, index)
            : null;

    private async ValueTask<(TransactionGuard? Guard, ErrorCode Error)> AdmitAsync(
        TxnOffsetCommitRequest request, Partition partition, short version)
    {
        var adds = version >= AddingVersionMin;
        if (!adds && !node.Config.Transactions.IsVerificationEnabled)
        {
            return (null, ErrorCode.None);
        }

        var guard = TakeGuard();
        if (guard == TransactionGuard.Opened)
        {
            return (guard, ErrorCode.None);
        }

        var producer = new TransactionalProducer(request.TransactionalId, request.ProducerId, request.ProducerEpoch);
        var errors = await partitions
            .AskAsync(
                producer,
                [new TopicPartition(partition.Topic, partition.Index)],
                isVerifyOnly: !adds,
                () => guard = TakeGuard(),
                () => guard == TakeGuard())
            .ConfigureAwait(false);
        return (guard, InOffsetCommit(version, errors[0]));

        TransactionGuard TakeGuard() =>
            partition.GuardTransaction(request.ProducerId, request.ProducerEpoch, baseSequence: -1, adds);
    }

    /// <summary>The coordinator's errors as producers know them here.</summary>
    private static ErrorCode InOffsetCommit(short version, ErrorCode error) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when version < AddingVersionMin => ErrorCode.InvalidTxnState,
        // Producers come again for this one, and do not look for another coordinator of the group.
        ErrorCode.ConcurrentTransactions or ErrorCode.NetworkException or ErrorCode.CoordinatorNotAvailable
            or ErrorCode.NotCoordinator => ErrorCode.CoordinatorLoadInProgress,
        _ => error,
    };
}
