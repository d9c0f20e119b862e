using System.Globalization;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Configs;

/// <summary>
/// ListConfigResources (KIP-1142): what can be configured. Version 0, ListClientMetricsResources, has only the
/// subscriptions to clients' metrics.
/// </summary>
internal sealed class ListConfigResourcesHandler(IBrokerView broker)
    : RequestHandler<ListClientMetricsResourcesRequest, ListClientMetricsResourcesResponse>
{
    // In the order of Kafka's answer.
    private static readonly ConfigResourceType[] Types =
    [
        ConfigResourceType.Group, ConfigResourceType.ClientMetrics, ConfigResourceType.BrokerLogger,
        ConfigResourceType.Broker, ConfigResourceType.Topic,
    ];

    internal override ValueTask<ListClientMetricsResourcesResponse> HandleAsync(
        RequestContext context, ListClientMetricsResourcesRequest request)
    {
        ConfigResourceType[] wanted = context.Version == 0
            ? [ConfigResourceType.ClientMetrics]
            : [.. request.ResourceTypes.Select(type => (ConfigResourceType)type)];
        if (wanted.Except(Types).Any())
        {
            return ValueTask.FromResult(request.ErrorResponse(ErrorCode.UnsupportedVersion, context.Version));
        }

        var response = new ListClientMetricsResourcesResponse();
        var image = broker.Image;
        foreach (var type in wanted.Length == 0 ? Types : Types.Intersect(wanted))
        {
            foreach (var name in NamesOf(type, image, context.Connection.ListenerName))
            {
                var entry = response.ClientMetricsResources.Add();
                (entry.Name, entry.ResourceType) = (name, (sbyte)type);
            }
        }

        return ValueTask.FromResult(response);
    }

    private static IEnumerable<string> NamesOf(ConfigResourceType type, MetadataImage image, string listener) =>
        type switch
        {
            ConfigResourceType.Topic => image.Topics.Select(topic => topic.Name).Order(StringComparer.Ordinal),
            ConfigResourceType.Broker or ConfigResourceType.BrokerLogger => image.Brokers.ToArray()
                .Where(known => ShownBrokers.Find(image, known.Id, listener) is not null)
                .Select(known => known.Id.ToString(CultureInfo.InvariantCulture)),
            // Groups and subscriptions are listed once something is set for them.
            _ => image.Configs.Keys
                .Where(resource => resource.Type == type)
                .Select(resource => resource.Name)
                .Order(StringComparer.Ordinal),
        };
}
