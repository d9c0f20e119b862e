using FastLog.Broker.Tests.Shares;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>The <see cref="ApiSamples"/> of share groups.</summary>
internal static class ShareSamples
{
    public const string Key = "g:AQIDBAUGBwgJCgsMDQ4PEA:0";

    public static IRequest? For(ApiKey api, string group, string topic) => api switch
    {
        ApiKey.ShareGroupHeartbeat => ShareRequests.Heartbeat(group, "m", 5, topic),
        ApiKey.ShareGroupDescribe => new ShareGroupDescribeRequest { GroupIds = { group } },
        ApiKey.ShareFetch => new ShareFetchRequest { GroupId = group, MemberId = "m" },
        ApiKey.ShareAcknowledge =>
            new ShareAcknowledgeRequest { GroupId = group, MemberId = "m", ShareSessionEpoch = 1 },
        ApiKey.DescribeShareGroupOffsets => ShareRequests.DescribeOffsets(group, topic),
        ApiKey.AlterShareGroupOffsets => ShareRequests.AlterOffset(group, topic, 0),
        ApiKey.DeleteShareGroupOffsets => ShareRequests.DeleteOffsets(group, topic),
        ApiKey.InitializeShareGroupState =>
            new InitializeShareGroupStateRequest { Topics = { new() { Partitions = { new() } } } },
        ApiKey.ReadShareGroupState =>
            new ReadShareGroupStateRequest { Topics = { new() { Partitions = { new() } } } },
        ApiKey.WriteShareGroupState =>
            new WriteShareGroupStateRequest { Topics = { new() { Partitions = { new() } } } },
        ApiKey.DeleteShareGroupState =>
            new DeleteShareGroupStateRequest { Topics = { new() { Partitions = { new() } } } },
        ApiKey.ReadShareGroupStateSummary =>
            new ReadShareGroupStateSummaryRequest { Topics = { new() { Partitions = { new() } } } },
        _ => null,
    };
}
