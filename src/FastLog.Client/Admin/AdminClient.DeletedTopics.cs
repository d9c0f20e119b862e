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

    /// <summary>For how many milliseconds a topic that is deleted now could be restored, by the configuration of the
    /// broker that answers.</summary>
    /// <returns>0 if it would be erased at once, as on Kafka. Null if the broker runs 0.9.0, which does not say.
    /// </returns>
    public Task<long?> DescribeDeletedTopicRetentionAsync(CancellationToken cancellationToken = default) =>
        RetryAsync<long?>(
            AdminErrors.Read,
            async () =>
            {
                var response = await AskForDeletedAsync(new() { AsksRetention = true }, cancellationToken)
                    .ConfigureAwait(false);
                return response.RetentionMs < 0 ? null : response.RetentionMs;
            },
            cancellationToken);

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
                var request = new DescribeDeletedTopicsRequest { LeavingBrokers = { leavingIds } };
                var response = await AskForDeletedAsync(request, cancellationToken).ConfigureAwait(false);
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

    private async Task<DescribeDeletedTopicsResponse> AskForDeletedAsync(
        DescribeDeletedTopicsRequest request, CancellationToken cancellationToken)
    {
        var connection = await _cluster.ControllerAsync(cancellationToken).ConfigureAwait(false);
        var response = connection.Supports(request.ApiKey, 0)
            ? await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false)
            : new() { RetentionMs = 0 };
        ThrowOnError(response.ErrorCode, "deleted topics", null);
        return response;
    }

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
