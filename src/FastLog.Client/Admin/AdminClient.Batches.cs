using System.Buffers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Client;

/// <content>Logs as they are stored, with what consumers pass over.</content>
public sealed partial class AdminClient
{
    private const short LastFetchVersionWithNames = 12;
    private const int BatchWaitMs = 500;

    /// <summary>Reads at least one batch of a partition, markers and aborted records included.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="offset">Where to begin, below the last stable offset. The first batch may begin before it.</param>
    /// <param name="bytesMax">How much to read, unless the first batch is larger.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="KafkaException">OffsetOutOfRange, UnsupportedForMessageFormat, ...</exception>
    public Task<IReadOnlyList<StoredBatch>> ReadBatchesAsync(
        TopicAndPartition partition, long offset, int bytesMax, CancellationToken cancellationToken = default)
    {
        var request = FetchOf([partition], offset, bytesMax);
        (request.MinBytes, request.MaxWaitMs) = (1, BatchWaitMs);
        return RetryAsync<IReadOnlyList<StoredBatch>>(
            async () =>
            {
                var leader = await LeaderAsync(partition, cancellationToken).ConfigureAwait(false);
                var batches = await leader.RequestAsync(
                    request,
                    (FetchResponse response) => BatchesOf(response, partition),
                    cancellationToken,
                    LastFetchVersionWithNames).ConfigureAwait(false);

                // A quota, a slow object store and a new leader all answer with nothing for a while.
                return batches is [.., var last] && last.Header.LastOffset >= offset
                    ? batches
                    : throw KafkaException.For(ErrorCode.OffsetNotAvailable, $"{partition} at offset {offset}");
            },
            cancellationToken);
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
        if (!batch.IsCrcValid)
        {
            return null;
        }

        var records = batch.GetEnumerator();
        return records.MoveNext() && ControlRecord.TryReadKey(records.Current.Key, out var type) ? type : null;
    }
}
