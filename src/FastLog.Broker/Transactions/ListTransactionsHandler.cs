using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Requests;
using FastLog.Coordination.Runtime;
using FastLog.Coordination.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using FastLog.Security.Patterns;

namespace FastLog.Broker.Transactions;

/// <summary>ListTransactions (KIP-664, KIP-994, KIP-1152): the transactional ids coordinated here.</summary>
internal sealed class ListTransactionsHandler(CoordinatorHost coordinators)
    : RequestHandler<ListTransactionsRequest, ListTransactionsResponse>
{
    private const int PatternLengthMax = 4_096;

    private static readonly string[] States = Enum.GetNames<TransactionState>();

    internal override async ValueTask<ListTransactionsResponse> HandleAsync(
        RequestContext context, ListTransactionsRequest request)
    {
        if (!TryRead(request.TransactionalIdPattern, out var pattern))
        {
            return request.ErrorResponse(ErrorCode.InvalidRegularExpression, context.Version);
        }

        var response = new ListTransactionsResponse();
        response.UnknownStateFilters.AddRange([.. request.StateFilters.Except(States, StringComparer.Ordinal)]);

        // A partition that is led here since a moment may have no shard yet.
        await coordinators.Followed.ConfigureAwait(false);
        if (coordinators.Transactions.Coordinator.Shards.MayAnyBeReplaced)
        {
            // Java's admin client retries no other error here.
            response.ErrorCode = ErrorCode.CoordinatorLoadInProgress;
            return response;
        }

        var listings = await coordinators.Transactions.Coordinator.Shards
            .AskAllAsync<TransactionListing>(
                (shard, turn, reply) => shard.List(turn, request, reply), ShardAnswer.Failed<TransactionListing>)
            .ConfigureAwait(false);
        // Who asks while one shard is being loaded comes again, and does not miss its transactions.
        response.ErrorCode = listings
            .Select(listing => listing.Error)
            .FirstOrDefault(error => error == ErrorCode.CoordinatorLoadInProgress);
        if (response.ErrorCode != ErrorCode.None)
        {
            return response;
        }

        foreach (var transaction in listings.SelectMany(listing => listing.Transactions))
        {
            if (!context.MaySee(AclResourceType.TransactionalId, transaction.TransactionalId)
                || pattern?.Matches(transaction.TransactionalId) == false)
            {
                continue;
            }

            var entry = response.TransactionStates.Add();
            entry.TransactionalId = transaction.TransactionalId;
            entry.ProducerId = transaction.ProducerId;
            entry.TransactionState = transaction.State;
        }

        return response;
    }

    // Without backtracking, as in Kafka: anybody may send one.
    private static bool TryRead(string? text, out JavaPattern? pattern)
    {
        pattern = null;
        try
        {
            if (text is { Length: > 0 and <= PatternLengthMax })
            {
                pattern = JavaPattern.ParseLinear(text);
            }

            return pattern is not null || string.IsNullOrEmpty(text);
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
