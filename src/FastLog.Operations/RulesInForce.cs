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
        // What is described for all brokers lacks the defaults and the values of the properties file.
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        var broker = cluster.Brokers[0].NodeId.ToString(CultureInfo.InvariantCulture);
        var configs = await admin.DescribeConfigsAsync(ConfigResourceType.Broker, broker, cancellationToken)
            .ConfigureAwait(false);

        // A broker that does not know a stored key shows it as a secret.
        return [.. configs.Where(one => IsRule(one.Name) && !one.IsSensitive)];
    }

    private static bool IsRule(string key) => key.StartsWith(Configs.TopicPolicy.Prefix, StringComparison.Ordinal);
}
