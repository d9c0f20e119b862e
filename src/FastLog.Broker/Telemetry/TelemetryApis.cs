using FastLog.Broker.Configs;
using FastLog.Broker.Listeners;
using FastLog.Protocol;
using static FastLog.Broker.Authorization.Needs;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Broker.Telemetry;

/// <summary>The APIs that take the metrics of clients.</summary>
internal static class TelemetryApis
{
    public static Api[] All =>
    [
        Api.OfBrokers(
            ApiKey.ListClientMetricsResources,
            Whole(DescribeConfigs),
            broker => new ListConfigResourcesHandler(broker.View)),
        Api.OfBrokers(
            ApiKey.GetTelemetrySubscriptions,
            Nothing,
            broker => new GetTelemetrySubscriptionsHandler(broker.Telemetry)),
        Api.OfBrokers(ApiKey.PushTelemetry, Nothing, broker => new PushTelemetryHandler(broker.Telemetry)),
    ];
}
