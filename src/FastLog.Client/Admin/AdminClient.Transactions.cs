using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client;

/// <content>Transactions, also those that nobody ends (KIP-664).</content>
public sealed partial class AdminClient
{
    private const short FirstVersionWithDuration = 1;
    private const int PartitionsPerRequestMax = 500;

    /// <summary>All transactional ids, sorted.</summary>
    /// <param name="states">Only ids in one of these states, such as Ongoing; null or none for all.</param>
    /// <param name="producerIds">Only ids of these producers; null or none for all.</param>
    /// <param name="openForMs">Only ids whose transaction is open for longer than this; null for all.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">No broker can be reached, one does not answer, or it knows no such state or
    /// filter.</exception>
    public async Task<IReadOnlyList<TransactionListing>> ListTransactionsAsync(
        IReadOnlyCollection<string>? states = null,
        IReadOnlyCollection<long>? producerIds = null,
        long? openForMs = null,
        CancellationToken cancellationToken = default)
    {
        var request = new ListTransactionsRequest { DurationFilter = openForMs ?? -1 };
        request.StateFilters.AddRange(states ?? []);
        request.ProducerIdFilters.AddRange([.. producerIds ?? []]);
        await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
        List<TransactionListing> listings = [];
        foreach (var broker in _cluster.Metadata.Brokers)
        {
            listings.AddRange(await RetryAsync(
                AdminErrors.OfNamedBroker,
                () => ListTransactionsAsync(broker.NodeId, request, cancellationToken), cancellationToken)
                .ConfigureAwait(false));
        }

        return
        [
            .. listings.DistinctBy(listing => listing.TransactionalId)
                .OrderBy(listing => listing.TransactionalId, StringComparer.Ordinal),
        ];
    }

    /// <summary>How a transactional id stands, and where its open transaction writes.</summary>
    /// <exception cref="KafkaException">TransactionalIdNotFound, ...</exception>
    public Task<TransactionDescription> DescribeTransactionAsync(
        string transactionalId, CancellationToken cancellationToken = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(transactionalId);
        var request = new DescribeTransactionsRequest();
        request.TransactionalIds.Add(transactionalId);
        var coordinator = new Coordinator(CoordinatorType.Transaction, transactionalId, _cluster, _options);
        return RetryAsync(
            AdminErrors.Read,
            async () =>
            {
                // Tells which broker the coordinator is.
                await _cluster.RefreshAsync([], false, cancellationToken).ConfigureAwait(false);
                var connection = await coordinator.ConnectAsync(ConnectionUse.Requests, cancellationToken)
                    .ConfigureAwait(false);
                var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                var described = response.TransactionStates[0];
                ThrowOnError(described.ErrorCode, $"transactional id {transactionalId}", null);
                var broker = _cluster.Metadata.Brokers.FirstOrDefault(known => known.Endpoint == connection.Endpoint);
                return new TransactionDescription(
                    transactionalId,
                    broker?.NodeId ?? -1,
                    described.TransactionState,
                    described.ProducerId,
                    described.ProducerEpoch,
                    described.TransactionTimeoutMs,
                    IsOpen(described) ? described.TransactionStartTimeMs : null,
                    [
                        .. described.Topics.SelectMany(topic =>
                            topic.Partitions.Select(partition => new TopicAndPartition(topic.Topic, partition))),
                    ]);
            },
            cancellationToken);
    }

    /// <summary>The producers that partitions know.</summary>
    /// <param name="partitions">The partitions.</param>
    /// <param name="brokerId">Whose copy to look at; null for the leaders'.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">UnknownTopicOrPartition, NotLeaderOrFollower when the broker has no copy,
    /// ...</exception>
    public async Task<IReadOnlyList<ProducerDescription>> DescribeProducersAsync(
        IReadOnlyCollection<TopicAndPartition> partitions,
        int? brokerId = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(partitions);
        List<ProducerDescription> producers = [];
        foreach (var some in partitions.Distinct().Chunk(PartitionsPerRequestMax))
        {
            producers.AddRange(await RetryAsync(
                brokerId is null ? AdminErrors.ReadOfLeader : AdminErrors.DescribeProducersOfBroker,
                () => DescribeSomeProducersAsync(some, brokerId, cancellationToken), cancellationToken)
                .ConfigureAwait(false));
        }

        return producers;
    }

    /// <summary>Ends a transaction in one partition as aborted, behind the back of its coordinator: only for one that
    /// the coordinator does not know of and so never ends.</summary>
    /// <param name="producer">Whose transaction, as <see cref="DescribeProducersAsync"/> tells.</param>
    /// <param name="cancellationToken">Gives up; the transaction may be aborted or not.</param>
    /// <exception cref="KafkaException">InvalidProducerEpoch, TransactionCoordinatorFenced,
    /// ClusterAuthorizationFailed, ...</exception>
    public Task AbortTransactionAsync(ProducerDescription producer, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(producer);
        var request = new WriteTxnMarkersRequest();
        var marker = request.Markers.Add();
        marker.ProducerId = producer.ProducerId;
        marker.ProducerEpoch = (short)producer.ProducerEpoch;
        marker.TransactionResult = false;
        // No partition refuses it for that, and no later marker of the coordinator's is refused for this one.
        marker.CoordinatorEpoch = Math.Max(0, producer.CoordinatorEpoch);
        var topic = marker.Topics.Add();
        topic.Name = producer.Partition.Topic;
        topic.PartitionIndexes.Add(producer.Partition.Partition);
        return RetryAsync(
            AdminErrors.ChangeOfLeader,
            async () =>
            {
                var leader = await LeaderAsync(producer.Partition, cancellationToken).ConfigureAwait(false);
                var response = await leader.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                var error = response.Markers[0].Topics[0].Partitions[0].ErrorCode;
                ThrowOnError(AdminErrors.FromLeader(error), producer.Partition.ToString(), null);
                return true;
            },
            cancellationToken);
    }

    /// <summary>Brokers go on naming the start of the last transaction after its end.</summary>
    private static bool IsOpen(DescribeTransactionsResponse.DescribedTransaction described) =>
        described.TransactionStartTimeMs >= 0
        && described.TransactionState is ("Ongoing" or "PrepareCommit" or "PrepareAbort");

    private async Task<List<TransactionListing>> ListTransactionsAsync(
        int nodeId, ListTransactionsRequest request, CancellationToken cancellationToken)
    {
        var connection =
            await _cluster.BrokerAsync(nodeId, ConnectionUse.Requests, cancellationToken).ConfigureAwait(false);
        if (request.DurationFilter >= 0 && !connection.Supports(ApiKey.ListTransactions, FirstVersionWithDuration))
        {
            throw new KafkaException(
                ErrorCode.UnsupportedVersion, "the broker cannot filter transactions by how long they are open");
        }

        var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
        ThrowOnError(response.ErrorCode, $"transactions of broker {nodeId}", null);
        if (response.UnknownStateFilters.Count > 0)
        {
            throw new KafkaException(
                ErrorCode.InvalidRequest,
                $"the broker does not know the transaction state {string.Join(", ", response.UnknownStateFilters)}");
        }

        return
        [
            .. response.TransactionStates.Select(listed => new TransactionListing(
                listed.TransactionalId, nodeId, listed.ProducerId, listed.TransactionState)),
        ];
    }

    private async Task<List<ProducerDescription>> DescribeSomeProducersAsync(
        IReadOnlyCollection<TopicAndPartition> partitions, int? brokerId, CancellationToken cancellationToken)
    {
        Dictionary<BrokerConnection, DescribeProducersRequest> requests = [];
        foreach (var topic in partitions.GroupBy(partition => partition.Topic))
        {
            var metadata = await TopicAsync(topic.Key, cancellationToken).ConfigureAwait(false);
            foreach (var partition in topic)
            {
                var connection = brokerId is { } nodeId
                    ? await _cluster.BrokerAsync(nodeId, ConnectionUse.Requests, cancellationToken)
                        .ConfigureAwait(false)
                    : await LeaderAsync(metadata, partition, cancellationToken).ConfigureAwait(false);
                if (!requests.TryGetValue(connection, out var request))
                {
                    requests[connection] = request = new DescribeProducersRequest();
                }

                var asked = request.Topics.FirstOrDefault(item => item.Name == topic.Key);
                if (asked is null)
                {
                    asked = request.Topics.Add();
                    asked.Name = topic.Key;
                }

                asked.PartitionIndexes.Add(partition.Partition);
            }
        }

        List<ProducerDescription> producers = [];
        foreach (var (connection, request) in requests)
        {
            var response = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
            producers.AddRange(response.Topics.SelectMany(topic => topic.Partitions.SelectMany(partition =>
                ProducersOf(new(topic.Name, partition.PartitionIndex), partition, brokerId is null))));
        }

        return producers;
    }

    private static IEnumerable<ProducerDescription> ProducersOf(
        TopicAndPartition name, DescribeProducersResponse.PartitionResponse partition, bool isOfLeader)
    {
        var error = isOfLeader ? AdminErrors.FromLeader(partition.ErrorCode) : partition.ErrorCode;
        ThrowOnError(error, name.ToString(), partition.ErrorMessage);
        return partition.ActiveProducers.Select(producer => new ProducerDescription(
            name,
            producer.ProducerId,
            producer.ProducerEpoch,
            producer.CoordinatorEpoch,
            producer.LastSequence,
            producer.LastTimestamp,
            producer.CurrentTxnStartOffset < 0 ? null : producer.CurrentTxnStartOffset));
    }
}
