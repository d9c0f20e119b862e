using FastLog.Client;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Operations.Usage;

/// <summary>A broker whose load is not in the figures, and why.</summary>
public sealed record UnknownBroker(int BrokerId, string Reason);

/// <summary>Who causes the load of a cluster now, as far as the user may see it.</summary>
/// <param name="Rows">The heaviest first.</param>
/// <param name="UnknownBrokers">The brokers that did not report.</param>
/// <param name="HidesOtherUsers">The user may not describe the cluster, and sees only their own clients.</param>
public sealed record ClusterUsage(
    IReadOnlyList<UsageRow> Rows, IReadOnlyList<UnknownBroker> UnknownBrokers, bool HidesOtherUsers)
{
    private const int SecondsMax = 60;
    private const int AnswerSecondsMax = 3;

    /// <summary>Asks all brokers. For who has lately used a topic, ask by client with that topic.</summary>
    /// <exception cref="FormatException">The query makes no sense.</exception>
    /// <exception cref="KafkaException">No broker can be reached, or the topic is unknown or refused.</exception>
    public static async Task<ClusterUsage> ReadAsync(
        AdminClient admin, UsageQuery query, CancellationToken cancellationToken)
    {
        if (query.Seconds is < 1 or > SecondsMax)
        {
            throw new FormatException($"the seconds must be from 1 to {SecondsMax}");
        }

        if (query is { By: UsageGrouping.Partition, User: not null })
        {
            throw new FormatException("a user's traffic is counted by topic, not by partition");
        }

        var brokers = await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false);
        var topics = query.Topic is null
            ? await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false)
            : [await admin.DescribeTopicAsync(query.Topic, cancellationToken).ConfigureAwait(false)];

        // Kafka before 4.0 does not list the brokers that are down, but they still have their replicas.
        var ids = brokers.Select(broker => broker.NodeId)
            .Union(topics.SelectMany(topic => topic.Partitions).SelectMany(partition => partition.Replicas));
        var answers = await Task.WhenAll(ids.Order().Select(AskAsync)).ConfigureAwait(false);
        var reports = answers.Select(answer => answer.Report).OfType<DescribeClusterResponse>().ToList();
        var unknown = answers.Select(answer => answer.Unknown).OfType<UnknownBroker>().ToList();
        return new(
            UsageRows.Of(query, topics, reports, [.. unknown.Select(broker => broker.BrokerId)]),
            unknown,
            reports.Exists(report => report.HidesOtherUsers));

        async Task<(DescribeClusterResponse? Report, UnknownBroker? Unknown)> AskAsync(int id)
        {
            if (!brokers.Any(broker => broker.NodeId == id && !broker.IsFenced))
            {
                return (null, new(id, "it is down"));
            }

            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(TimeSpan.FromSeconds(AnswerSecondsMax));
            try
            {
                var asking = admin.DescribeUsageAsync(id, 1000 * query.Seconds, query.Topic, deadline.Token);
                return (await asking.ConfigureAwait(false), null);
            }
            catch (KafkaException e) when (e.ErrorCode != ErrorCode.SaslAuthenticationFailed)
            {
                return (null, new(id, e.Message.TrimEnd('.')));
            }
            catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
            {
                return (null, new(id, $"it did not answer within {AnswerSecondsMax} s"));
            }
        }
    }
}
