using FastLog.Client.Errors;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <summary>Why a node has stepped back, or which of its queues does not move.</summary>
/// <param name="NodeId">The node.</param>
/// <param name="Kind">For programs: <c>node-silent</c>, <c>node-unreachable</c>, <c>disk-slow</c> or
/// <c>disk-full</c>. The kind of a queue ends in <c>-stuck</c>, as in <c>disk-stuck</c>. A broker that cannot
/// check OAuth tokens reports <c>signing-keys</c>, and one that has lately refused writes <c>refused-writes</c>.
/// </param>
/// <param name="Text">For people.</param>
public sealed record NodeAilment(int NodeId, string Kind, string Text);

/// <content>Nodes that have stepped back.</content>
public sealed partial class AdminClient
{
    /// <summary>The nodes that a broker finds silent or cut off, the disks that it finds slow or full, and the queues
    /// that are stuck on it or on a controller.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>None from a broker that does not look for them, as Kafka's do not.</returns>
    /// <exception cref="KafkaException">The broker is not known, cannot be reached, or refuses.</exception>
    public Task<IReadOnlyList<NodeAilment>> ListAilmentsAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<NodeAilment>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var request = new DescribeClusterRequest { IncludeAilments = true, IncludeRefusedWrites = true };
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, "cluster", response.ErrorMessage);
                return [.. response.Ailments.Select(told => new NodeAilment(told.NodeId, told.Kind, told.Text))];
            },
            cancellationToken);
}
