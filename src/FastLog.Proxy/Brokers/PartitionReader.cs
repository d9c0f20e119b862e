using FastLog.Broker.Authorization;
using FastLog.Broker.Proxying;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Proxy.Brokers;

/// <summary>Asks the leader of one partition for committed records or offsets, until one answers.</summary>
internal sealed class PartitionReader(ProxyAccess broker, BrokerCalls calls, TimeProvider time)
{
    public const long Earliest = -2;
    public const long Latest = -1;

    private const sbyte ReadCommitted = 1;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMilliseconds(500);

    /// <summary>Fetches once. Without records it returns after a part of the wait.</summary>
    /// <exception cref="ProxyException">The leader refuses, or none has answered.</exception>
    public async Task FetchAsync(
        Place place, long offset, int bytesMax, TimeSpan wait, Action<FetchResponse.PartitionData> read)
    {
        // When many callers wait for records, the later ones pause here, so that connections are left for reading.
        wait = TimeSpan.FromTicks(Math.Clamp(wait.Ticks, 0, WaitMax.Ticks));
        var waitsThere = calls.HasSpare(LeaderOf(place));
        var wanted = new FetchRequest.FetchPartition
        {
            Partition = place.Partition,
            FetchOffset = offset,
            PartitionMaxBytes = bytesMax,
        };
        var request = new FetchRequest
        {
            MaxWaitMs = waitsThere ? (int)wait.TotalMilliseconds : 0,
            MinBytes = 1,
            MaxBytes = bytesMax,
            IsolationLevel = ReadCommitted,
            Topics = { new() { Topic = place.Topic, Partitions = { wanted } } },
        };
        var isEmpty = true;
        await AskAsync(place, request, (FetchResponse response) =>
        {
            // A fetch over its quota gets no partitions, and the next attempt waits for that.
            if (response.Responses is not [{ Partitions: [var data] }])
            {
                return response.ErrorCode == ErrorCode.None ? ErrorCode.ThrottlingQuotaExceeded : response.ErrorCode;
            }

            if (data.ErrorCode == ErrorCode.None)
            {
                isEmpty = data.Records.SizeInBytes == 0;
                read(data);
            }

            return data.ErrorCode;
        });
        await Task.Delay(isEmpty && !waitsThere ? wait : TimeSpan.Zero, time);
    }

    /// <summary>The offset of the first record, or the one up to which a reader can get now.</summary>
    /// <exception cref="ProxyException">The leader refuses, or none has answered.</exception>
    public async Task<long> FindOffsetAsync(Place place, long earliestOrLatest)
    {
        var wanted = new ListOffsetsRequest.ListOffsetsPartition
        {
            PartitionIndex = place.Partition,
            Timestamp = earliestOrLatest,
        };
        var request = new ListOffsetsRequest
        {
            ReplicaId = -1,
            IsolationLevel = ReadCommitted,
            TimeoutMs = (int)BrokerCalls.Patience.TotalMilliseconds,
            Topics = { new() { Name = place.Topic, Partitions = { wanted } } },
        };
        var offset = -1L;
        await AskAsync(place, request, (ListOffsetsResponse response) =>
        {
            offset = response.Topics[0].Partitions[0].Offset;
            return response.Topics[0].Partitions[0].ErrorCode;
        });
        return offset;
    }

    private int LeaderOf(Place place) =>
        broker.Image.FindPartition(place.Topic, place.Partition)?.Leader ?? PartitionImage.NoLeader;

    private async Task AskAsync<TResponse>(Place place, IRequest<TResponse> request, Func<TResponse, ErrorCode> read)
        where TResponse : class, IResponse, new()
    {
        for (var began = time.GetTimestamp(); ; await Task.Delay(BrokerCalls.Backoff, time, place.Aborted))
        {
            var leader = LeaderOf(place);
            var answer = await calls.AskAsync(
                place.Who, leader, request, read, () => IsInTime() && LeaderOf(place) == leader);
            var error = answer.Error == ErrorCode.None ? answer.Result : answer.Error;
            if (error == ErrorCode.None)
            {
                return;
            }

            if (broker.Image.FindTopic(place.Topic) is null)
            {
                throw ProxyException.Of(ErrorCode.UnknownTopicOrPartition, "The topic was deleted.");
            }

            if (error == ErrorCode.OffsetOutOfRange || !error.IsRetriable() || !IsInTime())
            {
                throw ProxyException.Of(error, answer.Reason);
            }

            bool IsInTime() =>
                time.GetElapsedTime(began) < BrokerCalls.Patience && !place.Aborted.IsCancellationRequested;
        }
    }

    /// <summary>Who reads where, and what tells that this caller has left.</summary>
    public readonly record struct Place(Requester Who, string Topic, int Partition, CancellationToken Aborted);
}
