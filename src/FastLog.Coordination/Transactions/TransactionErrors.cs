using FastLog.Coordination.Runtime;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Transactions;

/// <summary>Errors as the answers to requests about transactions carry them.</summary>
public static class TransactionErrors
{
    /// <summary>A new answer that says nothing but an error.</summary>
    /// <param name="error">The error.</param>
    /// <typeparam name="TResponse">The type of the answer.</typeparam>
    public static TResponse Respond<TResponse>(ErrorCode error)
        where TResponse : class, new()
    {
        var response = new TResponse();
        Overwrite(response, error);
        return response;
    }

    /// <summary>Turns an answer into an error.</summary>
    internal static void Overwrite(object response, ErrorCode error)
    {
        error = LogErrors.ForOthers(error);
        switch (response)
        {
            case InitProducerIdResponse init:
                (init.ErrorCode, init.ProducerId, init.ProducerEpoch) = (error, -1, -1);
                break;
            case EndTxnResponse end:
                (end.ErrorCode, end.ProducerId, end.ProducerEpoch) = (error, -1, -1);
                break;
            case PartitionsAnswer partitions:
                partitions.Error = error;
                break;
            case MarkerAnswer marker:
                marker.Error = error;
                break;
            case MarkerOrder order:
                order.Drop();
                break;
            case TransactionListing listing:
                listing.Error = error;
                break;
            case DescribeTransactionsResponse.DescribedTransaction described:
                (described.ErrorCode, described.TransactionState) = (error, "");
                described.Topics.Clear();
                break;
            default:
                throw new InvalidOperationException($"nobody knows where {response.GetType().Name} has its error");
        }
    }
}
