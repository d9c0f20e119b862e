using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Nodes;

/// <summary>UnregisterBroker (KIP-631): forgets a broker that is gone; this one, which runs, is refused.</summary>
internal sealed class UnregisterBrokerHandler(IBrokerView broker, Controller controller)
    : RequestHandler<UnregisterBrokerRequest, UnregisterBrokerResponse>
{
    internal override async ValueTask<UnregisterBrokerResponse> HandleAsync(
        RequestContext context, UnregisterBrokerRequest request)
    {
        var (error, message) = await controller
            .UnregisterBrokerAsync(
                request.BrokerId, broker.NodeId, request.IgnoresDeletedTopics, CancellationToken.None)
            .ConfigureAwait(false);
        return new UnregisterBrokerResponse
        {
            ErrorCode = error,
            ErrorMessage = error switch
            {
                ErrorCode.None => "",
                ErrorCode.InvalidRequest => $"Broker {request.BrokerId} is running.",
                ErrorCode.BrokerIdNotRegistered => $"Broker {request.BrokerId} is not registered.",
                _ => message ?? error.Message(),
            },
        };
    }
}
