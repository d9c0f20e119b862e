using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Transactions;

/// <summary>Asks the coordinators of one transactional id and of groups; each question again until there is an
/// answer.</summary>
internal sealed class TransactionRequests(ClusterClient cluster, ProducerOptions options)
{
    private const string VersionFeature = "transaction.version";

    /// <summary>The last versions before KIP-890: with later ones brokers expect that epochs move.</summary>
    private const short EndTxnVersionMaxOfOld = 4;
    private const short TxnOffsetCommitVersionMaxOfOld = 4;
    private const short AddPartitionsVersionMaxOfClients = 3;
    private const short FirstInitVersionWithEpoch = 3;

    private readonly string _id = options.TransactionalId!;
    private readonly Coordinator _coordinator =
        new(CoordinatorType.Transaction, options.TransactionalId!, cluster, options);

    private string Subject => $"transactional id {_id}";

    /// <summary>Whether transactions move their producer's epoch in this cluster.</summary>
    /// <exception cref="KafkaException">The coordinator cannot be reached.</exception>
    public Task<bool> MovesEpochAsync(CancellationToken cancellationToken) => _coordinator.AskAsync(
        static connection => Task.FromResult(
            connection.FeatureLevel(VersionFeature) >= 2
            && connection.Supports(ApiKey.EndTxn, EndTxnVersionMaxOfOld + 1)),
        options.ApiTimeoutMs,
        ClusterErrors.FindCoordinator,
        cancellationToken);

    /// <summary>Asks for an id and epoch, which ends the transaction of whoever had the id before.</summary>
    /// <param name="current">What the producer has, to go on with the next epoch; none for a new producer.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">Refused, or no answer in time.</exception>
    public Task<(long ProducerId, short Epoch)> InitAsync(
        SequenceAssignment current, CancellationToken cancellationToken)
    {
        InitProducerIdRequest request = new()
        {
            TransactionalId = _id,
            TransactionTimeoutMs = options.TransactionTimeoutMs,
            ProducerId = current.ProducerId,
            ProducerEpoch = current.ProducerEpoch,
        };
        return _coordinator.AskAsync(
            async connection =>
            {
                if (current.IsAssigned && !connection.Supports(ApiKey.InitProducerId, FirstInitVersionWithEpoch))
                {
                    throw KafkaException.For(
                        ErrorCode.UnsupportedVersion,
                        Subject,
                        "the broker does not support bumping the producer epoch");
                }

                var answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(answer.ErrorCode, Subject);
                return (answer.ProducerId, answer.ProducerEpoch);
            },
            options.ApiTimeoutMs,
            ProducerErrors.InitProducerId,
            cancellationToken);
    }

    /// <summary>Makes partitions part of the transaction; only before transaction version 2.</summary>
    /// <param name="producer">The producer's id and epoch.</param>
    /// <param name="partitions">The partitions.</param>
    /// <param name="cancellationToken">Asks no more; a question that was sent is waited for.</param>
    /// <exception cref="KafkaException">Refused, or no answer in time.</exception>
    public Task AddPartitionsAsync(
        SequenceAssignment producer,
        IReadOnlyCollection<TopicAndPartition> partitions,
        CancellationToken cancellationToken)
    {
        AddPartitionsToTxnRequest request = new()
        {
            V3AndBelowTransactionalId = _id,
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.ProducerEpoch,
        };
        foreach (var topic in partitions.GroupBy(partition => partition.Topic))
        {
            var added = request.V3AndBelowTopics.Add();
            added.Name = topic.Key;
            added.Partitions.AddRange([.. topic.Select(partition => partition.Partition)]);
        }

        return _coordinator.AskAsync(
            async connection =>
            {
                var answer = await connection.RequestAsync(
                    request, CancellationToken.None, AddPartitionsVersionMaxOfClients).ConfigureAwait(false);
                foreach (var topic in answer.ResultsByTopicV3AndBelow)
                {
                    foreach (var partition in topic.ResultsByPartition)
                    {
                        if (ProducerErrors.AddPartitionsToTxn(partition.PartitionErrorCode) != Reaction.Accept)
                        {
                            ThrowOnError(partition.PartitionErrorCode, $"{topic.Name}-{partition.PartitionIndex}");
                        }
                    }
                }

                return true;
            },
            options.DeliveryTimeoutMs,
            ProducerErrors.AddPartitionsToTxn,
            cancellationToken);
    }

    /// <summary>Makes the offsets of a group part of the transaction; only before transaction version 2.</summary>
    /// <exception cref="KafkaException">Refused, or no answer in time.</exception>
    public Task AddOffsetsAsync(SequenceAssignment producer, string groupId, CancellationToken cancellationToken)
    {
        AddOffsetsToTxnRequest request = new()
        {
            TransactionalId = _id,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            GroupId = groupId,
        };
        return _coordinator.AskAsync(
            async connection =>
            {
                var answer = await connection.RequestAsync(request, cancellationToken).ConfigureAwait(false);
                ThrowOnError(answer.ErrorCode, $"group {groupId}");
                return true;
            },
            options.ApiTimeoutMs,
            ProducerErrors.AddOffsetsToTxn,
            cancellationToken);
    }

    /// <summary>Gives the group's coordinator offsets that count when the transaction is committed.</summary>
    /// <param name="producer">The producer's id and epoch.</param>
    /// <param name="group">As whom.</param>
    /// <param name="offsets">The offsets.</param>
    /// <param name="movesEpoch">Whether the transaction is one of version 2.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">Refused, or no answer in time.</exception>
    public Task CommitOffsetsAsync(
        SequenceAssignment producer,
        ConsumerGroupMetadata group,
        IReadOnlyDictionary<TopicAndPartition, OffsetAndMetadata> offsets,
        bool movesEpoch,
        CancellationToken cancellationToken)
    {
        TxnOffsetCommitRequest request = new()
        {
            TransactionalId = _id,
            GroupId = group.GroupId,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            GenerationId = group.GenerationId,
            MemberId = group.MemberId,
            GroupInstanceId = group.GroupInstanceId,
        };
        foreach (var topic in offsets.GroupBy(item => item.Key.Topic))
        {
            var added = request.Topics.Add();
            added.Name = topic.Key;
            foreach (var (partition, offset) in topic)
            {
                var item = added.Partitions.Add();
                item.PartitionIndex = partition.Partition;
                item.CommittedOffset = offset.Offset;
                item.CommittedLeaderEpoch = offset.LeaderEpoch;
                item.CommittedMetadata = offset.Metadata ?? "";
            }
        }

        return new GroupCoordinator(group.GroupId, cluster, options).AskAsync(
            async connection =>
            {
                var answer = await connection.RequestAsync(
                    request, cancellationToken, movesEpoch ? short.MaxValue : TxnOffsetCommitVersionMaxOfOld)
                    .ConfigureAwait(false);
                foreach (var topic in answer.Topics)
                {
                    foreach (var partition in topic.Partitions)
                    {
                        ThrowOnError(
                            partition.ErrorCode,
                            $"group {group.GroupId}, committing {topic.Name}-{partition.PartitionIndex}");
                    }
                }

                return true;
            },
            options.ApiTimeoutMs,
            ProducerErrors.TxnOffsetCommit,
            cancellationToken);
    }

    /// <summary>Has the coordinator end the transaction, and asks until it says what became of it.</summary>
    /// <param name="producer">The producer's id and epoch.</param>
    /// <param name="isCommit">Commit or abort.</param>
    /// <param name="movesEpoch">Whether the transaction is one of version 2.</param>
    /// <param name="onAsk">Called before each time that the question is sent.</param>
    /// <param name="cancellationToken">Gives up; the transaction may be ended or not.</param>
    /// <returns>The id and epoch for the next transaction.</returns>
    /// <exception cref="KafkaException">The coordinator's final word.</exception>
    public Task<(long ProducerId, short Epoch)> EndAsync(
        SequenceAssignment producer,
        bool isCommit,
        bool movesEpoch,
        Action onAsk,
        CancellationToken cancellationToken)
    {
        EndTxnRequest request = new()
        {
            TransactionalId = _id,
            ProducerId = producer.ProducerId,
            ProducerEpoch = producer.ProducerEpoch,
            Committed = isCommit,
        };
        return _coordinator.AskAsync(
            async connection =>
            {
                onAsk();
                var answer = await connection.RequestAsync(
                    request, cancellationToken, movesEpoch ? short.MaxValue : EndTxnVersionMaxOfOld)
                    .ConfigureAwait(false);
                ThrowOnError(answer.ErrorCode, Subject);
                return answer.ProducerId < 0
                    ? (producer.ProducerId, producer.ProducerEpoch)
                    : (answer.ProducerId, answer.ProducerEpoch);
            },
            int.MaxValue,
            ProducerErrors.EndTxn,
            cancellationToken);
    }

    private static void ThrowOnError(ErrorCode error, string subject)
    {
        if (error != ErrorCode.None)
        {
            throw KafkaException.For(error, subject);
        }
    }
}
