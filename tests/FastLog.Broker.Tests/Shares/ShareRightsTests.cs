using FastLog.Broker.Tests.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

public sealed class ShareRightsTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    private const ErrorCode Refused = ErrorCode.TopicAuthorizationFailed;

    [Fact]
    public void The_right_to_a_group_is_none_to_its_topics()
    {
        var topicId = guarded.Admin.CreateTopic("jobs");
        guarded.Admin.Produce("jobs", TestBatch.Of("a", "b"));
        guarded.Admin.ConfigureGroup("g", ("share.auto.offset.reset", "earliest"));
        guarded.Admin.Join("g", "jobs");
        Set(AclResourceType.Group, "g", AclOperation.All);
        Set(AclResourceType.Topic, "jobs", AclOperation.Read);
        using var client = guarded.ConnectAs("worker");
        var worker = new Worker(client, "g", topicId);
        Assert.Equal("a1", worker.Fetch(1));

        Set(AclResourceType.Topic, "jobs", AclOperation.All, AclPermissionType.Deny);
        var incremental = worker.FetchRequest();
        incremental.Topics.Clear();
        var fetched = client.Send(incremental, 2);
        Assert.Equal((Refused, ""), (fetched.Responses[0].Partitions[0].ErrorCode, Show(fetched)));
        Assert.Equal(Refused, worker.TrySay(0, Accept));
        Assert.Equal(Refused, client.Send(new ShareGroupDescribeRequest { GroupIds = { "g" } }, 1).Groups[0].ErrorCode);
        Assert.Equal("", client.Progress("g"));
        client.Send(new ShareGroupHeartbeatRequest { GroupId = "g", MemberId = "m", MemberEpoch = -1 }, 1);
        Assert.Equal(Refused, client.Send(ShareRequests.DeleteOffsets("g", "jobs"), 0).Responses[0].ErrorCode);
        Assert.Equal("0+2", guarded.Admin.Progress("g"));
    }

    [Fact]
    public void Naming_a_dead_letter_topic_takes_the_right_to_write_to_it()
    {
        const string Key = GroupConfig.DeadLetterTopicKey;
        Set(AclResourceType.Group, "own", AclOperation.All);
        using var client = guarded.ConnectAs("worker");
        var all = new AlterConfigsRequest();
        all.Resources.Add(new() { ResourceType = ShareRequests.GroupResource, ResourceName = "own" });
        all.Resources[0].Configs.Add(new() { Name = Key, Value = "dead" });
        Assert.Equal(Refused, client.Send(all, 2).Responses[0].ErrorCode);
        Assert.Equal(Refused, client.Configure(ShareRequests.GroupResource, "own", (Key, "dead")).ErrorCode);
        Set(AclResourceType.Topic, "dead", AclOperation.Write);
        client.ConfigureGroup("own", (Key, "dead"));
    }

    private void Set(
        AclResourceType type, string name, AclOperation operation, AclPermissionType how = AclPermissionType.Allow) =>
        guarded.Allow(new AclBinding(type, name, AclPatternType.Literal, "User:worker", "*", operation, how));
}
