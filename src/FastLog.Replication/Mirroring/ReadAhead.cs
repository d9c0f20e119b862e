using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Security.Connecting;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// Keeps several fetches under way for one partition that is far behind, so that the distance to the source does not
/// limit its rate. Where they begin is a guess: an answer counts only if it joins the one before.
/// </summary>
internal sealed class ReadAhead(NodeConnection connection, short version)
{
    private const int AheadCountMax = 2;
    private const int WithoutSession = -1;

    // Answers overlap by one part in so many, because a gap between them costs a round trip.
    private const int OverlapDivisor = 32;

    // A gap is filled with such a part of an answer. After a wider one the guessing begins anew.
    private const int GapDivisor = 4;

    // The connection may be closed during a fetch.
    private readonly Lock _lock = new();
    private readonly Queue<(long Offset, Task<ResponseFrame> Answer)> _ahead = [];
    private (Guid TopicId, int Index, int LeaderEpoch, long Offset) _expected;
    private long _guess;
    private long _offsetsPerAnswer;

    public bool IsUnderWay => _ahead.Count > 0;

    /// <summary>Answers a request for one partition, and ends its session.</summary>
    public async Task<IDisposable> FetchAsync(FetchRequest request, FetchResponse response)
    {
        var (topicId, asked) = (request.Topics[0].TopicId, request.Topics[0].Partitions[0]);
        var (offset, bytesMax) = (asked.FetchOffset, request.MaxBytes);
        if (_expected != (topicId, asked.Partition, asked.CurrentLeaderEpoch, offset))
        {
            Drop();
        }

        request.ForgottenTopicsData.Clear();
        request.SessionEpoch = WithoutSession;
        while (true)
        {
            var (ahead, fillsGap) = Take(offset);
            var answer = ahead ?? SendAsync(request, offset, fillsGap ? bytesMax / GapDivisor : bytesMax);
            var frame = await answer.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
            var isUsed = false;
            try
            {
                connection.Decode(frame, response, version);
                if (response.Responses is [{ Partitions: [{ ErrorCode: ErrorCode.None } data] }]
                    && TrimBelow(offset, data) is var (start, end) && end > offset)
                {
                    _expected = (topicId, asked.Partition, asked.CurrentLeaderEpoch, end);
                    _offsetsPerAnswer = fillsGap ? _offsetsPerAnswer : end - start;
                    Guess(request, end, data.HighWatermark, bytesMax);
                }
                else if (ahead is not null)
                {
                    // An error or an empty answer says nothing about the offset that is asked for.
                    continue;
                }

                isUsed = true;
                return frame;
            }
            finally
            {
                (isUsed ? null : frame)?.Dispose();
            }
        }
    }

    /// <summary>Gives up the answers that are under way.</summary>
    public void Drop()
    {
        lock (_lock)
        {
            while (_ahead.TryDequeue(out var fetch))
            {
                _ = DiscardAsync(fetch.Answer);
            }
        }

        static async Task DiscardAsync(Task<ResponseFrame> answer)
        {
            await ((Task)answer).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            (answer.IsCompletedSuccessfully ? await answer.ConfigureAwait(false) : null)?.Dispose();
        }
    }

    /// <returns>The offsets that the answer's whole batches had.</returns>
    private static (long Start, long End) TrimBelow(long offset, FetchResponse.PartitionData data)
    {
        var (start, end, records) = (long.MaxValue, -1L, data.Records.Bytes);
        for (var rest = MirrorBatches.Storable(records); RecordBatchHeader.TryRead(rest, out var batch);)
        {
            (start, end) = (Math.Min(start, batch.BaseOffset), batch.NextOffset);
            rest = rest.Slice(batch.TotalSizeInBytes);
            data.Records = end <= offset ? new(records.Slice(rest.Start)) : data.Records;
        }

        return (start, end);
    }

    private (Task<ResponseFrame>? Answer, bool FillsGap) Take(long offset)
    {
        lock (_lock)
        {
            if (_ahead.TryPeek(out var next) && next.Offset - offset <= _offsetsPerAnswer / GapDivisor)
            {
                return next.Offset <= offset ? (_ahead.Dequeue().Answer, false) : (null, true);
            }

            Drop();
            return default;
        }
    }

    private void Guess(FetchRequest request, long end, long sourceEnd, int bytesMax)
    {
        lock (_lock)
        {
            while (_ahead.Count < AheadCountMax)
            {
                var step = _offsetsPerAnswer - (_offsetsPerAnswer / OverlapDivisor);
                var next = _ahead.Count == 0 ? end : Math.Max(end, _guess + step);
                if (next >= sourceEnd)
                {
                    return;
                }

                _ahead.Enqueue((_guess = next, SendAsync(request, next, bytesMax)));
            }
        }
    }

    private Task<ResponseFrame> SendAsync(FetchRequest request, long offset, int bytesMax)
    {
        var partition = request.Topics[0].Partitions[0];
        (partition.FetchOffset, partition.PartitionMaxBytes, request.MaxBytes) = (offset, bytesMax, bytesMax);
        var answer = connection.SendAsync(request, version).AsTask();
        request.SessionId = 0;
        return answer;
    }
}
