using System.Globalization;
using FastLog.Client;

namespace FastLog.Operations;

/// <summary>Reads the rules for topics.</summary>
public static class RulesInForce
{
    /// <summary>All rules, also those that are not set. Kafka and earlier releases enforce none.</summary>
    /// <exception cref="KafkaException">No broker answers, or the user may not describe the cluster's configs.
    /// </exception>
    public static async Task<IReadOnlyList<ConfigEntry>> ReadAsync(
        AdminClient admin, CancellationToken cancellationToken)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).Brokers;
        var shown = await Task.WhenAll(brokers.Select(ReadOneAsync)).ConfigureAwait(false);
        var known = shown.OfType<BrokerRules>().ToList();

        // Brokers differ only beside Kafka or an earlier release. Then the active controller counts, because it
        // enforces the rules. If it is no broker, one that knows them speaks for it.
        var quorum = known.DistinctBy(one => one.Rules.Count == 0).Count() > 1
            ? await BestEffort.ReadAsync(admin.DescribeQuorumAsync, cancellationToken).ConfigureAwait(false)
            : null;
        return (known.Find(one => one.BrokerId == quorum?.LeaderId) ?? known.MaxBy(one => one.Rules.Count)!).Rules;

        async Task<BrokerRules?> ReadOneAsync(BrokerMetadata broker, int index) => index == 0
            ? await AskAsync(admin, broker.NodeId, cancellationToken).ConfigureAwait(false)
            : await BestEffort.ReadAsync(token => AskAsync(admin, broker.NodeId, token), cancellationToken)
                .ConfigureAwait(false);
    }

    // What is described for all brokers lacks the defaults and the values of the properties file.
    private static async Task<BrokerRules> AskAsync(AdminClient admin, int id, CancellationToken cancellationToken)
    {
        var broker = id.ToString(CultureInfo.InvariantCulture);
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, broker, cancellationToken)
            .ConfigureAwait(false);

        // A broker that does not know a stored key shows it as a secret.
        return new(id, [.. configs.Where(one => IsRule(one.Name) && !one.IsSensitive)]);
    }

    private static bool IsRule(string key) => key.StartsWith(Configs.TopicPolicy.Prefix, StringComparison.Ordinal);

    private sealed record BrokerRules(int BrokerId, IReadOnlyList<ConfigEntry> Rules);
}
