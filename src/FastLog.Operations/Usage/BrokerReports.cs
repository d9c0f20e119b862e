using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Operations.Usage;

/// <summary>What each broker has answered, by its id, and the brokers that have not.</summary>
internal sealed record BrokerReports(Dictionary<int, DescribeClusterResponse> Reports, List<UnknownBroker> Unknown)
{
    private const int AnswerSecondsMax = 3;

    /// <summary>Asks all brokers at once. One that is down or silent leaves the answers of the others.</summary>
    public static async Task<BrokerReports> AskAsync(
        IReadOnlyList<BrokerDescription> brokers,
        IReadOnlyList<TopicMetadata> topics,
        Func<int, CancellationToken, Task<DescribeClusterResponse>> ask,
        CancellationToken cancellationToken)
    {
        // Kafka before 4.0 does not list the brokers that are down, but they still have their replicas.
        var ids = brokers.Select(broker => broker.NodeId)
            .Union(topics.SelectMany(topic => topic.Partitions).SelectMany(partition => partition.Replicas));
        var answers = await Task.WhenAll(ids.Order().Select(AskOneAsync)).ConfigureAwait(false);
        return new(
            answers.Where(answer => answer.Report is not null).ToDictionary(one => one.Id, one => one.Report!),
            [.. answers.Where(answer => answer.Report is null).Select(one => new UnknownBroker(one.Id, one.Reason))]);

        async Task<(int Id, DescribeClusterResponse? Report, string Reason)> AskOneAsync(int id)
        {
            if (!brokers.Any(broker => broker.NodeId == id && !broker.IsFenced))
            {
                return (id, null, "it is down");
            }

            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(TimeSpan.FromSeconds(AnswerSecondsMax));
            try
            {
                return (id, await ask(id, deadline.Token).ConfigureAwait(false), "");
            }
            catch (KafkaException e) when (e.ErrorCode != ErrorCode.SaslAuthenticationFailed)
            {
                return (id, null, e.Message.TrimEnd('.'));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return (id, null, $"it did not answer within {AnswerSecondsMax} s");
            }
        }
    }
}
