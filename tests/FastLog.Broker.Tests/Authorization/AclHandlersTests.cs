using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>CreateAcls, DescribeAcls and DeleteAcls, and what comes of them.</summary>
public sealed class AclHandlersTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    private static readonly AclBinding Good = new(
        AclResourceType.Topic, "t", AclPatternType.Literal, "User:alice", "*", AclOperation.Read,
        AclPermissionType.Allow);

    public static TheoryData<string, AclBinding> BadOnes => new()
    {
        { "any resource", Good with { ResourceType = AclResourceType.Any } },
        { "unknown resource", Good with { ResourceType = (AclResourceType)99 } },
        { "matching pattern", Good with { PatternType = AclPatternType.Match } },
        { "any operation", Good with { Operation = AclOperation.Any } },
        { "unknown operation", Good with { Operation = (AclOperation)99 } },
        { "any permission", Good with { Permission = AclPermissionType.Any } },
        { "no name", Good with { ResourceName = "" } },
        { "another cluster", Good with { ResourceType = AclResourceType.Cluster, ResourceName = "mine" } },
        { "no type of principal", Good with { Principal = "alice" } },
    };

    [Fact]
    public void An_ACL_is_there_from_its_answer_on_and_gone_with_its_deletion()
    {
        var name = "t-" + Guid.NewGuid();
        guarded.Admin.CreateTopic(name);
        guarded.Admin.Produce(name, TestBatch.Of("v"));
        using var alice = guarded.ConnectAs("alice");
        var acl = Good with { ResourceName = name };
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, alice.FetchOne(name, 0).ErrorCode);

        guarded.Allow(acl, acl);

        Assert.Equal(ErrorCode.None, alice.FetchOne(name, 0).ErrorCode);
        var described = Assert.Single(Describe(name).Resources);
        Assert.Equal(
            (name, (sbyte)AclPatternType.Literal, "User:alice", "*", (sbyte)AclOperation.Read),
            (described.ResourceName, described.PatternType, Assert.Single(described.Acls).Principal,
                described.Acls[0].Host, described.Acls[0].Operation));

        var deletion = new DeleteAclsRequest();
        var filter = deletion.Filters.Add();
        (filter.ResourceTypeFilter, filter.ResourceNameFilter, filter.PatternTypeFilter) = (2, name, 2);
        (filter.PrincipalFilter, filter.HostFilter, filter.Operation, filter.PermissionType) = (null, null, 1, 1);
        var deleted = Assert.Single(guarded.Admin.Send(deletion, 3).FilterResults);

        Assert.Equal("User:alice", Assert.Single(deleted.MatchingAcls).Principal);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, alice.FetchOne(name, 0).ErrorCode);
        Assert.Empty(Describe(name).Resources);
    }

    [Fact]
    public void A_resting_partition_of_a_fetch_session_gives_no_records_to_somebody_without_the_right()
    {
        var name = "t-" + Guid.NewGuid();
        guarded.Admin.CreateTopic(name);
        using var alice = guarded.ConnectAs("alice");
        var opening = RecordRequests.Fetch().From(name, 0);
        opening.SessionEpoch = 0;
        var next = RecordRequests.Fetch(maxWaitMs: 300_000);
        (next.SessionId, next.SessionEpoch) = (guarded.Admin.Send(opening, 12).SessionId, 1);

        alice.SendOnly(alice.Frame(next, 12));
        guarded.Admin.Produce(name, TestBatch.Of("v"));

        var told = alice.Receive<FetchResponse>(ApiKey.Fetch, 12).Only();
        Assert.Equal((ErrorCode.TopicAuthorizationFailed, 0), (told.ErrorCode, told.Records.SizeInBytes));
    }

    [Theory]
    [MemberData(nameof(BadOnes))]
    public void What_can_be_no_ACL_is_refused_and_the_others_are_created(string why, AclBinding bad)
    {
        var request = new CreateAclsRequest();
        GuardedBroker.Describe(request.Creations.Add(), bad);
        GuardedBroker.Describe(request.Creations.Add(), Good);

        var results = guarded.Admin.Send(request, 3).Results;

        Assert.True(results[0].ErrorCode == ErrorCode.InvalidRequest, why);
        Assert.NotEmpty(results[0].ErrorMessage!);
        Assert.Equal((ErrorCode.None, (string?)null), (results[1].ErrorCode, results[1].ErrorMessage));
    }

    [Fact]
    public void A_filter_that_nobody_understands_deletes_nothing()
    {
        guarded.Allow(Good);
        var deletion = new DeleteAclsRequest();
        var filter = deletion.Filters.Add();
        (filter.ResourceTypeFilter, filter.ResourceNameFilter, filter.PatternTypeFilter) = (1, null, 1);
        (filter.PrincipalFilter, filter.HostFilter, filter.Operation, filter.PermissionType) = (null, null, 99, 1);

        var result = Assert.Single(guarded.Admin.Send(deletion, 3).FilterResults);

        Assert.Equal((ErrorCode.InvalidRequest, 0), (result.ErrorCode, result.MatchingAcls.Count));
        Assert.NotEmpty(Describe(Good.ResourceName).Resources);
    }

    [Fact]
    public async Task Without_an_authorizer_there_are_no_ACLs_to_speak_of()
    {
        await using var open = await TestBroker.StartAsync();
        using var client = open.Connect();
        var creation = new CreateAclsRequest();
        GuardedBroker.Describe(creation.Creations.Add(), Good);
        var deletion = new DeleteAclsRequest();
        deletion.Filters.Add();

        Assert.Equal(ErrorCode.SecurityDisabled, client.Send(new DescribeAclsRequest(), 3).ErrorCode);
        Assert.Equal(ErrorCode.SecurityDisabled, client.Send(creation, 3).Results[0].ErrorCode);
        Assert.Equal(ErrorCode.SecurityDisabled, client.Send(deletion, 3).FilterResults[0].ErrorCode);
    }

    [Fact]
    public async Task ACLs_survive_a_restart()
    {
        string[] properties =
        [
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
        ];
        await using var broker = await TestBroker.StartAsync(properties);
        var creation = new CreateAclsRequest();
        GuardedBroker.Describe(creation.Creations.Add(), Good);
        using (var client = broker.Connect())
        {
            client.Send(creation, 3);
        }

        await broker.RestartAsync(properties);

        using var again = broker.Connect();
        Assert.Equal("t", Assert.Single(again.Send(Asking("t"), 3).Resources).ResourceName);
    }

    private static DescribeAclsRequest Asking(string topic) => new()
    {
        ResourceTypeFilter = 2,
        ResourceNameFilter = topic,
        PatternTypeFilter = 2,
        PrincipalFilter = null,
        HostFilter = null,
        Operation = 1,
        PermissionType = 1,
    };

    private DescribeAclsResponse Describe(string topic) => guarded.Admin.Send(Asking(topic), 3);
}
