using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Topics.</content>
public sealed partial class AdminClient
{
    /// <summary>Creates a topic.</summary>
    /// <exception cref="KafkaException">TopicAlreadyExists, InvalidTopicException, InvalidPartitions,
    /// InvalidReplicationFactor, InvalidConfig, ...</exception>
    public Task<CreatedTopic> CreateTopicAsync(
        NewTopic topic, bool validateOnly = false, CancellationToken cancellationToken = default) =>
        CreateTopicAsync(topic, ReadOnlyMemory<byte>.Empty, validateOnly, cancellationToken);

    /// <summary>Creates a topic; with <paramref name="restored"/> one that takes over a folder of the object store,
    /// as <c>fastlog cluster restore</c> has found it.</summary>
    internal async Task<CreatedTopic> CreateTopicAsync(
        NewTopic topic, ReadOnlyMemory<byte> restored, bool validateOnly, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topic);
        CreateTopicsRequest request = new() { TimeoutMs = _options.RequestTimeoutMs, ValidateOnly = validateOnly };
        CreateTopicsRequest.CreatableTopic item = request.Topics.Add();
        item.Name = topic.Name;
        // A node that does not know the field must refuse the topic, not make an empty one.
        (item.Restored, item.NumPartitions) = (restored, restored.IsEmpty ? topic.PartitionsCount : 0);
        item.ReplicationFactor = topic.ReplicationFactor;
        for (var partition = 0; partition < topic.Replicas.Count; partition++)
        {
            var assignment = item.Assignments.Add();
            assignment.PartitionIndex = partition;
            assignment.BrokerIds.AddRange([.. topic.Replicas[partition]]);
        }

        foreach ((string name, string value) in topic.Configs)
        {
            CreateTopicsRequest.CreatableTopicConfig config = item.Configs.Add();
            config.Name = name;
            config.Value = value;
        }

        CreateTopicsResponse response = await ChangeAsync(
            request,
            static answer => (answer.Topics[0].ErrorCode, answer.Topics[0].ErrorMessage),
            $"topic {topic.Name}",
            cancellationToken).ConfigureAwait(false);
        CreateTopicsResponse.CreatableTopicResult result = response.Topics[0];
        return new CreatedTopic(result.Name, result.TopicId, result.NumPartitions, result.ReplicationFactor);
    }

    /// <summary>Deletes a topic and all its records. FastLog keeps it for a while: see
    /// <see cref="UndeleteTopicAsync"/>.</summary>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, TopicDeletionDisabled, ...</exception>
    public Task DeleteTopicAsync(string topic, CancellationToken cancellationToken = default) =>
        SendDeletionAsync(topic, purges: false, cancellationToken);

    /// <summary>Deletes a topic so that it cannot be restored.</summary>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, TopicDeletionDisabled, ...</exception>
    public Task PurgeTopicAsync(string topic, CancellationToken cancellationToken = default) =>
        SendDeletionAsync(topic, purges: true, cancellationToken);

    private Task<DeleteTopicsResponse> SendDeletionAsync(
        string topic, bool purges, CancellationToken cancellationToken, Guid id = default)
    {
        // Version 6 names topics in one list, those before it in another.
        DeleteTopicsRequest request = new() { TimeoutMs = _options.RequestTimeoutMs };
        return RetryAsync(
            AdminErrors.Change,
            async () =>
            {
                BrokerConnection connection = await _cluster.ControllerAsync(cancellationToken).ConfigureAwait(false);
                request.Reset();
                request.TimeoutMs = _options.RequestTimeoutMs;
                request.Purges = purges;
                if (connection.VersionOf(ApiKey.DeleteTopics) >= 6)
                {
                    var wanted = request.Topics.Add();
                    (wanted.Name, wanted.TopicId) = (id == Guid.Empty ? topic : null, id);
                }
                else
                {
                    request.TopicNames.Add(topic);
                }

                DeleteTopicsResponse response =
                    await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                DeleteTopicsResponse.DeletableTopicResult result = response.Responses[0];
                return result.ErrorCode == ErrorCode.None
                    ? response
                    : throw KafkaException.For(result.ErrorCode, $"topic {topic}", result.ErrorMessage);
            },
            cancellationToken);
    }

    /// <summary>Gives a topic more partitions.</summary>
    /// <param name="topic">The topic.</param>
    /// <param name="partitionsCount">How many it is to have in all.</param>
    /// <param name="validateOnly">Only checks whether it could be done.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, InvalidPartitions, ...</exception>
    public Task CreatePartitionsAsync(
        string topic, int partitionsCount, bool validateOnly = false, CancellationToken cancellationToken = default)
    {
        CreatePartitionsRequest request = new() { TimeoutMs = _options.RequestTimeoutMs, ValidateOnly = validateOnly };
        CreatePartitionsRequest.CreatePartitionsTopic item = request.Topics.Add();
        item.Name = topic;
        item.Count = partitionsCount;
        item.Assignments = null;
        return ChangeAsync(
            request,
            static answer => (answer.Results[0].ErrorCode, answer.Results[0].ErrorMessage),
            $"topic {topic}",
            cancellationToken);
    }

    /// <summary>All topics, sorted by name.</summary>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyList<TopicMetadata>> ListTopicsAsync(CancellationToken cancellationToken = default)
    {
        // Metadata keeps the topics that an answer does not name, so a client that lists again starts afresh.
        _cluster.ForgetTopics();
        await RefreshAsync(null, cancellationToken).ConfigureAwait(false);
        return [.. _cluster.Metadata.Topics.OrderBy(topic => topic.Name, StringComparer.Ordinal)];
    }

    /// <summary>One topic.</summary>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    public Task<TopicMetadata> DescribeTopicAsync(string topic, CancellationToken cancellationToken = default) =>
        RetryAsync(AdminErrors.Read, () => TopicAsync(topic, cancellationToken), cancellationToken);
}
