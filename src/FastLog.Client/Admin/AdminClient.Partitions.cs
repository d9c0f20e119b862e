using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>What only DescribeTopicPartitions tells of partitions.</content>
public sealed partial class AdminClient
{
    /// <summary>Replicas that are not in sync and may lead all the same, as they have all that was acknowledged
    /// (KIP-966).</summary>
    /// <param name="topics">The topics; one that does not exist has none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Those partitions that have some; none where the broker does not know of them.</returns>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyDictionary<TopicAndPartition, IReadOnlyList<int>>> ListEligibleLeadersAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellationToken = default) =>
        (await ListLeaderCandidatesAsync(topics, cancellationToken).ConfigureAwait(false))
        .Where(found => found.Value.Eligible.Count > 0)
        .ToDictionary(found => found.Key, found => found.Value.Eligible);

    /// <summary>Replicas that may lead although they are not in sync (KIP-966).</summary>
    /// <param name="topics">The topics; one that does not exist has none.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>Those partitions that have some; none where the broker does not know of them.</returns>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public Task<IReadOnlyDictionary<TopicAndPartition, LeaderCandidates>> ListLeaderCandidatesAsync(
        IReadOnlyCollection<string> topics, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(topics);
        return RetryAsync<IReadOnlyDictionary<TopicAndPartition, LeaderCandidates>>(
            AdminErrors.Read,
            async () =>
            {
                Dictionary<TopicAndPartition, LeaderCandidates> candidates = [];
                var connection = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
                // Without names the broker would tell of all topics.
                var isDone = topics.Count == 0 || !connection.Supports(ApiKey.DescribeTopicPartitions, 0);
                DescribeTopicPartitionsRequest request = new();
                foreach (var topic in topics)
                {
                    request.Topics.Add().Name = topic;
                }

                while (!isDone)
                {
                    var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                    foreach (var topic in response.Topics)
                    {
                        foreach (var partition in topic.Partitions)
                        {
                            var found = new LeaderCandidates(
                                [.. partition.EligibleLeaderReplicas ?? []], [.. partition.LastKnownElr ?? []]);
                            if (found.Eligible.Count + found.LastKnown.Count > 0)
                            {
                                candidates[new(topic.Name!, partition.PartitionIndex)] = found;
                            }
                        }
                    }

                    isDone = response.NextCursor is null;
                    request.Cursor = response.NextCursor is { } next
                        ? new() { TopicName = next.TopicName, PartitionIndex = next.PartitionIndex }
                        : null;
                }

                return candidates;
            },
            cancellationToken);
    }
}

/// <summary>Who may lead a partition although not in sync.</summary>
/// <param name="Eligible">Replicas that have all that was acknowledged.</param>
/// <param name="LastKnown">Who led last, where nobody is in sync or eligible; may lead when it is back.</param>
public sealed record LeaderCandidates(IReadOnlyList<int> Eligible, IReadOnlyList<int> LastKnown);
