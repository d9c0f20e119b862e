using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>The replicas of a broker: moving them between its log directories, and their troubles.</content>
public sealed partial class AdminClient
{
    /// <summary>
    /// Has replicas of a broker lie in other log directories of it (KIP-113). They are served all the while;
    /// <see cref="DescribeLogDirsAsync"/> shows how far the copies are.
    /// </summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="directories">The directory of each partition, as the broker writes its path. The one that it lies
    /// in turns a move back.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>What became of each: LogDirNotFound, ReplicaNotAvailable, KafkaStorageError, ...</returns>
    /// <exception cref="KafkaException">The broker is not known or cannot be reached.</exception>
    public async Task<IReadOnlyList<PartitionOutcome>> AlterReplicaLogDirsAsync(
        int brokerId,
        IReadOnlyDictionary<TopicAndPartition, string> directories,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(directories);
        var request = new AlterReplicaLogDirsRequest();
        foreach (var ofDirectory in directories.GroupBy(entry => entry.Value, StringComparer.Ordinal))
        {
            var directory = request.Dirs.Add();
            directory.Path = ofDirectory.Key;
            foreach (var ofTopic in ofDirectory.GroupBy(entry => entry.Key.Topic, StringComparer.Ordinal))
            {
                var topic = directory.Topics.Add();
                topic.Name = ofTopic.Key;
                topic.Partitions.AddRange([.. ofTopic.Select(entry => entry.Key.Partition)]);
            }
        }

        return await RetryAsync<IReadOnlyList<PartitionOutcome>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                return
                [
                    .. response.Results.SelectMany(topic => topic.Partitions.Select(partition => new PartitionOutcome(
                        new TopicAndPartition(topic.TopicName, partition.PartitionIndex), partition.ErrorCode, null))),
                ];
            },
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The replicas of a broker that are damaged, refuse their leader, or have none.</summary>
    /// <param name="brokerId">The broker.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>None from a broker that does not tell them, as Kafka's do not.</returns>
    /// <exception cref="KafkaException">The broker is not known, cannot be reached, or refuses.</exception>
    public Task<IReadOnlyList<ReplicaTrouble>> ListReplicaTroublesAsync(
        int brokerId, CancellationToken cancellationToken = default) =>
        RetryAsync<IReadOnlyList<ReplicaTrouble>>(
            AdminErrors.OfNamedBroker,
            async () =>
            {
                var request = new DescribeLogDirsRequest { Topics = [], IncludeTroubles = true };
                var response = await AskBrokerAsync(brokerId, request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(response.ErrorCode, $"broker {brokerId}", null);
                return
                [
                    .. response.Troubles.Select(told =>
                        new ReplicaTrouble(brokerId, new(told.Topic, told.PartitionIndex))
                        {
                            IsDamaged = told.IsDamaged,
                            RefusesLeader = told.RefusesLeader,
                            IsUnsynced = told.IsUnsynced,
                            LastEpoch = told.LastEpoch,
                            EndOffset = told.EndOffset,
                            HighWatermark = told.HighWatermark,
                            FloorEpoch = told.FloorEpoch,
                            FloorOffset = told.FloorOffset,
                        }),
                ];
            },
            cancellationToken);

    private async Task<TResponse> AskBrokerAsync<TResponse>(
        int brokerId, IRequest<TResponse> request, CancellationToken cancellationToken)
        where TResponse : class, IResponse, new()
    {
        if (_cluster.Metadata.Broker(brokerId) is null)
        {
            await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        }

        var connection =
            await _cluster.BrokerAsync(brokerId, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
        return await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
    }
}
