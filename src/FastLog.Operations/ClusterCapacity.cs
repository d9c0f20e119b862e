using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>What limits each broker. A broker that cannot say has no figures, and its summary gives the reason.
/// </summary>
public sealed record ClusterCapacity(IReadOnlyList<BrokerCapacity> Brokers)
{
    private const int AnswerSecondsMax = 5;

    /// <summary>Asks the brokers with these ids, or all if there are none.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or the user may not describe the cluster.</exception>
    public static async Task<ClusterCapacity> ReadAsync(
        AdminClient admin, IReadOnlyList<int> brokerIds, int windowMs, CancellationToken cancellationToken)
    {
        var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        var ids = brokerIds.Count > 0 ? brokerIds.Distinct() : brokers.Select(broker => broker.NodeId);
        return new(await Task.WhenAll(ids.Order().Select(AskAsync)).ConfigureAwait(false));

        async Task<BrokerCapacity> AskAsync(int id)
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(TimeSpan.FromSeconds(AnswerSecondsMax));
            try
            {
                return brokers.FirstOrDefault(broker => broker.NodeId == id) switch
                {
                    null => Unknown(id, $"the cluster has no broker {id}"),
                    { IsFenced: true } => Unknown(id, "the broker is down"),
                    _ => await admin.DescribeCapacityAsync(id, windowMs, deadline.Token).ConfigureAwait(false),
                };
            }
            catch (KafkaException e) when (e.ErrorCode != ErrorCode.ClusterAuthorizationFailed)
            {
                var isOlder = e.ErrorCode == ErrorCode.UnsupportedVersion;
                return Unknown(id, isOlder ? "the broker is Kafka or an older FastLog" : e.Message.TrimEnd('.'));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return Unknown(id, $"the broker did not answer within {AnswerSecondsMax} s");
            }
        }
    }

    private static BrokerCapacity Unknown(int id, string reason) => new(id, $"Its capacity is unknown: {reason}.");
}
