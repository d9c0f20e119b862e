using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Asking controllers instead of brokers (KIP-919).</content>
internal sealed partial class ClusterClient
{
    private const sbyte BrokerEndpoints = 1;
    private const sbyte ControllerEndpoints = 2;

    /// <summary>The kind of nodes that this client asks, as DescribeCluster numbers it.</summary>
    public sbyte EndpointType => AsksControllers ? ControllerEndpoints : BrokerEndpoints;

    /// <summary>Says what is wrong before a controller does: it has votes to answer and no metadata of
    /// topics.</summary>
    private static void ThrowIfController(BrokerConnection connection)
    {
        if (connection.Supports(ApiKey.Vote, 0)
            && !connection.Supports(ApiKey.Metadata, ApiCatalog.Get(ApiKey.Metadata).MinVersion))
        {
            throw new KafkaException(
                ErrorCode.MismatchedEndpointType,
                $"{connection.Endpoint} is a controller listener, but this request needs a broker");
        }
    }

    /// <summary>Asks which controllers there are, and which of them is active.</summary>
    private async Task RefreshControllersAsync(CancellationToken cancellationToken)
    {
        var connection = await AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
        if (!connection.Supports(ApiKey.DescribeCluster, 1))
        {
            throw new KafkaException(
                ErrorCode.UnsupportedVersion, $"{connection.Endpoint} is too old to describe its controllers");
        }

        var request = new DescribeClusterRequest { EndpointType = ControllerEndpoints };
        var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        if (response.ErrorCode != ErrorCode.None)
        {
            throw response.ErrorCode == ErrorCode.MismatchedEndpointType
                ? new KafkaException(
                    response.ErrorCode, $"{connection.Endpoint} is a broker listener, not a controller listener")
                : KafkaException.For(response.ErrorCode, connection.Endpoint.ToString(), response.ErrorMessage);
        }

        _metadata = new ClusterMetadata(
            response.ClusterId,
            response.ControllerId,
            response.Brokers.Select(controller => new BrokerMetadata(
                controller.BrokerId, new BrokerEndpoint(controller.Host, controller.Port), controller.Rack)),
            []);
    }
}
