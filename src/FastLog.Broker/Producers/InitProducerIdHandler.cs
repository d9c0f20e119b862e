using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Broker.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Producers;

/// <summary>
/// InitProducerId: a new id with epoch 0 for an idempotent producer; for a transactional one the next epoch of its id,
/// which fences whoever had the one before.
/// </summary>
internal sealed class InitProducerIdHandler(ProducerIds producerIds, TransactionService transactions)
    : RequestHandler<InitProducerIdRequest, InitProducerIdResponse>
{
    private const short FencedVersionMin = 4;

    internal override async ValueTask<InitProducerIdResponse> HandleAsync(
        RequestContext context, InitProducerIdRequest request)
    {
        // Version 3 may carry the producer's id and epoch after an error: either both or none (KIP-360).
        if (request.TransactionalId is "" || request.ProducerId < 0 != request.ProducerEpoch < 0)
        {
            return request.ErrorResponse(ErrorCode.InvalidRequest);
        }

        if (Check(context, request.TransactionalId) is not ErrorCode.None and var refusal)
        {
            return request.ErrorResponse(refusal);
        }

        if (request.TransactionalId is { } transactionalId)
        {
            await transactions.WaitForMarkersAsync(transactionalId).ConfigureAwait(false);
            var response = await transactions
                .DecideAsync<InitProducerIdResponse>(
                    transactionalId,
                    (shard, turn, newProducerId, reply) =>
                        shard.InitProducerId(turn.Within(context.Room), request, newProducerId, reply))
                .ConfigureAwait(false);
            response.ErrorCode = FencedErrors.In(context.Version, FencedVersionMin, response.ErrorCode);
            return response;
        }

        var (error, producerId) = await producerIds.NextAsync().ConfigureAwait(false);
        return error == ErrorCode.None
            ? new InitProducerIdResponse { ProducerId = producerId, ProducerEpoch = 0 }
            : request.ErrorResponse(error);
    }

    /// <summary>Whoever may write to any topic may do so with an idempotent producer.</summary>
    private static ErrorCode Check(in RequestContext context, string? transactionalId) =>
        transactionalId is not null ? context.Check(AclResourceType.TransactionalId, transactionalId)
        : context.Access is not { } access || access.Authorizer.MayWriteSomewhere(context.Requester) ? ErrorCode.None
        : context.CheckCluster();
}
