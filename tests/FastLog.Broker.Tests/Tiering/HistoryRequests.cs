using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Tiering;

/// <summary>Requests about the topic "t", whose answers may have to wait for the store.</summary>
internal static class HistoryRequests
{
    public const int WaitMs = 20_000;

    /// <summary>The first answer that has records or an error.</summary>
    public static FetchResponse.PartitionData FetchHistory(
        this TestClient client, long offset, int bytesMax = 1 << 20, bool isCommitted = false, int partition = 0)
    {
        var request = RecordRequests.Fetch(WaitMs).From("t", offset, partition, bytesMax);
        request.IsolationLevel = (sbyte)(isCommitted ? 1 : 0);
        return client.Send(request, 12).Only();
    }

    /// <summary>The values from an offset to the high watermark.</summary>
    public static List<string> Consume(this TestClient client, long offset = 0, int bytesMax = 1 << 20)
    {
        List<string> values = [];
        for (var end = long.MaxValue; offset < end;)
        {
            var answer = client.FetchHistory(offset, bytesMax);
            Assert.Equal(ErrorCode.None, answer.ErrorCode);
            var records = FetchedRecord.AllOf(answer.Records).FindAll(record => record.Offset >= offset);
            values.AddRange(records.Select(record => record.Value!));
            (offset, end) = (records[^1].Offset + 1, answer.HighWatermark);
        }

        return values;
    }

    public static ListOffsetsRequest Search(long timestampMs, int partitionsCount = 1, int timeoutMs = WaitMs)
    {
        var request = new ListOffsetsRequest { ReplicaId = -1, TimeoutMs = timeoutMs };
        var topic = request.Topics.Add();
        topic.Name = "t";
        for (var index = 0; index < partitionsCount; index++)
        {
            var asked = topic.Partitions.Add();
            (asked.PartitionIndex, asked.Timestamp) = (index, timestampMs);
        }

        return request;
    }

    /// <summary>The offset and its leader epoch, for a time or one of the special numbers.</summary>
    public static (long Offset, int Epoch) Find(this TestClient client, long timestampMs)
    {
        var answer = client.Send(Search(timestampMs), 11).Topics[0].Partitions[0];
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        return (answer.Offset, answer.LeaderEpoch);
    }

    public static (int Epoch, long EndOffset) EndOfEpoch(this TestClient client, int epoch)
    {
        var request = new OffsetForLeaderEpochRequest { ReplicaId = -1 };
        request.Topics.Add(new() { Topic = "t", Partitions = { new() { LeaderEpoch = epoch } } });
        var answer = client.Send(request, 4).Topics[0].Partitions[0];
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        return (answer.LeaderEpoch, answer.EndOffset);
    }

    /// <summary>Deletes records, and returns when all replicas have.</summary>
    public static void DeleteBefore(this TestClient client, long offset)
    {
        var request = new DeleteRecordsRequest { TimeoutMs = WaitMs };
        request.Topics.Add(new() { Name = "t", Partitions = { new() { Offset = offset } } });
        var answer = client.Send(request, 2).Topics[0].Partitions[0];
        Assert.Equal((ErrorCode.None, offset), (answer.ErrorCode, answer.LowWatermark));
    }
}
