using FastLog.Client;
using FastLog.Protocol;

namespace FastLog.Operations;

/// <summary>Reads the list of recent cluster events.</summary>
public static class RecentEvents
{
    // A broker that has died and is not fenced yet must not hold up the list that tells of it.
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The events, the oldest first. All brokers are asked: while no FastLog controller is active, each knows
    /// only its own new ones.</summary>
    /// <exception cref="KafkaException">No broker answers, or the user may not describe the cluster.</exception>
    public static async Task<IReadOnlyList<ClusterEvent>> ReadAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        return await ReadAsync(admin, cluster.Brokers.Select(broker => broker.NodeId), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>The events that some brokers know of, the oldest first.</summary>
    /// <exception cref="KafkaException">None of them answers, or the user may not describe the cluster.</exception>
    public static async Task<IReadOnlyList<ClusterEvent>> ReadAsync(
        AdminClient admin, IEnumerable<int> brokerIds, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(AnswerTimeout);
        var answers = await Task.WhenAll(brokerIds.Select(AskAsync)).ConfigureAwait(false);
        cancellationToken.ThrowIfCancellationRequested();
        return answers.Any(answer => answer is not null)
            ? [.. answers.SelectMany(answer => answer ?? []).Distinct().OrderBy(one => one.TimeMs)]
            : throw new KafkaException(ErrorCode.RequestTimedOut, "no broker has sent its list of events in time");

        async Task<IReadOnlyList<ClusterEvent>?> AskAsync(int brokerId)
        {
            try
            {
                return await admin.ListClusterEventsAsync(brokerId, limit.Token).ConfigureAwait(false);
            }
            catch (Exception e) when (e is OperationCanceledException
                or KafkaException { ErrorCode: not ErrorCode.ClusterAuthorizationFailed })
            {
                return null;
            }
        }
    }
}
