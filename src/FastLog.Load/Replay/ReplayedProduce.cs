using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Load.Payloads;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Replay;

/// <summary>Sends the same batch to every partition, with acks=all. It has no producer id, unless a
/// <see cref="ReplayedProducer"/> gives it one.</summary>
internal sealed class ReplayedProduce(string topic, ReplaySettings settings) : IReplayedApi
{
    // Kafka has served it since 2.4. It allows zstd, and its errors come with a message.
    private const short Version = 8;
    private const short AcksAll = -1;
    private const int TimeoutMs = 30_000;

    private readonly ReadOnlyMemory<byte> _batch = BuildBatch(settings);
    private readonly ProduceResponse _response = new();

    public ReadOnlyMemory<byte> Batch => _batch;

    public ThrottleWatch? Throttles { get; init; }

    public int CheckedBytesMax => 16 * 1024 * 1024;

    public IReadOnlyList<ReplayedRequest> Encode(IReadOnlyList<PartitionExtent> partitions) =>
        [.. partitions.Chunk(settings.RequestPartitionsMax).Select(EncodeRequest)];

    public Moved Check(ReplayedRequest request, ref MessageReader response)
    {
        _response.Decode(ref response, Version);
        Throttles?.OnResponse(_response);
        long batchesCount = 0;
        foreach (var answered in _response.Responses)
        {
            foreach (var partition in answered.PartitionResponses)
            {
                if (partition.ErrorCode != ErrorCode.None)
                {
                    throw new LoadFailedException(
                        $"a produce to {topic}-{partition.Index} failed with {partition.ErrorCode.Name()}: "
                        + (partition.ErrorMessage ?? partition.ErrorCode.Message()));
                }

                batchesCount++;
            }
        }

        return batchesCount * settings.BatchRecords == request.RecordsCount
            ? new Moved(request.RecordsCount, batchesCount * _batch.Length, batchesCount)
            : throw new LoadFailedException("a produce response does not have the partitions of its request");
    }

    private static byte[] BuildBatch(ReplaySettings settings)
    {
        var sizes = RecordSizes.Fixed(settings.RecordSizeBytes);
        var isCompressed = settings.Compression != CompressionType.None;
        var stretch = RecordPayloads.StretchFor(settings.Payload, sizes, isCompressed, seed: 1);
        var values = new RecordPayloads(stretch, sizes, seed: 1);
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        using var builder = new RecordBatchBuilder();
        builder.Begin(compression: settings.Compression);
        for (var count = 0; count < settings.BatchRecords; count++)
        {
            var isTaken = builder.TryAppend(nowMs, key: default, keyIsNull: true, values.Next(), valueIsNull: false);
            Invariant.Check(isTaken, "A batch without a size limit takes every record.");
        }

        return builder.Build().ToArray();
    }

    private ReplayedRequest EncodeRequest(PartitionExtent[] partitions, int number)
    {
        var request = new ProduceRequest { Acks = AcksAll, TimeoutMs = TimeoutMs };
        var topicData = request.TopicData.Add();
        topicData.Name = topic;
        foreach (var partition in partitions)
        {
            var data = topicData.PartitionData.Add();
            data.Index = partition.Index;
            data.Records = _batch;
        }

        return ReplayedRequest.Encode(request, Version, number, (long)partitions.Length * settings.BatchRecords);
    }
}
