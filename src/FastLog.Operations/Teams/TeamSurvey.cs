using System.Collections.Concurrent;
using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Operations.Teams;

/// <summary>Reads what a cluster has, with Kafka's APIs. Only mirrors and deleted topics take FastLog's own, and
/// Kafka has none of them.</summary>
internal sealed class TeamSurvey(AdminClient admin, CancellationToken cancellationToken)
{
    private const int RequestsAtOnceMax = 16;

    private readonly ConcurrentQueue<string> _refusals = [];
    private readonly ConcurrentDictionary<string, ConfigValueType> _types = [];

    /// <summary>What the user may not read. It is missing from what was read.</summary>
    public List<string> Refusals => [.. _refusals.Distinct().Order(StringComparer.Ordinal)];

    /// <summary>The types of the configs that were read.</summary>
    public IReadOnlyDictionary<string, ConfigValueType> ConfigTypes => _types;

    /// <summary>Whether the cluster turned out to have no authorizer.</summary>
    public bool LacksAuthorizer { get; private set; }

    /// <summary>The chosen topics that the user may describe, each with its configs if those are wanted.</summary>
    public async Task<IReadOnlyList<TeamTopic>> ReadTopicsAsync(
        Func<string, bool> isChosen, Func<string, bool> wantsConfigs)
    {
        var chosen = (await admin.ListTopicsAsync(cancellationToken).ConfigureAwait(false))
            .Where(topic => !topic.IsInternal && !InternalTopics.Contains(topic.Name) && isChosen(topic.Name)).ToList();
        var factors = await ReadFactorsOfMovesAsync().ConfigureAwait(false);
        var topics = new List<TeamTopic>();
        foreach (var some in chosen.Chunk(RequestsAtOnceMax))
        {
            topics.AddRange(await Task.WhenAll(some.Select(ReadTopicAsync)).ConfigureAwait(false));
        }

        return topics;

        async Task<TeamTopic> ReadTopicAsync(TopicMetadata topic) => new(
            topic.Name,
            topic.Partitions.Count,
            topic.Partitions.Min(
                one => (int?)factors.GetValueOrDefault(new(topic.Name, one.Index), one.Replicas.Count)),
            wantsConfigs(topic.Name)
                ? await ReadConfigsAsync(ConfigResourceType.Topic, topic.Name, ConfigSource.DynamicTopic)
                    .ConfigureAwait(false)
                : [])
        {
            Id = topic.Id,
        };
    }

    public Task<Dictionary<string, string>> ReadBrokerConfigsAsync() =>
        ReadConfigsAsync(ConfigResourceType.Broker, "", ConfigSource.DynamicDefaultBroker);

    /// <summary>All configs of one broker.</summary>
    public async Task<IReadOnlyList<ConfigEntry>> ReadConfigsInForceAsync()
    {
        var broker = (await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false)).Brokers[0];
        return await ReadAsync(
            "the brokers' configs",
            admin.DescribeConfigsAsync(ConfigResourceType.Broker, $"{broker.NodeId}", cancellationToken))
            .ConfigureAwait(false);
    }

    public Task<IReadOnlyList<AclBinding>> ReadAclsAsync() =>
        ReadAsync("the ACLs", admin.DescribeAclsAsync(new(), cancellationToken));

    public Task<IReadOnlyList<ClientQuota>> ReadQuotasAsync() =>
        ReadAsync("the quotas", admin.DescribeClientQuotasAsync(default, cancellationToken));

    /// <summary>The mirrors that run; none for a user who may not describe the cluster.</summary>
    public async Task<IReadOnlyList<MirrorHold>> ReadMirrorsAsync()
    {
        try
        {
            // One broker knows whether there are any, whereas all must answer for a description.
            var copies = await admin.ListMirroredTopicsAsync(cancellationToken).ConfigureAwait(false);
            var mirrors = await Task
                .WhenAll(copies.Values.Distinct().Select(name => admin.DescribeMirrorAsync(name, cancellationToken)))
                .ConfigureAwait(false);
            return [.. mirrors.Where(mirror => !mirror.IsPaused).Select(mirror => new MirrorHold(mirror))];
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
        {
            return [];
        }
    }

    public async Task<HashSet<string>> ReadDeletedTopicsAsync() =>
        [.. (await admin.ListDeletedTopicsAsync(cancellationToken).ConfigureAwait(false)).Select(topic => topic.Name)];

    private async Task<Dictionary<string, string>> ReadConfigsAsync(
        ConfigResourceType type, string name, ConfigSource source)
    {
        var what = type == ConfigResourceType.Topic ? $"the configs of topic {name}" : "the brokers' configs";
        var configs = (await ReadAsync(what, admin.DescribeConfigsAsync(type, name, cancellationToken))
            .ConfigureAwait(false)).Where(config => config.Source == source && config.Value is not null).ToList();
        configs.ForEach(config => _types[config.Name] = config.Type);
        return configs.ToDictionary(config => config.Name, config => config.Value!);
    }

    // While a partition moves, it has its old and its new replicas.
    private async Task<Dictionary<TopicAndPartition, int>> ReadFactorsOfMovesAsync()
    {
        try
        {
            return (await admin.ListPartitionReassignmentsAsync(cancellationToken).ConfigureAwait(false))
                .ToDictionary(move => move.Partition, move => move.Replicas.Count - move.RemovingReplicas.Count);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
        {
            // A team may own its topics without any right on the cluster.
            return [];
        }
    }

    private async Task<IReadOnlyList<T>> ReadAsync<T>(string what, Task<IReadOnlyList<T>> reading)
    {
        try
        {
            return await reading.ConfigureAwait(false);
        }
        catch (KafkaException e) when (e.ErrorCode == ErrorCode.SecurityDisabled)
        {
            LacksAuthorizer = true;
        }
        catch (KafkaException e) when (
            e.ErrorCode is ErrorCode.ClusterAuthorizationFailed or ErrorCode.TopicAuthorizationFailed)
        {
            _refusals.Enqueue($"your ACLs do not let you read {what}");
        }

        return [];
    }
}
