using FastLog.Broker.Tests.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Tests.Changes;

public sealed class AuthorTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    private const sbyte Topic = 2;
    private const sbyte Broker = 4;

    private TestClient Admin => guarded.Admin;

    [Fact]
    public void The_life_of_a_topic_is_recorded_and_what_changes_nothing_is_not()
    {
        using var root = guarded.ConnectAs("root");
        using var stranger = guarded.ConnectAs("stranger");
        var dryRun = ConfigRequests.Changing(Topic, "life", ("retention.ms", "1"));
        dryRun.ValidateOnly = true;
        var more = new CreatePartitionsRequest { Topics = { new() { Name = "life", Count = 3, Assignments = null } } };

        root.CreateTopic("life", 1, ("retention.ms", "500000"));
        root.Send(dryRun, 1);
        stranger.Configure(Topic, "life", ("retention.ms", "2"));
        root.Configure(Topic, "life", ("retention.ms", "500000"));
        root.Configure(Topic, "life", ("retention.ms", "900000"));
        root.Send(new AlterConfigsRequest { Resources = { new() { ResourceType = Topic, ResourceName = "life" } } }, 2);
        root.Send(more, 3);
        root.Produce("life", TestBatch.Of("v"));
        stranger.DeleteRecordsBefore("life", 1);
        root.DeleteRecordsBefore("life", 1);
        root.DeleteRecordsBefore("life", 1);

        Assert.Equal(
            [
                "topic-created; 1 partition(s), 1 replica(s); retention.ms=500000",
                "config-changed; retention.ms=900000 (was 500000)",
                "config-changed; retention.ms deleted (was 900000)",
                "partitions-added; from 1 to 3 partitions",
                "records-deleted; partition 0: offsets 0 to 0",
            ],
            Admin.HistoryOf("life"));
        Assert.All(
            Admin.History(new() { Resource = "life" }),
            change => Assert.Equal((new Author("User:root", "127.0.0.1", "test"), 1L), (change.Author, change.Count)));
        Assert.Empty(Admin.History(new() { User = "stranger" }));
    }

    [Fact]
    public void A_consumer_without_members_is_recorded_when_it_begins_and_when_it_goes_back()
    {
        Admin.CreateTopic("read");
        using var consumer = guarded.ConnectAs("root");
        var refused = new OffsetCommitRequest { GroupId = "alone" };
        refused.Topics.Add(new() { Name = "read", Partitions = { new() { PartitionIndex = 9 } } });
        consumer.CommitAlone("another", "read", 1);
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, consumer.Send(refused, 9).Topics[0].Partitions[0].ErrorCode);
        consumer.CommitAlone("alone", "read", 5);
        consumer.CommitAlone("alone", "read", 6);
        consumer.CommitAlone("alone", "read", 7);
        Assert.Equal(["offsets-reset; partition 0: to 5"], Admin.HistoryOf("alone"));

        consumer.CommitAlone("alone", "read", 2);
        Assert.Equal(["offsets-reset; partition 0: from 7 to 2; partition 0: to 5"], Admin.HistoryOf("alone"));

        Admin.CommitAlone("alone", "read", 3);
        Admin.CommitAlone("alone", "read", 9);
        var deletion = new OffsetDeleteRequest { GroupId = "alone" };
        deletion.Topics.Add(new() { Name = "read", Partitions = { new() } });
        Admin.Send(deletion, 0);
        Admin.Send(new DeleteGroupsRequest { GroupsNames = { "alone", "never" } }, 2);

        Assert.Equal(
            [
                "offsets-reset; partition 0: from 3 to 9; partition 0: from 2 to 3",
                "offsets-deleted; partition 0",
                "group-deleted",
            ],
            Admin.HistoryOf("alone").Skip(1));
        Assert.Equal(5, Admin.HistoryOf("read").Count);
        Assert.Empty(Admin.HistoryOf("never"));
    }

    [Fact]
    public void A_reset_is_recorded_although_it_names_a_member()
    {
        Admin.CreateTopic("named");
        using var tool = guarded.ConnectAs("root");

        tool.CommitAlone("left", "named", 5, member: "gone");

        Assert.Equal(["offsets-reset; partition 0: to 5"], Admin.HistoryOf("left"));
    }

    [Fact]
    public void Users_quotas_and_configs_are_recorded_without_secrets()
    {
        var user = new AlterUserScramCredentialsRequest.ScramCredentialUpsertion { Name = "eve", Mechanism = 1 };
        (user.Iterations, user.Salt, user.SaltedPassword) = (4096, "salt"u8.ToArray(), new byte[32]);
        var quota = new AlterClientQuotasRequest();
        quota.Entries.Add(new()
        {
            Entity = { new() { EntityType = "user", EntityName = "eve" } },
            Ops = { new() { Key = "producer_byte_rate", Value = 1000 } },
        });

        Admin.Send(new AlterUserScramCredentialsRequest { Upsertions = { user } }, 0);
        Admin.Send(quota, 1);
        foreach (var secret in new[] { "first", "second" })
        {
            Admin.Configure(Broker, "1", ("my.plugin.passphrase", secret));
        }

        Assert.Equal(
            ["user-changed; SCRAM-SHA-256 password set", "quota-changed; producer_byte_rate=1000"],
            Admin.HistoryOf("eve"));
        Assert.Equal(["config-changed; my.plugin.passphrase=[hidden]"], Admin.HistoryOf("1"));
    }

    [Fact]
    public void A_user_sees_the_history_of_what_the_user_may_describe()
    {
        Admin.CreateTopic("ours", 1, ("retention.ms", "123456"));
        Admin.CreateTopic("theirs");
        Admin.CommitAlone("team", "ours", 1);
        Admin.CommitAlone("team", "theirs", 1);
        guarded.Allow(Reading(AclResourceType.Topic, "ours"), Reading(AclResourceType.Group, "team"));
        using var member = guarded.ConnectAs("member");

        Assert.Equal(
            [("ours", "", 1), ("team", "ours", 1)],
            member.History(new()).Select(change => (change.Resource, change.Topic, change.Details.Count)));
        Assert.Empty(member.History(new() { Text = "123456" }));
        Assert.Contains("acl-created; allow User:member to read from *", Admin.HistoryOf("ours"));

        static AclBinding Reading(AclResourceType type, string name) =>
            new(type, name, AclPatternType.Literal, "User:member", "*", AclOperation.Read, AclPermissionType.Allow);
    }

    [Fact]
    public void A_restore_and_a_purge_are_recorded_and_a_new_name_must_keep_the_rules()
    {
        var (first, second) = (Admin.CreateTopic("undo"), Admin.CreateTopic("erase"));
        Admin.DeleteTopic("undo");
        Admin.DeleteTopic("erase");

        Admin.Configure(Broker, "", ("topic.rules.name.pattern", "[a-z]+"));
        var refused = Admin.Send(new AlterDeletedTopicRequest { TopicId = first, NewName = "undo2" }, 0);
        Admin.Send(new AlterDeletedTopicRequest { TopicId = first, NewName = "undone" }, 0);
        Admin.Send(new AlterDeletedTopicRequest { TopicId = second, Purges = true }, 0);

        Assert.Equal(ErrorCode.PolicyViolation, refused.ErrorCode);
        Assert.Equal(["topic-created", "topic-deleted", "topic-restored"], KindsOf("undo"));
        Assert.Equal(["topic-restored"], KindsOf("undone"));
        Assert.Equal(["topic-created", "topic-deleted", "topic-purged"], KindsOf("erase"));

        IEnumerable<string> KindsOf(string name) => Admin.History(new() { Resource = name }).Select(one => one.Kind);
    }

    [Fact]
    public void Clients_cannot_report_changes()
    {
        using var root = guarded.ConnectAs("root");

        root.SendOnly(root.Frame(new ReportChangesRequest(), 0));

        Assert.True(root.IsClosedByBroker());
    }
}
