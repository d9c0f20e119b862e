using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>What has happened in the cluster.</content>
public sealed partial class AdminClient
{
    /// <summary>The recent events of the cluster that a broker knows of, the oldest first.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>None from a broker that keeps none, as Kafka's do not.</returns>
    /// <exception cref="KafkaException">The broker is not known, cannot be reached, or refuses.</exception>
    public Task<IReadOnlyList<ClusterEvent>> ListClusterEventsAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<ClusterEvent>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var request = new DescribeClusterRequest { IncludeEvents = true };
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, "cluster", response.ErrorMessage);
                return
                [
                    .. response.Events.Select(told =>
                        new ClusterEvent(told.TimeMs, told.NodeId, SeverityOf(told.Level), told.Kind, told.Text)),
                ];
            },
            cancellationToken);

    /// <summary>Asks at one address what shows the restart of a node; null unless the answer comes soon.</summary>
    internal Task<DescribeClusterResponse?> TryDescribeProcessesAsync(
        BrokerEndpoint broker, CancellationToken cancellationToken) =>
        TryDescribeAsync(broker, new() { IncludeBuilds = true, IncludeEvents = true }, cancellationToken);

    private static EventSeverity SeverityOf(sbyte level) => (LogLevel)level switch
    {
        < LogLevel.Warning => EventSeverity.Info,
        LogLevel.Warning => EventSeverity.Warning,
        _ => EventSeverity.Error,
    };
}
