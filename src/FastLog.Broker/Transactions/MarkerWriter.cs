using FastLog.Broker.Coordinators;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using FastLog.Storage.Producers;

namespace FastLog.Broker.Transactions;

/// <summary>Writes the markers of transactions to partitions that are led here.</summary>
/// <param name="context">The broker.</param>
/// <param name="groups">The group coordinator, which alone writes to its partitions.</param>
public sealed class MarkerWriter(CoordinatorContext context, GroupCoordinator groups)
{
    // As long as the coordinator waits for an answer.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Writes a marker; completes when every in-sync replica has it on its disk.</summary>
    /// <param name="marker">The marker.</param>
    /// <param name="partition">Where to write it.</param>
    /// <param name="topicId">The topic that the sender knows by that name; zero for whichever has it. Another topic
    /// refuses the marker, or a coordinator that has not heard of a deletion would take the deleted one for done.
    /// </param>
    /// <returns>None, or why it is not there, or not for certain.</returns>
    public Task<ErrorCode> WriteAsync(TransactionMarker marker, TopicPartition partition, Guid topicId) =>
        partition.Topic == InternalTopics.ConsumerOffsets ? EndOffsetsAsync(marker, partition.Partition)
        : context.Node.Replicas.Find(partition.Topic, partition.Partition) is not { } found
            ? Task.FromResult(context.Node.Replicas.WhyMissing(partition.Topic, partition.Partition))
        : topicId != Guid.Empty && topicId != found.Replica.TopicId ? Task.FromResult(ErrorCode.InconsistentTopicId)
        : ReplicateAsync(marker, found);

    private Task<ErrorCode> ReplicateAsync(TransactionMarker marker, Partition partition)
    {
        if (marker.ProducerId == ProducerReset.ProducerId)
        {
            return Task.FromResult(ErrorCode.InvalidProducerIdMapping);
        }

        if (partition is { IsCopying: true, Failure: ErrorCode.None })
        {
            // It has no record of a transaction of this cluster, whose coordinator would try again for ever.
            return Task.FromResult(ErrorCode.None);
        }

        var (time, background) = (context.Time, context.Background);
        // The batch is appended or copied before the task is returned, so its buffer need not outlast this call.
        using var batch = new RecordBatchBuilder();
        batch.Begin(
            producerId: marker.ProducerId,
            producerEpoch: marker.ProducerEpoch,
            isTransactional: true,
            isControl: true);
        batch.AppendEndTransaction(
            time.GetUtcNow().ToUnixTimeMilliseconds(), marker.IsCommitted, marker.CoordinatorEpoch);
        return partition.ReplicateAsync(
            batch.Build(), AppendOrigin.Coordinator, marker.Guard, check: null, Timeout, time, background, default);
    }

    private async Task<ErrorCode> EndOffsetsAsync(TransactionMarker marker, int partition)
    {
        var written = context.Background.ExpectAsync<ErrorCode>(reply => groups.Shards.RunAt(
            partition, (_, turn) => OffsetProtocol.End(turn, marker, answer => reply(answer.Error)), reply));
        try
        {
            return AsPartition(await written.WaitAsync(Timeout, context.Time).ConfigureAwait(false));
        }
        catch (TimeoutException)
        {
            return ErrorCode.RequestTimedOut;
        }
    }

    /// <summary>Who writes markers asks partitions, and knows nothing of the coordinator behind this one.</summary>
    private static ErrorCode AsPartition(ErrorCode error) => error switch
    {
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress => ErrorCode.NotLeaderOrFollower,
        ErrorCode.CoordinatorNotAvailable => ErrorCode.NotEnoughReplicas,
        _ => error,
    };
}
