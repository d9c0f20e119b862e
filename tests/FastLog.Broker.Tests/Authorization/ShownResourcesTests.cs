using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Authorization;

/// <summary>What somebody sees who has some rights and not others.</summary>
public sealed class ShownResourcesTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    [Fact]
    public void Of_all_topics_only_those_are_listed_that_one_may_describe()
    {
        var (open, secret) = (NewTopic(out _), NewTopic(out _));
        using var user = ConnectWith(On(open, AclOperation.Read));

        var listed = user.Send(new MetadataRequest { Topics = null }, 12);

        Assert.Equal(open, Assert.Single(listed.Topics).Name);
        Assert.Equal(open, Assert.Single(user.Send(new DescribeTopicPartitionsRequest(), 0).Topics).Name);
        Assert.DoesNotContain(listed.Topics, topic => topic.Name == secret);
    }

    [Fact]
    public void A_page_of_topics_does_not_end_at_one_that_is_hidden()
    {
        var topics = Enumerable.Range(0, 3).Select(_ => NewTopic(out var _)).Order(StringComparer.Ordinal).ToList();
        using var user = ConnectWith(On(topics[0], AclOperation.Describe), On(topics[2], AclOperation.Describe));

        var page = user.Send(new DescribeTopicPartitionsRequest { ResponsePartitionLimit = 1 }, 0);

        Assert.Equal(topics[0], Assert.Single(page.Topics).Name);
        Assert.Equal(topics[2], page.NextCursor!.TopicName);
    }

    [Fact]
    public void The_id_of_a_topic_does_not_tell_its_name()
    {
        var name = NewTopic(out var id);
        using var user = ConnectWith();

        var request = new MetadataRequest { Topics = [] };
        var asked = request.Topics.Add();
        (asked.Name, asked.TopicId) = (null, id);
        var topic = Assert.Single(user.Send(request, 12).Topics);
        Assert.Equal(
            ((string?)null, id, ErrorCode.TopicAuthorizationFailed), (topic.Name, topic.TopicId, topic.ErrorCode));
        Assert.Empty(topic.Partitions);

        // The right to a name beside the id is no right to the topic.
        asked.Name = NewTopic(out _);
        using var other = ConnectWith(On(asked.Name, AclOperation.Describe));
        topic = Assert.Single(other.Send(request, 12).Topics);
        Assert.Equal(((string?)null, ErrorCode.TopicAuthorizationFailed), (topic.Name, topic.ErrorCode));

        var deletion = new DeleteTopicsRequest();
        deletion.Topics.Add().TopicId = id;
        var deleted = Assert.Single(user.Send(deletion, 6).Responses);
        Assert.Equal(((string?)null, ErrorCode.TopicAuthorizationFailed), (deleted.Name, deleted.ErrorCode));

        var fetched = user.Send(RecordRequests.Fetch().From(id, 0), 13).Only();
        Assert.Equal((ErrorCode.TopicAuthorizationFailed, -1L), (fetched.ErrorCode, fetched.HighWatermark));
        var unknown = user.Send(RecordRequests.Fetch().From(Guid.NewGuid(), 0), 13).Only();
        Assert.Equal(ErrorCode.UnknownTopicId, unknown.ErrorCode);
        Assert.NotNull(guarded.Broker.Server.Image.FindTopic(name));
    }

    [Fact]
    public void The_id_of_a_topic_gives_no_right_to_its_records_and_offsets()
    {
        var name = NewTopic(out var id);
        using var user = ConnectWith(
            On(name, AclOperation.Describe), On(name, AclOperation.Read) with { ResourceType = AclResourceType.Group });
        var produce = RecordRequests.Produce("", -1, (0, TestBatch.Of("v")));
        var commit = Groups.OffsetRequests.Commit(name, "", (0, 1));
        Groups.OffsetRequests.Prepare(guarded.Admin);

        (Guid, ErrorCode)[] cases =
            [(id, ErrorCode.TopicAuthorizationFailed), (Guid.NewGuid(), ErrorCode.UnknownTopicId)];
        foreach (var (asked, expected) in cases)
        {
            produce.TopicData[0].TopicId = commit.Topics[0].TopicId = asked;
            var produced = Assert.Single(user.Send(produce, 13).Responses);
            var committed = Assert.Single(user.Send(commit, 10).Topics);
            Assert.Equal((asked, expected), (produced.TopicId, produced.PartitionResponses[0].ErrorCode));
            Assert.Equal((asked, expected), (committed.TopicId, committed.Partitions[0].ErrorCode));
        }

        NewTopic(out var hidden);
        var fetch = new OffsetFetchRequest
        {
            Groups = { new() { GroupId = name, Topics = [new() { TopicId = hidden, PartitionIndexes = { 0 } }] } },
        };
        var fetched = Assert.Single(user.Send(fetch, 10).Groups[0].Topics);
        Assert.Equal((hidden, ErrorCode.TopicAuthorizationFailed), (fetched.TopicId, fetched.Partitions[0].ErrorCode));
    }

    [Fact]
    public void What_one_may_do_is_told_when_asked_for()
    {
        var name = NewTopic(out _);
        using var user = ConnectWith(On(name, AclOperation.Read), On(name, AclOperation.AlterConfigs));
        var request = new MetadataRequest
        {
            Topics = [],
            IncludeTopicAuthorizedOperations = true,
            IncludeClusterAuthorizedOperations = true,
        };
        request.Topics.Add().Name = name;

        var response = user.Send(request, 10);

        // Read, Describe, DescribeConfigs, AlterConfigs.
        Assert.Equal(
            (1 << 3) | (1 << 8) | (1 << 10) | (1 << 11), Assert.Single(response.Topics).TopicAuthorizedOperations);
        Assert.Equal(0, response.ClusterAuthorizedOperations);
    }

    [Fact]
    public void A_topic_is_made_for_those_who_may_create_it()
    {
        var (mine, theirs) = ("mine-" + Guid.NewGuid(), "theirs-" + Guid.NewGuid());
        using var user = ConnectWith(
            On(mine, AclOperation.Create), On(mine, AclOperation.Describe), On(theirs, AclOperation.Describe));
        var request = new MetadataRequest { Topics = [] };
        request.Topics.Add().Name = mine;
        request.Topics.Add().Name = theirs;

        var topics = user.Send(request, 9).Topics.ToDictionary(topic => topic.Name!, topic => topic.ErrorCode);

        Assert.Equal(ErrorCode.None, topics[mine]);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, topics[theirs]);
        Assert.Null(guarded.Broker.Server.Image.FindTopic(theirs));
    }

    [Fact]
    public void Of_several_topics_those_are_written_to_that_one_may_write_to()
    {
        var (open, secret) = (NewTopic(out _), NewTopic(out _));
        using var user = ConnectWith(On(open, AclOperation.Write));
        var request = RecordRequests.Produce(open, -1, (0, TestBatch.Of("v")));
        request.TopicData.Add(RecordRequests.Produce(secret, -1, (0, TestBatch.Of("v"))).TopicData[0]);

        var answers = user.Send(request, 9).Responses.ToDictionary(
            topic => topic.Name, topic => topic.PartitionResponses[0].ErrorCode);

        Assert.Equal((ErrorCode.None, ErrorCode.TopicAuthorizationFailed), (answers[open], answers[secret]));
        Assert.Equal((1L, 0L), (guarded.Admin.EndOffset(open), guarded.Admin.EndOffset(secret)));
    }

    [Fact]
    public void Records_outside_a_transaction_need_no_right_to_the_transactional_id_beside_them()
    {
        var name = NewTopic(out _);
        using var user = ConnectWith(On(name, AclOperation.Write));
        var request = RecordRequests.Produce(name, -1, (0, TestBatch.Of("v")));
        request.TransactionalId = "";

        Assert.Equal(ErrorCode.None, user.Send(request, 9).Responses[0].PartitionResponses[0].ErrorCode);
    }

    [Fact]
    public void Of_several_offsets_those_are_committed_that_one_may_read_up_to()
    {
        var (open, secret) = (NewTopic(out _), NewTopic(out _));
        var group = "g-" + Guid.NewGuid();
        using var user = ConnectWith(
            On(open, AclOperation.Read), On(group, AclOperation.Read) with { ResourceType = AclResourceType.Group });
        user.Send(new FindCoordinatorRequest { Key = group }, 3);
        var commit = new OffsetCommitRequest { GroupId = group };
        foreach (var name in new[] { secret, open })
        {
            var topic = commit.Topics.Add();
            topic.Name = name;
            topic.Partitions.Add().CommittedOffset = 5;
        }

        Dictionary<string, ErrorCode> errors = [];
        Wait.Until(() =>
        {
            errors = user.Send(commit, 9).Topics.ToDictionary(
                topic => topic.Name, topic => topic.Partitions[0].ErrorCode);
            return errors[open] is not (ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress);
        });

        Assert.Equal((ErrorCode.None, ErrorCode.TopicAuthorizationFailed), (errors[open], errors[secret]));
        var fetch = new OffsetFetchRequest();
        var all = fetch.Groups.Add();
        (all.GroupId, all.Topics) = (group, null);
        Assert.Equal(open, Assert.Single(Assert.Single(guarded.Admin.Send(fetch, 9).Groups).Topics).Name);
    }

    [Fact]
    public void An_expression_matches_the_topics_that_one_may_describe()
    {
        var prefix = Guid.NewGuid().ToString("N");
        var open = guarded.Admin.CreateTopic(prefix + "-open");
        guarded.Admin.CreateTopic(prefix + "-secret");
        var group = "g-" + prefix;
        using var user = ConnectWith(
            On(prefix + "-open", AclOperation.Read),
            On(group, AclOperation.Read) with { ResourceType = AclResourceType.Group });
        user.Send(new FindCoordinatorRequest { Key = group }, 3);
        var join = new ConsumerGroupHeartbeatRequest
        {
            GroupId = group,
            MemberId = Guid.NewGuid().ToString(),
            SubscribedTopicRegex = prefix + ".*",
            RebalanceTimeoutMs = 60_000,
            TopicPartitions = [],
        };

        ConsumerGroupHeartbeatResponse joined = null!;
        Wait.Until(() =>
        {
            joined = user.Send(join, 1);
            return joined.ErrorCode is not (ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress);
        });

        Assert.Equal((ErrorCode.None, (string?)null), (joined.ErrorCode, joined.ErrorMessage));
        Assert.Equal(open, Assert.Single(joined.Assignment!.TopicPartitions).TopicId);
    }

    private static AclBinding On(string topic, AclOperation operation) => new(
        AclResourceType.Topic, topic, AclPatternType.Literal, "User:*", "*", operation, AclPermissionType.Allow);

    private TestClient ConnectWith(params AclBinding[] acls)
    {
        var user = "user-" + Guid.NewGuid();
        guarded.Allow([.. acls.Select(acl => acl with { Principal = "User:" + user })]);
        return guarded.ConnectAs(user);
    }

    private string NewTopic(out Guid id)
    {
        var name = "topic-" + Guid.NewGuid();
        id = guarded.Admin.CreateTopic(name);
        return name;
    }
}
