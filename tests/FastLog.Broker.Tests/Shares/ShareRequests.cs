using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Shares;

/// <summary>Requests about share groups, in short.</summary>
internal static class ShareRequests
{
    public const sbyte GroupResource = 32;

    public static ShareGroupHeartbeatRequest Heartbeat(string group, string member, int epoch, string topic) =>
        new() { GroupId = group, MemberId = member, MemberEpoch = epoch, SubscribedTopicNames = [topic] };

    public static DescribeShareGroupOffsetsRequest DescribeOffsets(string group, string? topic = null)
    {
        var request = new DescribeShareGroupOffsetsRequest { Groups = { new() { GroupId = group } } };
        request.Groups[0].Topics = topic is null ? null : [new() { TopicName = topic, Partitions = { 0 } }];
        return request;
    }

    public static AlterShareGroupOffsetsRequest AlterOffset(string group, string topic, long offset) => new()
    {
        GroupId = group,
        Topics = { new() { TopicName = topic, Partitions = { new() { StartOffset = offset } } } },
    };

    public static DeleteShareGroupOffsetsRequest DeleteOffsets(string group, string topic) =>
        new() { GroupId = group, Topics = { new() { TopicName = topic } } };

    public static int CoordinatorOf(this TestClient client, string group)
    {
        var id = -1;
        Wait.Until(() => (id = client.Send(new FindCoordinatorRequest { Key = group }, 3).NodeId) >= 0);
        return id;
    }

    /// <summary>Joins as member "m", and returns when that has so many partitions.</summary>
    public static void Join(this TestClient client, string group, string topic, int partitions = 1)
    {
        client.CoordinatorOf(group);
        Wait.Until(() => client.Send(Heartbeat(group, "m", 0, topic), 1).Assignment?.TopicPartitions is [var given]
            && given.Partitions.Count == partitions);
    }

    public static void Leave(this TestClient client, string group) =>
        Assert.Equal(ErrorCode.None, client.Send(Heartbeat(group, "m", -1, ""), 1).ErrorCode);

    public static ErrorCode DeleteGroup(this TestClient client, string group) =>
        client.Send(new DeleteGroupsRequest { GroupsNames = { group } }, 2).Results[0].ErrorCode;

    public static void ConfigureGroup(this TestClient client, string group, params (string, string?)[] values) =>
        Assert.Null(client.Configure(GroupResource, group, values).ErrorMessage);

    public static void SetShareVersion(this TestClient client, short level)
    {
        var request = new UpdateFeaturesRequest { TimeoutMs = 30_000 };
        request.FeatureUpdates.Add(
            new() { Feature = "share.version", MaxVersionLevel = level, UpgradeType = (sbyte)(level > 0 ? 1 : 2) });
        var response = client.Send(request, 2);
        Assert.True(response.ErrorCode == ErrorCode.None, $"{response.ErrorCode}: {response.ErrorMessage}");
    }

    /// <summary>The start offset and the lag of each partition that a group has state for, as in "3+2 0+5".</summary>
    public static string Progress(this TestClient client, string group) => string.Join(
        ' ',
        client.Send(DescribeOffsets(group), 1).Groups[0].Topics
            .SelectMany(topic => topic.Partitions, (_, partition) => $"{partition.StartOffset}+{partition.Lag}"));
}
