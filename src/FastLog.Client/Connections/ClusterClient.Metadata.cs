using System.Collections.Frozen;
using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using Microsoft.Extensions.Logging;

namespace FastLog.Client;

/// <content>Asking for metadata.</content>
internal sealed partial class ClusterClient
{
    // A topic that is being created is unknown for a moment, which is worth no warning.
    private const int CreationAttemptsUsual = 5;

    /// <summary>How long <see cref="RefreshFromEachAsync"/> lets a silent broker hold up its caller.</summary>
    private const int EachAnswerMsMax = 3_000;

    private readonly Lock _rememberGate = new();
    private LeaderEpochGuard? _epochs;

    // The broker that last told of the past.
    private BrokerEndpoint? _outdated;

    /// <summary>
    /// Asks any broker for brokers and the given topics (null: all topics; none: brokers only), and remembers the answer.
    /// </summary>
    /// <returns>The topics that the broker has an error for.</returns>
    /// <exception cref="KafkaException">No broker answers.</exception>
    public async Task<FrozenDictionary<string, ErrorCode>> RefreshAsync(
        IReadOnlyCollection<string>? topics, bool allowAutoTopicCreation, CancellationToken cancellationToken)
    {
        if (AsksControllers)
        {
            await RefreshControllersAsync(cancellationToken).ConfigureAwait(false);
            return FrozenDictionary<string, ErrorCode>.Empty;
        }

        MetadataRequest request = RequestFor(topics, allowAutoTopicCreation);
        (MetadataResponse response, BrokerEndpoint source) = await AskAnyAsync(
            async (connection, token) =>
                (await AskMetadataAsync(connection, request, token).ConfigureAwait(false), connection.Endpoint),
            cancellationToken).ConfigureAwait(false);
        FrozenDictionary<string, ErrorCode> errors = ErrorsOf(response);
        Remember(ToMetadata(response), errors, source);
        return errors;
    }

    /// <summary>Asks each of some brokers for topics, and remembers the latest leaders that any of them knows.</summary>
    /// <returns>What each broker said; null for one that did not answer.</returns>
    public async Task<Dictionary<int, ClusterMetadata?>> RefreshFromEachAsync(
        IEnumerable<int> nodeIds, IReadOnlyCollection<string> topics, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(EachAnswerMsMax), _options.TimeProvider);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        MetadataRequest request = RequestFor(topics, allowAutoTopicCreation: false);
        return (await Task.WhenAll(nodeIds.Select(AskAsync)).ConfigureAwait(false)).ToDictionary();

        async Task<(int, ClusterMetadata?)> AskAsync(int nodeId)
        {
            try
            {
                var connection = await BrokerAsync(nodeId, ConnectionUse.Requests, either.Token).ConfigureAwait(false);
                var response = await AskMetadataAsync(connection, request, either.Token).ConfigureAwait(false);
                var answer = ToMetadata(response);
                Remember(answer, ErrorsOf(response), connection.Endpoint);
                return (nodeId, answer);
            }
            catch (Exception e) when (e is KafkaException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                Logger.LogDebug("no metadata from broker {NodeId}: {Reason}", nodeId, e.Message);
                return (nodeId, null);
            }
        }
    }

    /// <summary>The topic, asked for when it is not known yet; waits for one that is just being created.</summary>
    /// <param name="name">Its name.</param>
    /// <param name="allowAutoTopicCreation">Whether the broker may create it, and so whether to wait for it.</param>
    /// <param name="timeoutMs">How long to retry.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">There is no such topic, or nobody answers.</exception>
    public async Task<TopicMetadata> TopicAsync(
        string name, bool allowAutoTopicCreation, int timeoutMs, CancellationToken cancellationToken)
    {
        if (_metadata.Topic(name) is { } known)
        {
            return known;
        }

        long startedAt = _options.TimeProvider.GetTimestamp();
        RetryBackoff backoff = RetryBackoff.From(_options);
        // First only asked for, so that who mistyped a name is told that a topic was made for it.
        bool creates = false;
        for (int failures = 1; ; failures++)
        {
            FrozenDictionary<string, ErrorCode> errors =
                await RefreshAsync([name], creates, cancellationToken).ConfigureAwait(false);
            // A topic without an error and yet without all its partitions is still being made.
            ErrorCode error = errors.GetValueOrDefault(name, ErrorCode.LeaderNotAvailable);
            if (_metadata.Topic(name) is { } found)
            {
                if (creates)
                {
                    Logger.LogInformation(
                        "topic {Topic} did not exist: created it, partitions: {PartitionsCount}",
                        name,
                        found.Partitions.Count);
                }

                return found;
            }

            // A refusal is asked for again too: only that flag tells the broker that a producer loses its records.
            if (error is ErrorCode.UnknownTopicOrPartition or ErrorCode.TopicAuthorizationFailed
                && allowAutoTopicCreation && !creates)
            {
                creates = true;
                continue;
            }

            bool isFinal = ClusterErrors.Metadata(error) != Reaction.Retry
                || (error == ErrorCode.UnknownTopicOrPartition && !allowAutoTopicCreation)
                || _options.TimeProvider.GetElapsedTime(startedAt).TotalMilliseconds > timeoutMs;
            if (isFinal)
            {
                throw KafkaException.For(error, $"topic {name}");
            }

            if (failures > CreationAttemptsUsual)
            {
                Retries.Add($"topic {name}", error);
            }

            await Task.Delay(backoff.After(failures), _options.TimeProvider, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Judges what <see cref="RefreshAsync"/> says of subscribed topics, and warns of missing ones.</summary>
    /// <returns>The first error that waiting does not mend, such as a missing right; or null.</returns>
    public KafkaException? CheckSubscribed(IEnumerable<string> topics, FrozenDictionary<string, ErrorCode> errors)
    {
        foreach (var topic in topics.Where(errors.ContainsKey))
        {
            if (ClusterErrors.Metadata(errors[topic]) == Reaction.Report)
            {
                return KafkaException.For(errors[topic], $"topic {topic}");
            }

            Retries.Add($"topic {topic}", errors[topic]);
        }

        return null;
    }

    /// <summary>Forgets what is known of topics; the brokers stay.</summary>
    public void ForgetTopics()
    {
        lock (_rememberGate)
            _metadata = new ClusterMetadata(_metadata.ClusterId, _metadata.ControllerId, _metadata.Brokers, []);
    }

    private static MetadataRequest RequestFor(IReadOnlyCollection<string>? topics, bool allowAutoTopicCreation)
    {
        MetadataRequest request =
            new() { AllowAutoTopicCreation = allowAutoTopicCreation, Topics = null, IncludeFormerIds = true };
        if (topics is not null)
        {
            request.Topics = [];
            foreach (string topic in topics)
            {
                request.Topics.Add().Name = topic;
            }
        }

        return request;
    }

    private static async Task<MetadataResponse> AskMetadataAsync(
        BrokerConnection connection, MetadataRequest request, CancellationToken cancellationToken)
    {
        ThrowIfController(connection);
        MetadataResponse answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        return answer.ErrorCode == ErrorCode.None
            ? answer
            : throw KafkaException.For(answer.ErrorCode, connection.Endpoint.ToString());
    }

    private void Remember(ClusterMetadata answer, FrozenDictionary<string, ErrorCode> errors, BrokerEndpoint source)
    {
        // A topic without an answer stays as it was, except that a deleted one must not be produced to for ever.
        HashSet<string> forgotten = errors
            .Where(error => error.Value is ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId)
            .Select(error => error.Key)
            .ToHashSet(StringComparer.Ordinal);
        lock (_rememberGate)
        {
            ClusterMetadata known = _metadata;
            ClusterMetadata corrected = (_epochs ??= new LeaderEpochGuard(_options.TimeProvider)).Correct(known, answer);
            _outdated = corrected == answer ? _outdated : source;
            _metadata = known.Merge(corrected, forgotten);
            NoteReplaced(known, corrected);
        }
    }

    internal static FrozenDictionary<string, ErrorCode> ErrorsOf(MetadataResponse response) => response.Topics
        .Where(topic => topic.ErrorCode != ErrorCode.None && topic.Name is not null)
        .DistinctBy(topic => topic.Name)
        .ToFrozenDictionary(topic => topic.Name!, topic => topic.ErrorCode, StringComparer.Ordinal);

    internal static ClusterMetadata ToMetadata(MetadataResponse response) => new(
        response.ClusterId,
        response.ControllerId,
        response.Brokers.DistinctBy(broker => broker.NodeId).Select(broker =>
            new BrokerMetadata(broker.NodeId, new BrokerEndpoint(broker.Host, broker.Port), broker.Rack)),
        response.Topics
            .Where(topic => topic.ErrorCode == ErrorCode.None && topic.Name is not null && IsComplete(topic))
            .DistinctBy(topic => topic.Name)
            .Select(ToMetadata));

    private static bool IsComplete(MetadataResponse.MetadataResponseTopic topic) =>
        topic.Partitions.Count > 0
        && topic.Partitions.Select(partition => partition.PartitionIndex).Order()
            .SequenceEqual(Enumerable.Range(0, topic.Partitions.Count));

    private static TopicMetadata ToMetadata(MetadataResponse.MetadataResponseTopic topic) => new(
        topic.Name!,
        topic.TopicId,
        topic.IsInternal,
        [.. topic.Partitions.OrderBy(partition => partition.PartitionIndex).Select(ToMetadata)])
    {
        FormerIds = [.. topic.FormerIds],
        OriginId = topic.OriginId,
    };

    private static PartitionMetadata ToMetadata(MetadataResponse.MetadataResponsePartition partition) => new(
        partition.PartitionIndex,
        partition.LeaderId,
        partition.LeaderEpoch,
        [.. partition.ReplicaNodes],
        [.. partition.IsrNodes],
        [.. partition.OfflineReplicas]);
}
