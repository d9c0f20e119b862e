using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Transactions;

/// <summary>EndTxn: commits or aborts a transaction; answered when that is decided for good.</summary>
internal sealed class EndTxnHandler(TransactionService transactions) : RequestHandler<EndTxnRequest, EndTxnResponse>
{
    private const short FencedVersionMin = 2;
    private const short MovingVersionMin = 5;

    internal override async ValueTask<EndTxnResponse> HandleAsync(RequestContext context, EndTxnRequest request)
    {
        if (request.TransactionalId.Length == 0)
        {
            return new EndTxnResponse { ErrorCode = ErrorCode.InvalidRequest };
        }

        if (context.Check(AclResourceType.TransactionalId, request.TransactionalId) is not ErrorCode.None
            and var refusal)
        {
            return new EndTxnResponse { ErrorCode = refusal };
        }

        var movesEpoch = context.Version >= MovingVersionMin;
        if (movesEpoch)
        {
            // An older request is a repeated one then. It must not wait, since it could end the next transaction.
            await transactions.WaitForMarkersAsync(request.TransactionalId).ConfigureAwait(false);
        }

        var response = await transactions
            .DecideAsync<EndTxnResponse>(
                request.TransactionalId,
                (shard, turn, newProducerId, reply) =>
                    shard.EndTransaction(turn, request, movesEpoch, newProducerId, reply))
            .ConfigureAwait(false);
        response.ErrorCode = FencedErrors.In(context.Version, FencedVersionMin, response.ErrorCode);
        return response;
    }
}
