using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using Described = FastLog.Protocol.Messages.DescribeTransactionsResponse.DescribedTransaction;

namespace FastLog.Broker.Transactions;

/// <summary>DescribeTransactions (KIP-664): how the transactional ids stand that this broker coordinates.</summary>
internal sealed class DescribeTransactionsHandler(IBrokerView broker, TransactionService transactions)
    : RequestHandler<DescribeTransactionsRequest, DescribeTransactionsResponse>
{
    internal override async ValueTask<DescribeTransactionsResponse> HandleAsync(
        RequestContext context, DescribeTransactionsRequest request)
    {
        var response = new DescribeTransactionsResponse();
        foreach (var id in request.TransactionalIds)
        {
            if (context.Check(AclResourceType.TransactionalId, id) is not ErrorCode.None and var refusal)
            {
                response.TransactionStates.Add(new Described { TransactionalId = id, ErrorCode = refusal });
                continue;
            }

            var described = await DescribeAsync(id).ConfigureAwait(false);
            described.Topics.RemoveAll(topic => !context.MaySee(AclResourceType.Topic, topic.Topic));
            response.TransactionStates.Add(described);
        }

        return response;
    }

    private async Task<Described> DescribeAsync(string id)
    {
        if (id.Length == 0)
        {
            return new Described { ErrorCode = ErrorCode.InvalidRequest };
        }

        if (broker.Image.FindTopic(InternalTopics.TransactionState) is null)
        {
            // Nobody has used a transactional id yet.
            return new Described { TransactionalId = id, ErrorCode = ErrorCode.TransactionalIdNotFound };
        }

        return await transactions.Coordinator.Shards
            .ReadAsync<Described>(
                id,
                (shard, turn, reply) => shard.Describe(turn, id, reply),
                error => new Described { TransactionalId = id, ErrorCode = error })
            .ConfigureAwait(false);
    }
}
