using FastLog.Metadata.Images;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Hosting;

/// <summary>The markers of transactions that ended while their topic was deleted. The leader of the restored topic
/// writes them before it serves, because a producer's next transaction would continue the open one.</summary>
internal static class MissedMarkers
{
    public static bool AreDue(Replica replica) => Find(replica).Any();

    /// <summary>Appends them, on the log's line of writes.</summary>
    /// <returns>False when the log does not take them yet.</returns>
    public static bool TryAppend(Replica replica, long unixMs) => Find(replica).All(missed =>
    {
        using var batch = new RecordBatchBuilder();
        batch.Begin(
            producerId: missed.Producer.ProducerId,
            producerEpoch: missed.End.MarkerEpoch,
            isTransactional: true,
            isControl: true);
        batch.AppendEndTransaction(unixMs, missed.End.IsCommitted, Math.Max(0, missed.Producer.CoordinatorEpoch));
        return replica.Log.Append(new(batch.Build()), AppendOrigin.Coordinator, replica.Image.LeaderEpoch).Error
            == AppendError.None;
    });

    private static IEnumerable<(ActiveProducer Producer, TransactionEnd End)> Find(Replica replica)
    {
        // The producers in a mirror's copy are the source's, whose ids this cluster may have given out too.
        var withEnds = replica.Mirror?.Find(replica.Index) is not { IsOpen: false }
            && replica.Deletions.Any(deletion => !deletion.Ends.IsEmpty);
        foreach (var producer in withEnds ? replica.Log.ActiveProducers() : [])
        {
            // Only the first deletion after a transaction's first record can say how it ended. A record that is gone
            // has no epoch any more, and must not pass for one from before the deletion.
            if (producer.CurrentTransactionStartOffset is >= 0 and var firstOffset
                && replica.Log.EpochOf(Math.Max(firstOffset, replica.Log.LogStartOffset)) is var epoch
                && replica.Deletions.LastOrDefault(one => epoch < one.FirstEpochs[replica.Index]) is { } deletion
                && deletion.Ends.TryGetValue(producer.ProducerId, out var end)
                && producer.ProducerEpoch <= end.ProducerEpoch)
            {
                yield return (producer, end);
            }
        }
    }
}
