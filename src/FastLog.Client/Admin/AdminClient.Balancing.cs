using System.Globalization;
using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Which brokers get replicas, and automatic balancing.</content>
public sealed partial class AdminClient
{
    private const string CordonKey = "cordoned.log.dirs";

    /// <summary>Keeps new replicas off a broker, or lets them come again. The broker may be down.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="isCordoned">Whether it is to get no new replicas.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">BrokerIdNotRegistered, ClusterAuthorizationFailed, ...</exception>
    public async Task SetCordonedAsync(int brokerId, bool isCordoned, CancellationToken cancellationToken = default)
    {
        var brokers = await DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        if (brokers.All(broker => broker.NodeId != brokerId))
        {
            throw new KafkaException(
                ErrorCode.BrokerIdNotRegistered,
                $"there is no broker {brokerId}; the brokers are: "
                + $"{string.Join(", ", brokers.Select(broker => broker.NodeId))}");
        }

        await IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker,
            brokerId.ToString(CultureInfo.InvariantCulture),
            [isCordoned ? new(CordonKey, ConfigChangeKind.Set, "*") : new(CordonKey, ConfigChangeKind.Delete, null)],
            cancellationToken: cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Turns automatic balancing on, or turns it off and thereby cancels its moves.</summary>
    /// <param name="isEnabled">Whether it is to be on.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">ClusterAuthorizationFailed, ...</exception>
    public Task SetAutoBalanceAsync(bool isEnabled, CancellationToken cancellationToken = default) =>
        IncrementalAlterConfigsAsync(
            ConfigResourceType.Broker,
            "",
            [new("auto.balance.enable", ConfigChangeKind.Set, isEnabled ? "true" : "false")],
            cancellationToken: cancellationToken);

    /// <summary>Asks the active controller what automatic balancing is doing.</summary>
    /// <exception cref="KafkaException">No controller answers, or it refuses.</exception>
    public async Task<BalancingStatus> DescribeBalancingAsync(CancellationToken cancellationToken = default)
    {
        var response = await AskControllerAsync(
            AdminErrors.Read,
            new ListPartitionReassignmentsRequest
            {
                TimeoutMs = _options.RequestTimeoutMs,
                Topics = [],
                IncludeBalancing = true,
            },
            static answer => (answer.ErrorCode, answer.ErrorMessage),
            "balancing",
            cancellationToken).ConfigureAwait(false);
        return Enum.TryParse<BalancingState>(response.BalancingState, out var state)
            ? new(state, response.BalancingText)
            : new(BalancingState.Off, "the active controller does not report on automatic balancing");
    }
}
