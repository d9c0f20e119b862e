using System.ComponentModel;
using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Deleted topics that can be restored.</content>
public sealed partial class AdminClient
{
    /// <summary>The deleted topics that the user may describe, the oldest first; none on Kafka.</summary>
    public Task<IReadOnlyList<DeletedTopic>> ListDeletedTopicsAsync(CancellationToken cancellationToken = default) =>
        ListDeletedAsync([], _ => true, cancellationToken);

    /// <summary>Those of <see cref="ListDeletedTopicsAsync"/> that could not be restored if some brokers were removed.
    /// Replicas on brokers that are down or cordoned do not count.</summary>
    /// <param name="brokerIds">The brokers that are to be removed.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public Task<IReadOnlyList<DeletedTopic>> ListDeletedTopicsNeedingAsync(
        IReadOnlyList<int> brokerIds, CancellationToken cancellationToken = default) =>
        ListDeletedAsync(brokerIds, topic => topic.NeedsLeaving, cancellationToken);

    /// <summary>For how many milliseconds a topic that is deleted now could be restored.</summary>
    /// <returns>0 if it would be erased at once, as on Kafka. Null if the controller does not say, as with 0.9.0.
    /// </returns>
    public Task<long?> DescribeDeletedTopicRetentionAsync(CancellationToken cancellationToken = default) =>
        RetryAsync<long?>(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.ControllerAsync(cancellationToken).ConfigureAwait(false);
                if (!connection.Supports(ApiKey.DescribeDeletedTopics, 0))
                {
                    return 0;
                }

                // The active controller's configuration decides, and this request reaches it and deletes nothing.
                var request = new DeleteTopicsRequest { TimeoutMs = _options.RequestTimeoutMs };
                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                return response.KeptMs < 0 ? null : response.KeptMs;
            },
            cancellationToken);

    /// <summary>Deletes or purges a topic, but no later one of the same name, unless the id is empty.</summary>
    /// <exception cref="KafkaException">UnknownTopicId, TopicDeletionDisabled, ...</exception>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task DeleteTopicByIdAsync(string topic, Guid id, bool purges, CancellationToken cancellationToken) =>
        SendDeletionAsync(topic, purges, cancellationToken, id);

    /// <summary>Like <see cref="UnregisterBrokerAsync"/>, which is refused while a deleted topic needs the broker. This
    /// one accepts that such a topic can no longer be restored.</summary>
    /// <param name="brokerId">Its node id.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">BrokerIdNotRegistered, ...</exception>
    public Task UnregisterBrokerIgnoringDeletedTopicsAsync(
        int brokerId, CancellationToken cancellationToken = default) => ChangeAsync(
        new UnregisterBrokerRequest { BrokerId = brokerId, IgnoresDeletedTopics = true },
        static answer => (answer.ErrorCode, answer.ErrorMessage),
        $"broker {brokerId}",
        cancellationToken);

    /// <summary>Restores a deleted topic with its records, its configs and the positions of its groups.</summary>
    /// <param name="topic">The topic, from <see cref="ListDeletedTopicsAsync"/>.</param>
    /// <param name="newName">The name that it gets; null for the one that it had.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The topic's new id.</returns>
    /// <exception cref="KafkaException">TopicAlreadyExists; InvalidReplicaAssignment if no running broker has a
    /// complete replica of some partition; ...</exception>
    public async Task<Guid> UndeleteTopicAsync(
        DeletedTopic topic, string? newName = null, CancellationToken cancellationToken = default) =>
        (await AlterDeletedAsync(topic, new() { NewName = newName }, cancellationToken).ConfigureAwait(false))
        .NewTopicId;

    /// <summary>Erases a deleted topic, so that it cannot be restored any more.</summary>
    /// <exception cref="KafkaException">UnknownTopicId, TopicAuthorizationFailed, ...</exception>
    public Task PurgeDeletedTopicAsync(DeletedTopic topic, CancellationToken cancellationToken = default) =>
        AlterDeletedAsync(topic, new() { Purges = true }, cancellationToken);

    private Task<IReadOnlyList<DeletedTopic>> ListDeletedAsync(
        IEnumerable<int> leavingIds,
        Func<DescribeDeletedTopicsResponse.TopicData, bool> isWanted,
        CancellationToken cancellationToken) =>
        RetryAsync<IReadOnlyList<DeletedTopic>>(
            AdminErrors.Read,
            async () =>
            {
                var connection = await _cluster.ControllerAsync(cancellationToken).ConfigureAwait(false);
                var request = new DescribeDeletedTopicsRequest { LeavingBrokers = { leavingIds } };
                var response = connection.Supports(request.ApiKey, 0)
                    ? await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)
                    : new();
                ThrowOnError(response.ErrorCode, "deleted topics", null);
                return
                [
                    .. response.Topics.Where(isWanted).Select(topic => new DeletedTopic(
                        topic.Name,
                        topic.TopicId,
                        topic.PartitionsCount,
                        topic.ReplicationFactor,
                        topic.SizeInBytes,
                        topic.DeletedMs,
                        topic.ExpiresMs,
                        topic.Problem)),
                ];
            },
            cancellationToken);

    private Task<AlterDeletedTopicResponse> AlterDeletedAsync(
        DeletedTopic topic, AlterDeletedTopicRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(topic);
        (request.TopicId, request.TimeoutMs) = (topic.Id, _options.RequestTimeoutMs);
        return ChangeAsync(
            request,
            static answer => (answer.ErrorCode, answer.ErrorMessage),
            $"deleted topic {topic.Name}",
            cancellationToken);
    }
}
