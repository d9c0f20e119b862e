using System.Buffers;
using FastLog.Client.Errors;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Client;

/// <content>Logs as they are stored, with what consumers pass over.</content>
public sealed partial class AdminClient
{
    private const short LastFetchVersionWithNames = 12;
    private const int BatchWaitMs = 500;
    private const int BatchWaitMsMax = 8_000;

    /// <summary>Reads at least one batch of a partition, markers and aborted records included. Where compaction has
    /// left no batch up to the log's end, as it can before Kafka 4.0, an empty batch stands for those offsets.
    /// </summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">Where to begin, below the last stable offset. The first batch may begin before it.</param>
    /// <param name="bytesMax">How much to read, unless the first batch is larger.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">OffsetOutOfRange, UnsupportedForMessageFormat, ...</exception>
    public Task<IReadOnlyList<StoredBatch>> ReadBatchesAsync(
        TopicAndPartition partition, long offset, int bytesMax, CancellationToken cancellationToken = default)
    {
        var (waitMs, waitMsMax) = (BatchWaitMs, Math.Min(BatchWaitMsMax, _options.RequestTimeoutMs / 2));
        return RetryAsync<IReadOnlyList<StoredBatch>>(
            AdminErrors.Fetch,
            async () =>
            {
                var answer = await FetchAsync(offset).ConfigureAwait(false);
                if (answer.Batches is [.., var last] && last.Header.LastOffset >= offset)
                {
                    return answer.Batches;
                }

                if (waitMs >= waitMsMax / 2 && answer.EmptyUntil > offset
                    && await AllowsGapAsync(partition.Topic, cancellationToken).ConfigureAwait(false)
                    && (await FetchAsync(answer.EmptyUntil - 1).ConfigureAwait(false)).EmptyUntil == answer.EmptyUntil)
                {
                    return [EmptyBatch(offset, answer.EmptyUntil)];
                }

                // A quota, a slow object store and a new leader all answer with nothing for a while. An old broker's
                // quota never lets a large answer through, and its object store gets only the time of the wait.
                (bytesMax, waitMs) = answer.IsThrottled
                    ? (Math.Max(1, bytesMax / 2), waitMs)
                    : (bytesMax, Math.Max(waitMs, Math.Min(waitMs * 2, waitMsMax)));
                throw KafkaException.For(ErrorCode.OffsetNotAvailable, $"{partition} at offset {offset}");
            },
            cancellationToken);

        async Task<BatchesAnswer> FetchAsync(long from)
        {
            var request = FetchOf([partition], from, bytesMax);
            (request.MinBytes, request.MaxWaitMs) = (1, waitMs);
            var leader = await LeaderAsync(partition, cancellationToken).ConfigureAwait(false);
            return await leader.RequestAsync(
                request,
                (FetchResponse response) => new BatchesAnswer(
                    BatchesOf(response, partition), response.ThrottleTimeMs > 0, EmptyUntil(response)),
                cancellationToken,
                LastFetchVersionWithNames).ConfigureAwait(false);
        }
    }

    /// <summary>Those of some topics that this client may not read. It finds out by trying, as old brokers do not tell.
    /// </summary>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public async Task<IReadOnlyList<string>> ListUnreadableTopicsAsync(
        IEnumerable<string> topics, CancellationToken cancellationToken = default)
    {
        // Any broker checks the right before it looks for the partition.
        var request = FetchOf(topics.Select(topic => new TopicAndPartition(topic, 0)), offset: 0, bytesMax: 1);
        var broker = await _cluster.AnyBrokerAsync(cancellationToken).ConfigureAwait(false);
        var response =
            await broker.RequestAsync(request, cancellationToken, LastFetchVersionWithNames).ConfigureAwait(false);
        return [.. response.Responses
            .Where(topic => topic.Partitions.Any(item => item.ErrorCode == ErrorCode.TopicAuthorizationFailed))
            .Select(topic => topic.Topic)];
    }

    private static FetchRequest FetchOf(IEnumerable<TopicAndPartition> partitions, long offset, int bytesMax)
    {
        var request = new FetchRequest
        {
            ReplicaId = -1,
            MaxBytes = bytesMax,
            IsolationLevel = (sbyte)IsolationLevel.ReadCommitted,
        };
        foreach (var partition in partitions)
        {
            var topic = request.Topics.Add();
            var item = topic.Partitions.Add();
            (topic.Topic, item.Partition) = partition;
            (item.FetchOffset, item.PartitionMaxBytes) = (offset, bytesMax);
        }

        return request;
    }

    private static long EmptyUntil(FetchResponse response) =>
        response is { ThrottleTimeMs: 0, Responses: [{ Partitions: [{ Records.SizeInBytes: 0 } data] }] }
        && data.PreferredReadReplica < 0 && data.LastStableOffset == data.HighWatermark
            ? data.HighWatermark
            : -1;

    private static StoredBatch EmptyBatch(long firstOffset, long endOffset)
    {
        var bytes = new byte[RecordBatchHeader.SizeInBytes];
        new RecordBatchHeader
        {
            BaseOffset = firstOffset,
            LastOffsetDelta = (int)Math.Min(endOffset - firstOffset - 1, int.MaxValue - 1),
            MaxTimestamp = RecordBatchHeader.NoTimestamp,
            ProducerId = RecordBatchHeader.NoProducerId,
            ProducerEpoch = RecordBatchHeader.NoProducerEpoch,
            BaseSequence = RecordBatchHeader.NoSequence,
        }.WriteEmptyBatchTo(bytes);
        return new(new RecordBatchView(bytes).Header, bytes, IsAborted: false);
    }

    private static List<StoredBatch> BatchesOf(FetchResponse response, TopicAndPartition partition)
    {
        ThrowOnError(response.ErrorCode, partition.ToString(), null);
        List<StoredBatch> batches = [];
        foreach (var data in response.Responses.SelectMany(topic => topic.Partitions))
        {
            ThrowOnError(data.ErrorCode, partition.ToString(), null);
            var aborted = new AbortedTransactions();
            aborted.Load(data.AbortedTransactions);
            var rest = data.Records.Bytes.ToArray().AsMemory();
            while (RecordBatchHeader.TryReadOverhead(rest.Span, out var offset, out var size) && size <= rest.Length)
            {
                if (size < RecordBatchHeader.SizeInBytes || !RecordBatchHeader.TryRead(rest.Span, out var header)
                    || header.Magic != RecordBatchHeader.CurrentMagic)
                {
                    throw KafkaException.For(ErrorCode.UnsupportedForMessageFormat, $"{partition} at offset {offset}");
                }

                var bytes = rest[..(int)size];
                var isAborted = aborted.IsAborted(header, header.IsControl ? MarkerOf(bytes.Span) : null);
                batches.Add(new StoredBatch(header, bytes, isAborted && !header.IsControl));
                rest = rest[bytes.Length..];
            }
        }

        return batches;
    }

    private static ControlRecordType? MarkerOf(ReadOnlySpan<byte> bytes)
    {
        var batch = new RecordBatchView(bytes);
        if (!batch.IsCrcValid || batch.IsCompressed)
        {
            return null;
        }

        try
        {
            var records = batch.GetEnumerator();
            return records.MoveNext() && ControlRecord.TryReadKey(records.Current.Key, out var type) ? type : null;
        }
        catch (RecordFormatException)
        {
            return null;
        }
    }

    private async Task<bool> AllowsGapAsync(string topic, CancellationToken cancellationToken)
    {
        var configs =
            await DescribeConfigsAsync(ConfigResourceType.Topic, topic, cancellationToken).ConfigureAwait(false);
        return GapRule.Allows(key => configs.FirstOrDefault(config => config.Name == key)?.Value);
    }

    /// <summary>What one fetch has brought. 'EmptyUntil' is the log's end if the broker had nothing to send and no
    /// reason for that; otherwise -1.</summary>
    private sealed record BatchesAnswer(List<StoredBatch> Batches, bool IsThrottled, long EmptyUntil);
}
