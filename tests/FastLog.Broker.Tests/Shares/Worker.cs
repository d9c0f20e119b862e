using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Shares;

/// <summary>A share session on one partition, over a connection of its own.</summary>
internal sealed class Worker(TestClient client, string group, Guid topicId, int partition = 0) : IDisposable
{
    public const sbyte Accept = 1;
    public const sbyte Release = 2;
    public const sbyte Reject = 3;
    public const sbyte Renew = 4;

    private readonly string _memberId = Guid.NewGuid().ToString();

    public TestClient Client => client;

    public int Epoch { get; set; }

    /// <summary>The values in an answer with their delivery counts, as in "a1 b2". All must be acquired.</summary>
    public static string Show(ShareFetchResponse response) => string.Join(
        ' ',
        from data in response.Responses.SelectMany(topic => topic.Partitions)
        from record in FetchedRecord.AllOf(data.Records)
        let range = data.AcquiredRecords.Single(r => r.FirstOffset <= record.Offset && record.Offset <= r.LastOffset)
        select record.Value + range.DeliveryCount);

    public ShareFetchRequest FetchRequest(int count = 100, int waitMs = 0) => new()
    {
        GroupId = group,
        MemberId = _memberId,
        ShareSessionEpoch = Epoch++,
        MaxRecords = count,
        MaxWaitMs = waitMs,
        ShareAcquireMode = 1,
        Topics = { new() { TopicId = topicId, Partitions = { new() { PartitionIndex = partition } } } },
    };

    public ShareAcknowledgeRequest AcknowledgeRequest(long first, params sbyte[] types)
    {
        var request = new ShareAcknowledgeRequest { GroupId = group, MemberId = _memberId };
        (request.ShareSessionEpoch, request.IsRenewAck) = (Epoch++, types.Contains(Renew));
        request.Topics.Add(new() { TopicId = topicId, Partitions = { new() { PartitionIndex = partition } } });
        var batch = request.Topics[0].Partitions[0].AcknowledgementBatches.Add();
        (batch.FirstOffset, batch.LastOffset) = (first, first + types.Length - 1);
        batch.AcknowledgeTypes.AddRange(types.AsSpan());
        return request;
    }

    /// <summary>One fetch that does not wait.</summary>
    public ShareFetchResponse Poll() => client.Send(FetchRequest(), 2);

    /// <summary>Sends a fetch that waits longer than any test.</summary>
    public void BeginFetch(int count = 100) => client.SendOnly(client.Frame(FetchRequest(count, int.MaxValue), 2));

    public string EndFetch() => Show(client.Receive<ShareFetchResponse>(ApiKey.ShareFetch, 2));

    public string Fetch(int count = 100)
    {
        BeginFetch(count);
        return EndFetch();
    }

    public ErrorCode TrySay(long first, params sbyte[] types)
    {
        var response = client.Send(AcknowledgeRequest(first, types), 2);
        return response.Responses is [var topic] ? topic.Partitions[0].ErrorCode : response.ErrorCode;
    }

    public void Say(long first, params sbyte[] types) => Assert.Equal(ErrorCode.None, TrySay(first, types));

    public void Dispose() => client.Dispose();
}
