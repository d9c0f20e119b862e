using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Payloads;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Replay;

/// <summary>Fetches from random offsets. A request names one partition, so every error code of its response comes
/// before the records, and the records need not be read.</summary>
internal sealed class ReplayedFetch(string topic, int bytesMax) : IReplayedApi
{
    // Kafka has served it since 2.3. It allows zstd, and has no tagged fields behind the records.
    private const short Version = 11;
    private const int OffsetsCountMin = 4096;

    // A topic's name has at most 249 bytes; the other fields and one batch header take about 130.
    public int CheckedBytesMax => 512;

    public IReadOnlyList<ReplayedRequest> Encode(IReadOnlyList<PartitionExtent> partitions)
    {
        PartitionExtent[] filled = [.. partitions.Where(partition => partition.EndOffset > partition.StartOffset)];
        var random = SplitMix.For(seed: 1, user: 0);
        var requests = new ReplayedRequest[filled.Length == 0 ? 0 : Math.Max(OffsetsCountMin, filled.Length)];
        for (var number = 0; number < requests.Length; number++)
        {
            var (index, startOffset, endOffset) = filled[number % filled.Length];
            var request = new FetchRequest { MinBytes = 1, MaxBytes = bytesMax };
            var fetched = request.Topics.Add();
            fetched.Topic = topic;
            var partition = fetched.Partitions.Add();
            partition.Partition = index;
            partition.FetchOffset = startOffset + (long)(random.Next() % (ulong)(endOffset - startOffset));
            partition.PartitionMaxBytes = bytesMax;
            requests[number] = ReplayedRequest.Encode(request, Version, number, recordsCount: 0);
        }

        return requests;
    }

    /// <summary>Counts batches and records as if all batches were like the first. That is exact for a topic that a
    /// replay filled.</summary>
    public Moved Check(ReplayedRequest request, ref MessageReader response)
    {
        // FetchResponse.Decode wants the records too, so the fields before them are read here.
        if (response.ReadInt32() > 0) // ThrottleTimeMs
        {
            throw new LoadFailedException($"a quota ({ThrottleWatch.QuotaOf(ApiKey.Fetch)}) held a fetch back");
        }

        ThrowIfFailed(response.ReadErrorCode(), topic, partition: null);
        response.Skip(sizeof(int)); // SessionId
        RequireOne(response.ReadInt32());
        response.Skip(response.ReadInt16()); // Topic
        RequireOne(response.ReadInt32());
        var partition = response.ReadInt32();
        ThrowIfFailed(response.ReadErrorCode(), topic, partition);
        response.Skip(3 * sizeof(long)); // HighWatermark, LastStableOffset, LogStartOffset
        response.Skip(Math.Max(0, response.ReadInt32()) * 2L * sizeof(long)); // AbortedTransactions
        response.Skip(sizeof(int)); // PreferredReadReplica
        var recordsBytes = response.ReadInt32();

        Span<byte> header = stackalloc byte[RecordBatchHeader.SizeInBytes];
        if (recordsBytes >= header.Length && response.Remaining >= header.Length)
        {
            response.CopyTo(response.Consumed, header);
            if (RecordBatchHeader.TryRead(header, out var first) && first.BatchLength > 0)
            {
                var batchesCount = recordsBytes / first.TotalSizeInBytes;
                return new Moved(batchesCount * first.RecordsCount, recordsBytes, batchesCount);
            }
        }

        throw new LoadFailedException($"a fetch from {topic}-{partition} returned no batch");
    }

    private static void RequireOne(int count)
    {
        if (count != 1)
        {
            throw new LoadFailedException("a fetch response does not have the partition of its request");
        }
    }

    public static void ThrowIfFailed(ErrorCode error, string topic, int? partition)
    {
        if (error != ErrorCode.None)
        {
            var name = partition is null ? topic : $"{topic}-{partition}";
            throw new LoadFailedException($"a fetch from {name} failed with {error.Name()}: {error.Message()}");
        }
    }
}
