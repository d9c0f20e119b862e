using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Coordination.Transactions;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.Storage;
using Topic = FastLog.Protocol.Messages.AddPartitionsToTxnRequest.AddPartitionsToTxnTopic;
using TopicResult = FastLog.Protocol.Messages.AddPartitionsToTxnResponse.AddPartitionsToTxnTopicResult;

namespace FastLog.Broker.Transactions;

/// <summary>
/// AddPartitionsToTxn: producers name the partitions that they are about to write to. From version 4 on brokers do it
/// for them, for several transactions at once.
/// </summary>
internal sealed class AddPartitionsToTxnHandler(TransactionPartitions partitions)
    : RequestHandler<AddPartitionsToTxnRequest, AddPartitionsToTxnResponse>
{
    private const short FencedVersionMin = 2;
    private const short BatchedVersionMin = 4;
    private const short AbortableVersionMin = 5;

    public override RequestStream? Stream => RequestStreams.Nodes;

    internal override async ValueTask<AddPartitionsToTxnResponse> HandleAsync(
        RequestContext context, AddPartitionsToTxnRequest request)
    {
        var response = new AddPartitionsToTxnResponse();
        if (context.Version < BatchedVersionMin)
        {
            var producer = new TransactionalProducer(
                request.V3AndBelowTransactionalId, request.V3AndBelowProducerId, request.V3AndBelowProducerEpoch);
            if (WhyRefused(context, request) is { } refusal)
            {
                Answer(request.V3AndBelowTopics, refusal, response.ResultsByTopicV3AndBelow);
                return response;
            }

            await AnswerAsync(
                producer, request.V3AndBelowTopics, false, context.Version, response.ResultsByTopicV3AndBelow)
                .ConfigureAwait(false);
            return response;
        }

        // Only brokers ask so. They have looked whether their clients may.
        response.ErrorCode = context.CheckCluster();
        if (response.ErrorCode != ErrorCode.None)
        {
            return response;
        }

        // All are decided before the first is waited for.
        await Task.WhenAll([.. request.Transactions.Select(transaction =>
        {
            var entry = response.ResultsByTransaction.Add();
            entry.TransactionalId = transaction.TransactionalId;
            var producer = new TransactionalProducer(
                transaction.TransactionalId, transaction.ProducerId, transaction.ProducerEpoch);
            return AnswerAsync(
                producer, transaction.Topics, transaction.VerifyOnly, context.Version, entry.TopicResults);
        })]).ConfigureAwait(false);
        return response;
    }

    /// <summary>The errors of topics when a producer may not have all of this done; null when he may.</summary>
    private static Func<string, ErrorCode>? WhyRefused(RequestContext context, AddPartitionsToTxnRequest request)
    {
        if (context.Access is null)
        {
            return null;
        }

        if (context.Check(AclResourceType.TransactionalId, request.V3AndBelowTransactionalId)
            is not ErrorCode.None and var refusal)
        {
            return _ => refusal;
        }

        var refused = request.V3AndBelowTopics.Select(topic => topic.Name)
            .Where(name => context.Check(AclResourceType.Topic, name) != ErrorCode.None)
            .ToHashSet(StringComparer.Ordinal);
        return refused.Count == 0
            ? null
            : name => refused.Contains(name) ? ErrorCode.TopicAuthorizationFailed : ErrorCode.OperationNotAttempted;
    }

    /// <summary>Gives each partition its entry; the error is asked once for each, in their order.</summary>
    private static void Answer(
        MessageList<Topic> topics, Func<string, ErrorCode> errorOf, MessageList<TopicResult> results)
    {
        foreach (var topic in topics)
        {
            var entry = results.Add();
            entry.Name = topic.Name;
            foreach (var index in topic.Partitions)
            {
                var partition = entry.ResultsByPartition.Add();
                (partition.PartitionIndex, partition.PartitionErrorCode) = (index, errorOf(topic.Name));
            }
        }
    }

    private async Task AnswerAsync(
        TransactionalProducer producer,
        MessageList<Topic> topics,
        bool isVerifyOnly,
        short version,
        MessageList<TopicResult> results)
    {
        List<TopicPartition> asked =
            [.. topics.SelectMany(topic => topic.Partitions.Select(index => new TopicPartition(topic.Name, index)))];

        // A broker's request never waits for markers. They would take away the guards that it took before it asked,
        // and the answers for other transactions would wait behind it.
        var answering = version < BatchedVersionMin
            ? partitions.AddForClientAsync(producer, asked)
            : partitions.AnswerAsync(producer, asked, isVerifyOnly);
        var errors = await answering.ConfigureAwait(false);
        var next = 0;
        Answer(topics, _ => InVersion(version, errors[next++]), results);
    }

    private static ErrorCode InVersion(short version, ErrorCode error) =>
        error == ErrorCode.TransactionAbortable && version < AbortableVersionMin
            ? ErrorCode.InvalidTxnState
            : FencedErrors.In(version, FencedVersionMin, error);
}
