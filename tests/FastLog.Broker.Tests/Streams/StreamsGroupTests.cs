using FastLog.Broker.Tests.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Shares;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using static FastLog.Broker.Tests.Streams.StreamsRequests;

namespace FastLog.Broker.Tests.Streams;

public sealed class StreamsGroupTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    private TestClient Admin => guarded.Admin;

    [Theory]
    [InlineData("classic,consumer,streams", false, "streams.version")]
    [InlineData("classic,consumer", true, "group.coordinator.rebalance.protocols")]
    public async Task The_feature_and_the_protocol_must_both_be_on(string protocols, bool isRaised, string named)
    {
        await using var broker = await TestBroker.StartAsync($"group.coordinator.rebalance.protocols={protocols}");
        using var client = broker.Connect();
        if (isRaised)
        {
            Raise(broker, client);
        }

        var refused = client.Send(Join("g", "m", "t"), 0);

        Assert.Equal(ErrorCode.UnsupportedVersion, refused.ErrorCode);
        Assert.Contains(named, refused.ErrorMessage, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.UnsupportedVersion, Describe(client, "g").ErrorCode);
    }

    [Fact]
    public void A_group_gets_its_topics_and_tasks_and_is_listed_described_and_deleted()
    {
        Prepare("app");
        Admin.ConfigureGroup("app", ("streams.heartbeat.interval.ms", "6000"));
        Assert.Equal(6_000, Beat(Admin, Join("app", "m", "app-in")).HeartbeatIntervalMs);
        Assert.Equal(["app"], List("not_ready").Intersect(["app"]));
        Admin.CreateTopic("app-in", 3);

        Wait.Until(() => Beat(Admin, Join("app", "m", "app-in")).ActiveTasks is [{ Partitions.Count: 3 }]);

        Assert.Equal(("compact", 1), Admin.Value(2, "app-changelog", "cleanup.policy"));
        Assert.Equal(["app"], List("Stable").Intersect(["app"]));
        var described = Describe(Admin, "app");
        Assert.Equal(3, described.Topology!.Subtopologies![0].StateChangelogTopics[0].Partitions);
        Assert.Equal([0, 1, 2], Assert.Single(described.Members).Assignment.ActiveTasks[0].Partitions);
        Assert.Equal(ErrorCode.NonEmptyGroup, Admin.DeleteGroup("app"));
        Beat(Admin, new() { GroupId = "app", MemberId = "m", MemberEpoch = -1 });
        Assert.Equal(ErrorCode.None, Admin.DeleteGroup("app"));
        Assert.Equal(ErrorCode.GroupIdNotFound, Describe(Admin, "app").ErrorCode);
    }

    [Fact]
    public void A_member_of_version_1_may_report_the_offsets_of_its_tasks()
    {
        Prepare("new");
        var join = Join("new", "m", "new-in");
        (join.TaskOffsets, join.TaskEndOffsets) = ([new() { SubtopologyId = "0", Offset = 5 }], []);

        Wait.Until(() => Admin.Send(join, 1).ErrorCode == ErrorCode.None);

        var describe = new StreamsGroupDescribeRequest { GroupIds = { "new" }, IncludeTopologyDescription = true };
        var described = Admin.Send(describe, 1).Groups[0];
        Assert.Equal(("sticky", 1), (described.AssignorName, described.TopologyDescriptionStatus));
    }

    [Fact]
    public void Internal_topics_are_created_with_the_rights_of_the_member()
    {
        Prepare("own");
        Admin.CreateTopic("own-in");
        Set(AclResourceType.Group, "own", AclOperation.Read);
        Set(AclResourceType.Topic, "own-in", AclOperation.Read);
        using var client = guarded.ConnectAs("app");
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, client.Send(Join("own", "m", "own-in"), 0).ErrorCode);

        Set(AclResourceType.Topic, "own-changelog", AclOperation.Describe);
        Assert.Equal(
            "Internal topics are missing: own-changelog; Unauthorized to CREATE on topics own-changelog.",
            Assert.Single(Beat(client, Join("own", "m", "own-in")).Status!).StatusDetail);
        Assert.Null(guarded.Broker.Server.Image.FindTopic("own-changelog"));

        Set(AclResourceType.Topic, "own-changelog", AclOperation.Create);
        Wait.Until(() => Beat(client, Join("own", "m", "own-in")).ActiveTasks is { Count: 1 });

        Assert.Equal(ErrorCode.None, Describe(client, "own").ErrorCode);
        Set(AclResourceType.Topic, "own-in", AclOperation.All, AclPermissionType.Deny);
        var hidden = Describe(client, "own");
        Assert.Equal((ErrorCode.TopicAuthorizationFailed, null), (hidden.ErrorCode, hidden.Topology));
    }

    [Fact]
    public void A_member_hears_why_a_topic_cannot_be_created()
    {
        Prepare("wide");
        Admin.CreateTopic("wide-in");
        var join = Join("wide", "m", "wide-in");
        join.Topology!.Subtopologies[0].StateChangelogTopics[0].ReplicationFactor = 3;

        var detail = Assert.Single(Beat(Admin, join).Status!).StatusDetail;

        Assert.Contains("Creation failed: wide-changelog (", detail, StringComparison.Ordinal);
        Assert.Contains("replica", detail, StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("__consumer_offsets")]
    [InlineData("no spaces")]
    public void A_topology_cannot_name_any_topic(string topic) =>
        Assert.Equal(ErrorCode.StreamsInvalidTopology, Admin.Send(Join("bad", "m", topic), 0).ErrorCode);

    private static void Raise(TestBroker broker, TestClient client)
    {
        var request = new UpdateFeaturesRequest();
        request.FeatureUpdates.Add(new() { Feature = FeatureLevels.StreamsVersion, MaxVersionLevel = 1 });
        Assert.Equal(ErrorCode.None, client.Send(request, 2).ErrorCode);
        Wait.Until(() => broker.Server.Image.Features.ContainsKey(FeatureLevels.StreamsVersion));
    }

    private static StreamsGroupHeartbeatResponse Beat(TestClient client, StreamsGroupHeartbeatRequest request)
    {
        var response = client.Send(request, 0);
        Assert.Equal(ErrorCode.None, response.ErrorCode);
        return response;
    }

    private static StreamsGroupDescribeResponse.DescribedGroup Describe(TestClient client, string group) =>
        client.Send(new StreamsGroupDescribeRequest { GroupIds = { group } }, 0).Groups[0];

    private void Prepare(string group)
    {
        Raise(guarded.Broker, Admin);
        Admin.ConfigureGroup(group, ("streams.initial.rebalance.delay.ms", "0"));
        Admin.CoordinatorOf(group);
        Wait.Until(() => Describe(Admin, group).ErrorCode == ErrorCode.GroupIdNotFound);
    }

    private IEnumerable<string> List(string state) => Admin
        .Send(new ListGroupsRequest { StatesFilter = { state }, TypesFilter = { "Streams" } }, 5).Groups
        .Select(group => group.GroupId);

    private void Set(
        AclResourceType type, string name, AclOperation operation, AclPermissionType how = AclPermissionType.Allow) =>
        guarded.Allow(new AclBinding(type, name, AclPatternType.Literal, "User:app", "*", operation, how));
}
