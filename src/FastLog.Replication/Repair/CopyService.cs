using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Repair;

/// <summary>
/// Answers a replica that repairs or compares its log. It gets every batch up to the log's end, from a follower too,
/// and its offset says nothing about the high watermark.
/// </summary>
public static class CopyService
{
    /// <summary>The most bytes of one answer, but for a larger first batch.</summary>
    public const int BytesMax = 4 * 1024 * 1024;

    // Replicas may have their segments end at other offsets, so one step of the asker may be several here.
    private const int DigestStepsMax = 16;

    /// <summary>Answers on the threads of the partition's disk. A hung disk does not keep the asker waiting.</summary>
    public static async Task<FetchResponse> AnswerAsync(
        ReplicaRegistry replicas, FetchRequest request, ErrorCode refusal)
    {
        if (refusal != ErrorCode.None || Find(replicas, request) is not { } partition)
        {
            return AnswerFrom(null, request, refusal);
        }

        try
        {
            var kind = request.Topics[0].Partitions[0].DigestEndOffset >= 0 ? DiskClass.Maintenance : DiskClass.Replica;
            return await partition.Disk.RunUnlessHungAsync(kind, () => AnswerFrom(partition, request, refusal))
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return AnswerFrom(null, request, ErrorCode.KafkaStorageError);
        }
    }

    private static Partition? Find(ReplicaRegistry replicas, FetchRequest request) =>
        request.Topics is [{ Partitions: [var asked, ..] } topic, ..]
            ? replicas.FindReadable(topic.TopicId, asked.Partition)
            : null;

    private static FetchResponse AnswerFrom(Partition? partition, FetchRequest request, ErrorCode refusal)
    {
        var response = new FetchResponse { IsCopy = true };
        if (request.Topics.Count == 0 || request.Topics[0] is not { Partitions.Count: > 0 } topic)
        {
            return response;
        }

        var (asked, entry) = (topic.Partitions[0], response.Responses.Add());
        var data = entry.Partitions.Add();
        (entry.TopicId, data.PartitionIndex, data.Records) = (topic.TopicId, asked.Partition, RecordsField.Empty);
        try
        {
            data.ErrorCode = refusal != ErrorCode.None ? refusal
                : partition is null ? ErrorCode.NotLeaderOrFollower
                : asked.DigestEndOffset >= 0 ? Digest(partition, asked, data)
                : Read(partition, asked, data);
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            data.ErrorCode = ErrorCode.KafkaStorageError;
        }

        return response;
    }

    private static ErrorCode Read(
        Partition partition, FetchRequest.FetchPartition asked, FetchResponse.PartitionData data)
    {
        var (log, offset) = (partition.Log, asked.FetchOffset);
        data.LogStartOffset = log.LogStartOffset;
        if (log.Repair.DoubtedRange is { } doubted && offset >= doubted.FirstOffset && offset < doubted.EndOffset)
        {
            data.DamagedEndOffset = doubted.EndOffset;
            return ErrorCode.CorruptMessage;
        }

        // Before the read: compaction takes an aborted transaction's records first, and its entry later.
        var aborted = log.AbortedBetween(offset, log.LogEndOffset);
        var read = log.Read(offset, Math.Min(asked.PartitionMaxBytes, BytesMax), long.MaxValue, atLeastOneBatch: true);
        if (read.Status != ReadStatus.Ok)
        {
            data.DamagedEndOffset = partition.Replica.EndOfHoleAt(offset) ?? -1;

            // A follower that passed the hole would have records acknowledged for which a producer still waits.
            var isSettled = data.DamagedEndOffset <= partition.HighWatermark
                || log.EpochOf(offset) < partition.LeaderEpoch;
            if (isSettled && log.Repair.PlaceholderAt(offset) is { } placeholder)
            {
                data.Records = new RecordsField(placeholder);
            }

            return read.Status == ReadStatus.OutOfRange ? ErrorCode.OffsetOutOfRange
                : read.Status == ReadStatus.Corrupt || data.DamagedEndOffset >= 0 ? ErrorCode.CorruptMessage
                : ErrorCode.KafkaStorageError;
        }

        var bytes = new byte[read.SizeInBytes];
        read.ReadInto(bytes);
        data.Records = new RecordsField(bytes);
        data.AbortedTransactions = [];
        foreach (var transaction in aborted.Where(transaction => transaction.FirstOffset < read.NextOffset))
        {
            var entry = data.AbortedTransactions.Add();
            (entry.ProducerId, entry.FirstOffset) = (transaction.ProducerId, transaction.FirstOffset);
        }

        return ErrorCode.None;
    }

    private static ErrorCode Digest(
        Partition partition, FetchRequest.FetchPartition asked, FetchResponse.PartitionData data)
    {
        var (offset, endOffset) = (asked.FetchOffset, asked.DigestEndOffset);
        // What is not committed may differ.
        long? digest = endOffset <= partition.HighWatermark ? 0 : null;
        for (var i = 0; i < DigestStepsMax && digest is not null && offset < endOffset; i++)
        {
            var step = partition.Log.Scrub.Step(offset, endOffset, BytesMax);
            (offset, digest) = (step.NextOffset, digest + step.Digest);
        }

        (data.HasDigest, data.Digest) = (digest is not null && offset >= endOffset, digest ?? 0);
        return ErrorCode.None;
    }
}
