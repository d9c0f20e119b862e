using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination.Transactions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Transactions;

/// <summary>
/// AddOffsetsToTxn: a producer is about to commit offsets of a group, so the partition that keeps the group becomes
/// part of its transaction.
/// </summary>
internal sealed class AddOffsetsToTxnHandler(
    IBrokerView broker, TopicCreation topics, TransactionPartitions partitions)
    : RequestHandler<AddOffsetsToTxnRequest, AddOffsetsToTxnResponse>
{
    private const short FencedVersionMin = 2;

    internal override async ValueTask<AddOffsetsToTxnResponse> HandleAsync(
        RequestContext context, AddOffsetsToTxnRequest request)
    {
        var refusal = context.Check(AclResourceType.TransactionalId, request.TransactionalId);
        refusal = refusal == ErrorCode.None ? context.Check(AclResourceType.Group, request.GroupId) : refusal;
        if (refusal != ErrorCode.None)
        {
            return new AddOffsetsToTxnResponse { ErrorCode = refusal };
        }

        // Maybe nobody has looked for the group's coordinator yet.
        await topics.EnsureInternalAsync(context, InternalTopics.ConsumerOffsets).ConfigureAwait(false);
        if (broker.Image.PartitionOf(InternalTopics.ConsumerOffsets, request.GroupId) is not { } partition)
        {
            return new AddOffsetsToTxnResponse { ErrorCode = ErrorCode.CoordinatorNotAvailable };
        }

        var producer = new TransactionalProducer(request.TransactionalId, request.ProducerId, request.ProducerEpoch);
        var errors = await partitions.AddForClientAsync(producer, [partition]).ConfigureAwait(false);
        var error = FencedErrors.In(context.Version, FencedVersionMin, errors[0]);
        return new AddOffsetsToTxnResponse { ErrorCode = error };
    }
}
