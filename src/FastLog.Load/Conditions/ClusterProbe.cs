using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Security;

namespace FastLog.Load.Conditions;

/// <summary>Asks a cluster for the conditions of a run, since defaults and existing topics decide many.</summary>
internal static class ClusterProbe
{
    /// <exception cref="KafkaException">The cluster cannot be reached.</exception>
    public static async Task<ClusterConditions> AskAsync(
        LoadTarget target, bool hasTopic, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(target.Client);
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        var versions = await OrUnknownAsync(admin.ListVersionsAsync(cancellationToken)).ConfigureAwait(false);
        var conditions = new ClusterConditions
        {
            BootstrapServers = target.BootstrapServers,
            ClusterId = cluster.ClusterId,
            BrokersCount = cluster.Brokers.Count,
            Software = versions is { Count: > 0 }
                ? $"FastLog {string.Join(" and ", versions.Values.Distinct().Order())}"
                : null,
            Security = target.Security.Protocol switch
            {
                SecurityProtocol.Plaintext => "no encryption, no login",
                SecurityProtocol.Ssl => "TLS",
                SecurityProtocol.SaslSsl => "TLS and a SASL login",
                _ => "a SASL login, no encryption",
            },
        };
        if (!hasTopic)
        {
            return conditions;
        }

        var name = target.EachTopic.First().Topic;
        var topic = await OrUnknownAsync(admin.DescribeTopicAsync(name, cancellationToken)).ConfigureAwait(false);
        var configs = await LoadTopic.ConfigsAsync(admin, name, cancellationToken).ConfigureAwait(false);
        return conditions with
        {
            Topic = target.Topic,
            TopicsCount = target.TopicsCount,
            PartitionsCount = topic?.Partitions.Count,
            ReplicasCount = topic?.Partitions.Min(partition => (int?)partition.Replicas.Count),
            UnderReplicatedCount = topic?.Partitions.Count(one => one.Isr.Count < one.Replicas.Count) ?? 0,
            MinInSyncReplicas =
                int.TryParse(configs.GetValueOrDefault("min.insync.replicas"), out var minimum) ? minimum : null,
            FlushMessages = configs.GetValueOrDefault(LoadTopic.FlushMessages),
            IsTiered = bool.TryParse(configs.GetValueOrDefault("remote.storage.enable"), out var tiered) && tiered,
        };
    }

    // A cluster that refuses a question can still be measured.
    private static async Task<T?> OrUnknownAsync<T>(Task<T> question)
        where T : class
    {
        try
        {
            return await question.ConfigureAwait(false);
        }
        catch (KafkaException)
        {
            return null;
        }
    }
}
