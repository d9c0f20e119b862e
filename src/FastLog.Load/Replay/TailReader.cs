using FastLog.Load.Loads;
using FastLog.Load.Measuring;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Load.Replay;

/// <summary>Fetches all new bytes of some partitions, with a consumer's default limits and without a session. It looks
/// only at the batches' headers.</summary>
internal sealed class TailReader : IResponseCheck
{
    private const short Version = 11;
    private const int WaitMsMax = 500;
    private const int PartitionBytesMax = 1024 * 1024;
    private const int FetchBytesMax = 50 * PartitionBytesMax;

    private readonly FetchRequest _request = new() { MaxWaitMs = WaitMsMax, MinBytes = 1, MaxBytes = FetchBytesMax };
    private readonly FetchResponse _response = new();
    private readonly Dictionary<int, FetchRequest.FetchPartition> _positions = [];

    public TailReader(string topic, IEnumerable<PartitionExtent> partitions)
    {
        var fetched = _request.Topics.Add();
        fetched.Topic = topic;
        foreach (var (index, _, end) in partitions)
        {
            var position = _positions[index] = fetched.Partitions.Add();
            (position.Partition, position.FetchOffset, position.PartitionMaxBytes) = (index, end, PartitionBytesMax);
        }
    }

    /// <summary>The batch that the load sends. If set, the batches of other producers do not count.</summary>
    public RecordBatchHeader? Sent { get; init; }

    public ThrottleWatch? Throttles { get; init; }

    public int CheckedBytesMax => 2 * FetchBytesMax;

    public ReplayedRequest Next() => ReplayedRequest.Encode(_request, Version, correlationId: 0, recordsCount: 0);

    public Moved Check(ReplayedRequest request, ref MessageReader response)
    {
        _response.Decode(ref response, Version);
        Throttles?.OnResponse(_response);
        ReplayedFetch.ThrowIfFailed(_response.ErrorCode, _request.Topics[0].Topic, partition: null);
        var (recordsCount, bytesCount, batchesCount) = (0L, 0L, 0L);
        foreach (var topic in _response.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                ReplayedFetch.ThrowIfFailed(data.ErrorCode, topic.Topic, data.PartitionIndex);
                var rest = data.Records.Bytes;
                while (RecordBatchHeader.TryRead(rest, out var batch) && batch.TotalSizeInBytes <= rest.Length)
                {
                    Pass(data.PartitionIndex, batch);
                    if (IsOwn(batch))
                    {
                        recordsCount += batch.RecordsCount;
                        bytesCount += batch.TotalSizeInBytes;
                        batchesCount++;
                    }

                    rest = rest.Slice(batch.TotalSizeInBytes);
                }
            }
        }

        return new Moved(recordsCount, bytesCount, batchesCount);
    }

    // A broker that sets the time of a batch may overwrite its base timestamp too.
    private bool IsOwn(in RecordBatchHeader batch) => Sent is not { } sent
        || (!batch.IsTransactional && batch.RecordsCount == sent.RecordsCount
            && (batch.BaseTimestamp == sent.BaseTimestamp || batch.TimestampType == TimestampType.LogAppendTime));

    private void Pass(int partition, in RecordBatchHeader batch)
    {
        if (!_positions.TryGetValue(partition, out var position) || batch.BaseOffset != position.FetchOffset)
        {
            throw new LoadFailedException($"partition {partition} returned offset {batch.BaseOffset} out of order");
        }

        position.FetchOffset = batch.NextOffset;
    }
}
