using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Offsets and records of partitions.</content>
public sealed partial class AdminClient
{
    /// <summary>The offset of a position in each partition.</summary>
    /// <param name="wanted">The partitions, each with the position that is asked for.</param>
    /// <param name="isolationLevel">What the end of a partition is.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The offsets; -1 where a timestamp was asked for that no record reaches.</returns>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, ...</exception>
    public Task<IReadOnlyDictionary<TopicAndPartition, FoundOffset>> ListOffsetsAsync(
        IReadOnlyCollection<KeyValuePair<TopicAndPartition, StartPosition>> wanted,
        IsolationLevel isolationLevel = IsolationLevel.ReadUncommitted,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        return RetryAsync(
            AdminErrors.ReadOfLeader,
            async () =>
            {
                OffsetListing listing = await AskLeadersAsync(wanted, isolationLevel, Timeout.InfiniteTimeSpan, cancellationToken)
                    .ConfigureAwait(false);
                return listing.Missing is [var first, ..] ? throw new KafkaException(first.ErrorCode, first.Message!) : listing.Found;
            },
            cancellationToken);
    }

    /// <summary>Deletes all records before an offset.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">The first offset to keep, or -1 to delete all there are.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The first offset that is left.</returns>
    /// <exception cref="KafkaException">OffsetOutOfRange, PolicyViolation, UnknownTopicOrPartition, ...</exception>
    public Task<long> DeleteRecordsAsync(
        TopicAndPartition partition, long offset, CancellationToken cancellationToken = default)
    {
        DeleteRecordsRequest request = new() { TimeoutMs = _options.RequestTimeoutMs };
        DeleteRecordsRequest.DeleteRecordsTopic topic = request.Topics.Add();
        topic.Name = partition.Topic;
        DeleteRecordsRequest.DeleteRecordsPartition item = topic.Partitions.Add();
        item.PartitionIndex = partition.Partition;
        item.Offset = offset;
        return RetryAsync(
            AdminErrors.ChangeOfLeader,
            async () =>
            {
                BrokerConnection leader = await LeaderAsync(partition, cancellationToken).ConfigureAwait(false);
                DeleteRecordsResponse response =
                    await leader.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                DeleteRecordsResponse.DeleteRecordsPartitionResult result = response.Topics[0].Partitions[0];
                return result.ErrorCode == ErrorCode.None
                    ? result.LowWatermark
                    : throw KafkaException.For(AdminErrors.FromLeader(result.ErrorCode), partition.ToString());
            },
            cancellationToken);
    }

    private async ValueTask<BrokerConnection> LeaderAsync(TopicAndPartition partition, CancellationToken cancellationToken) =>
        await LeaderAsync(
            await TopicAsync(partition.Topic, cancellationToken).ConfigureAwait(false), partition, cancellationToken)
            .ConfigureAwait(false);

    private ValueTask<BrokerConnection> LeaderAsync(
        TopicMetadata topic, TopicAndPartition partition, CancellationToken cancellationToken)
    {
        if ((uint)partition.Partition >= (uint)topic.Partitions.Count)
        {
            throw KafkaException.For(ErrorCode.UnknownTopicOrPartition, partition.ToString());
        }

        int leaderId = topic.Partitions[partition.Partition].LeaderId;
        return leaderId >= 0
            ? _cluster.BrokerAsync(leaderId, ConnectionUse.Requests, cancellationToken)
            : throw KafkaException.For(ErrorCode.LeaderNotAvailable, partition.ToString());
    }
}
