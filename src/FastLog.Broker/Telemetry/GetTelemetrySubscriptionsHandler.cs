using FastLog.Broker.Requests;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Telemetry;

/// <summary>GetTelemetrySubscriptions: which metrics a client is to push, and how often (KIP-714).</summary>
internal sealed class GetTelemetrySubscriptionsHandler(ClientMetricsReceiver receiver)
    : RequestHandler<GetTelemetrySubscriptionsRequest, GetTelemetrySubscriptionsResponse>
{
    internal override ValueTask<GetTelemetrySubscriptionsResponse> HandleAsync(
        RequestContext context, GetTelemetrySubscriptionsRequest request)
    {
        var id = request.ClientInstanceId == Guid.Empty ? NodeEnvironment.Current.NewId() : request.ClientInstanceId;
        var (error, subscription) = receiver.Ask(context, id);
        var response = new GetTelemetrySubscriptionsResponse { ErrorCode = error };
        if (error == ErrorCode.None)
        {
            response.ClientInstanceId = id;
            response.SubscriptionId = subscription.Id;
            response.PushIntervalMs = subscription.PushIntervalMs;
            response.TelemetryMaxBytes = receiver.BytesMax;
            response.DeltaTemporality = true;
            foreach (var type in ClientTelemetry.CompressionTypes)
            {
                response.AcceptedCompressionTypes.Add(type);
            }

            foreach (var metric in subscription.Metrics)
            {
                response.RequestedMetrics.Add(metric);
            }
        }

        return ValueTask.FromResult(response);
    }
}
