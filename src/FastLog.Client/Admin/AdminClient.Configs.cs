using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Configs.</content>
public sealed partial class AdminClient
{
    /// <summary>All configs of a topic, a broker or another resource, sorted by name.</summary>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, InvalidRequest, ...</exception>
    public Task<IReadOnlyList<ConfigEntry>> DescribeConfigsAsync(
        ConfigResourceType type, string name, CancellationToken cancellationToken = default) =>
        DescribeConfigsAsync(type, name, withSynonyms: type == ConfigResourceType.Broker, cancellationToken);

    internal async Task<IReadOnlyList<ConfigEntry>> DescribeConfigsAsync(
        ConfigResourceType type, string name, bool withSynonyms, CancellationToken cancellationToken)
    {
        DescribeConfigsRequest request = new() { IncludeSynonyms = withSynonyms };
        request.IncludeDocumentation = type == ConfigResourceType.Broker;
        request.IncludeAuthors = type == ConfigResourceType.Group;
        DescribeConfigsRequest.DescribeConfigsResource resource = request.Resources.Add();
        resource.ResourceType = (sbyte)type;
        resource.ResourceName = name;
        resource.ConfigurationKeys = null;
        DescribeConfigsResponse response = await RetryAsync(
            IsOfBroker(type) ? AdminErrors.OfNamedBroker : AdminErrors.Read,
            async () =>
            {
                BrokerConnection connection = await ConfigHolderAsync(type, name, cancellationToken).ConfigureAwait(false);
                DescribeConfigsResponse answer =
                    await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                DescribeConfigsResponse.DescribeConfigsResult result = answer.Results[0];
                return result.ErrorCode == ErrorCode.None
                    ? answer
                    : throw KafkaException.For(result.ErrorCode, $"{type} {name}", result.ErrorMessage);
            },
            cancellationToken).ConfigureAwait(false);
        return [.. response.Results[0].Configs.Select(ToEntry).OrderBy(config => config.Name, StringComparer.Ordinal)];
    }

    /// <summary>Some configs of many topics, in one request. A topic that the broker refuses is left out.</summary>
    /// <exception cref="KafkaException">No broker answers.</exception>
    public Task<Dictionary<string, IReadOnlyList<ConfigEntry>>> DescribeTopicConfigsAsync(
        IEnumerable<string> topics, IEnumerable<string> keys, CancellationToken cancellationToken = default)
    {
        DescribeConfigsRequest request = new();
        MessageList<string> wanted = [.. keys];
        foreach (var topic in topics.Distinct())
        {
            var resource = request.Resources.Add();
            resource.ResourceType = (sbyte)ConfigResourceType.Topic;
            (resource.ResourceName, resource.ConfigurationKeys) = (topic, wanted);
        }

        return RetryAsync(AdminErrors.Read, AskAsync, cancellationToken);

        async Task<Dictionary<string, IReadOnlyList<ConfigEntry>>> AskAsync()
        {
            var connection = await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
            var answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
            return answer.Results.Where(result => result.ErrorCode == ErrorCode.None).ToDictionary(
                result => result.ResourceName,
                IReadOnlyList<ConfigEntry> (result) => [.. result.Configs.Select(ToEntry)]);
        }
    }

    private static bool IsOfBroker(ConfigResourceType type) =>
        type is ConfigResourceType.Broker or ConfigResourceType.BrokerLogger;

    private static ConfigEntry ToEntry(DescribeConfigsResponse.DescribeConfigsResourceResult config) =>
        new(config.Name, config.Value, (ConfigSource)config.ConfigSource, config.ReadOnly, config.IsSensitive)
        {
            Documentation = config.Documentation,
            Type = (ConfigValueType)config.ConfigType,
            SetBy = config.SetBy,
            StaticValue = config.Synonyms
                .FirstOrDefault(one => one.Name == config.Name && one.Source == (sbyte)ConfigSource.StaticBroker)
                ?.Value,
            Overridden = config.Synonyms.FirstOrDefault(one => one.Source != config.ConfigSource) is { } next
                ? new(next.Name, next.Value, (ConfigSource)next.Source, config.ReadOnly, config.IsSensitive)
                : null,
        };

    /// <summary>Only a broker itself knows what it was started with; of topics every broker knows all.</summary>
    private async ValueTask<BrokerConnection> ConfigHolderAsync(
        ConfigResourceType type, string name, CancellationToken cancellationToken)
    {
        if (!IsOfBroker(type) || !int.TryParse(name, out int brokerId))
        {
            return await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
        }

        if (_cluster.Metadata.Broker(brokerId) is null)
        {
            await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        }

        // Controllers know each other, and can still change what a broker is to have that cannot be reached.
        if (_options.BootstrapControllers is not null && _cluster.Metadata.Broker(brokerId) is null)
        {
            return await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
        }

        return await _cluster.BrokerAsync(brokerId, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Changes configs of a resource, all of them or none; they are in force when this returns.</summary>
    /// <param name="type">Whose configs.</param>
    /// <param name="name">Its name: a topic, a broker's id or nothing for all brokers, a group, a subscription.</param>
    /// <param name="changes">What to change, each config once.</param>
    /// <param name="validateOnly">Only checks whether it could be done.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">InvalidConfig, InvalidRequest, UnknownTopicOrPartition, ...</exception>
    public Task IncrementalAlterConfigsAsync(
        ConfigResourceType type,
        string name,
        IReadOnlyList<ConfigChange> changes,
        bool validateOnly = false,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(changes);
        IncrementalAlterConfigsRequest request = new() { ValidateOnly = validateOnly };
        IncrementalAlterConfigsRequest.AlterConfigsResource resource = request.Resources.Add();
        resource.ResourceType = (sbyte)type;
        resource.ResourceName = name;
        foreach (ConfigChange change in changes)
        {
            IncrementalAlterConfigsRequest.AlterableConfig config = resource.Configs.Add();
            config.Name = change.Name;
            config.ConfigOperation = (sbyte)change.Kind;
            config.Value = change.Value;
            config.SetBy = change.SetBy;
        }

        return RetryAsync(
            AdminErrors.Change,
            async () =>
            {
                BrokerConnection connection = await ConnectAsync().ConfigureAwait(false);
                IncrementalAlterConfigsResponse answer =
                    await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                IncrementalAlterConfigsResponse.AlterConfigsResourceResponse result = answer.Responses[0];
                return result.ErrorCode == ErrorCode.None
                    ? answer
                    : throw KafkaException.For(result.ErrorCode, $"{type} {name}".TrimEnd(), result.ErrorMessage);
            },
            cancellationToken);

        async Task<BrokerConnection> ConnectAsync()
        {
            try
            {
                return await ConfigHolderAsync(type, name, cancellationToken).ConfigureAwait(false);
            }
            catch (KafkaException e) when (e.ErrorCode is ErrorCode.BrokerNotAvailable or ErrorCode.NetworkException
                && type == ConfigResourceType.Broker
                && changes.All(change => change.Kind == ConfigChangeKind.Delete
                || (change.Name == CordonKey && change.Value?.Trim() is "" or "*")))
            {
                // A broker that is down cannot judge new values, but another one can take old ones away, or cordon it.
                return await _cluster.InformedAsync(cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>The names of resources that have configs and nothing else: client metrics subscriptions.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or it is older than KIP-1000.</exception>
    public async Task<IReadOnlyList<string>> ListConfigResourcesAsync(CancellationToken cancellationToken = default)
    {
        ListClientMetricsResourcesResponse response = await RetryAsync(
            AdminErrors.Read,
            async () =>
            {
                BrokerConnection connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
                ListClientMetricsResourcesResponse answer = await connection
                    .RequestAsync(new ListClientMetricsResourcesRequest(), cancellationToken, versionMax: 0)
                    .ConfigureAwait(false);
                return answer.ErrorCode == ErrorCode.None ? answer : throw KafkaException.For(answer.ErrorCode, "config resources");
            },
            cancellationToken).ConfigureAwait(false);
        return [.. response.ClientMetricsResources.Select(resource => resource.Name).Order(StringComparer.Ordinal)];
    }
}
