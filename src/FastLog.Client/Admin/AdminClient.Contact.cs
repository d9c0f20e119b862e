using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>The steps of a roll call, which finds the nodes that answer without relying on any one of them.</content>
public sealed partial class AdminClient
{
    internal IReadOnlyList<BrokerEndpoint> Bootstrap => _cluster.Bootstrap;

    /// <summary>Asks once at one address for the registered brokers, and for whom the broker there hears.</summary>
    /// <returns>No contact from Kafka, or from FastLog up to 0.7.0.</returns>
    internal async Task<(IReadOnlyList<BrokerDescription> Brokers, DescribeClusterResponse.DescribedContact? Contact)>
        DescribeContactAsync(BrokerEndpoint endpoint, CancellationToken cancellationToken)
    {
        var connection =
            await _cluster.EndpointAsync(endpoint, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
        var (brokers, response) = await AskForBrokersAsync(
            connection, new() { IncludeContact = true }, cancellationToken).ConfigureAwait(false);
        return (brokers, response.Contact is [var contact, ..] ? contact : null);
    }

    /// <inheritdoc cref="ClusterClient.Prefer"/>
    internal void Prefer(BrokerEndpoint endpoint) => _cluster.Prefer(endpoint);

    /// <summary>Describes the quorum through the preferred broker, or throws RequestTimedOut after a time.</summary>
    internal async Task<QuorumDescription> DescribeQuorumWithinAsync(
        BrokerEndpoint preferred, TimeSpan time, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(time, _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await DescribeQuorumAsync(either.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The broker goes on looking for a controller, and answers nothing else on this connection meanwhile.
            await _cluster.AbandonAsync(preferred).ConfigureAwait(false);
            throw new KafkaException(ErrorCode.RequestTimedOut, "the active controller does not answer");
        }
    }
}
