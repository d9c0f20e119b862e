using FastLog.Client;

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

        var (reports, unknown) = await BrokerReports.AskAsync(
            brokers,
            topics,
            (id, deadline) => admin.DescribeUsageAsync(id, 1000 * query.Seconds, query.Topic, deadline),
            cancellationToken).ConfigureAwait(false);
        return new(
            UsageRows.Of(query, topics, [.. reports.Values], [.. unknown.Select(broker => broker.BrokerId)]),
            unknown,
            reports.Values.Any(report => report.HidesOtherUsers));
    }
}
