using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Tests.Fakes;

/// <content>Share groups without state: each member has partition 0 of topic t, and each fetch acquires its first
/// record.</content>
internal sealed partial class FakeBroker
{
    private IResponse? AnswerShares(IRequest request) => request switch
    {
        ShareGroupHeartbeatRequest heartbeat => ShareHeartbeat(_cluster.Group(heartbeat.GroupId)),
        ShareFetchRequest => ShareFetch(),
        ShareAcknowledgeRequest acknowledge => ShareAcknowledge(_cluster.Group(acknowledge.GroupId!)),
        _ => null,
    };

    private ShareGroupHeartbeatResponse ShareHeartbeat(FakeGroup group)
    {
        var answer = new ShareGroupHeartbeatResponse
        {
            ErrorCode = group.Fault(ApiKey.ShareGroupHeartbeat),
            MemberEpoch = 1,
            HeartbeatIntervalMs = 10,
            Assignment = new(),
        };
        var topic = answer.Assignment.TopicPartitions.Add();
        topic.TopicId = _cluster.Topic("t")!.Value.Id;
        topic.Partitions.Add(0);
        return answer;
    }

    private ShareFetchResponse ShareFetch()
    {
        var (id, partitions) = _cluster.Topic("t")!.Value;
        var answer = new ShareFetchResponse { AcquisitionLockTimeoutMs = 30_000 };
        var topic = answer.Responses.Add();
        topic.TopicId = id;
        var data = topic.Partitions.Add();
        data.ErrorCode = partitions[0].FetchError;
        data.Records = new RecordsField(partitions[0].Read(0, 1));
        data.AcquiredRecords.Add().DeliveryCount = 1;
        return answer;
    }

    private ShareAcknowledgeResponse ShareAcknowledge(FakeGroup group)
    {
        var answer = new ShareAcknowledgeResponse();
        var topic = answer.Responses.Add();
        topic.TopicId = _cluster.Topic("t")!.Value.Id;
        topic.Partitions.Add().ErrorCode = group.Fault(ApiKey.ShareAcknowledge);
        return answer;
    }
}
