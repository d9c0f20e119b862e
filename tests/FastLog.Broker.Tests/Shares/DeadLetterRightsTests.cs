using FastLog.Broker.Tests.Authorization;
using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;
using static FastLog.Broker.Tests.Shares.Worker;

namespace FastLog.Broker.Tests.Shares;

/// <summary>The user shop may configure the groups here, and may write to their dead letter topics.</summary>
[Trait("Speed", "Slow")]
public sealed class DeadLetterRightsTests(GuardedBroker guarded) : IClassFixture<GuardedBroker>
{
    private const string OurKey = GroupConfig.DeadLetterTopicKey;

    private TestClient Admin => guarded.Admin;

    [Theory]
    [InlineData("ours", OurKey)]
    [InlineData("named", DeadLetterQueue.TopicKey)]
    [InlineData("copied", DeadLetterQueue.CopyKey)]
    public void Letters_wait_until_whoever_asked_for_them_may_read_their_topic(string name, string key)
    {
        var topicId = Prepare(name);
        Admin.ConfigureGroup(name, (DeadLetterQueue.TopicKey, $"dlq.{name}"), (DeadLetterQueue.CopyKey, "true"));
        using var shop = guarded.ConnectAs("shop");
        shop.ConfigureGroup(name, (key, key == DeadLetterQueue.CopyKey ? "true" : $"dlq.{name}"));

        RejectFirst(name, topicId);

        Wait.Until(() => guarded.Log.Lines.Any(
            line => line.Contains($"User:shop@127.0.0.1 has set {key}, and lacks Read on {name}.")));
        Assert.Equal(("0+1", 0), (Admin.Progress(name), LettersOf(name)));
        Allow(AclResourceType.Topic, name, AclOperation.Read);
        Wait.Until(() => Admin.Progress(name) == "1+0");
        Assert.Equal(1, LettersOf(name));
    }

    [Fact]
    public void Letters_wait_once_whoever_asked_for_them_may_no_longer_write_there()
    {
        var topicId = Prepare("revoked");
        Allow(AclResourceType.Topic, "revoked", AclOperation.Read);
        using var shop = guarded.ConnectAs("shop");
        shop.ConfigureGroup("revoked", (OurKey, "dlq.revoked"));
        guarded.Allow(new AclBinding(
            AclResourceType.Topic, "dlq.revoked", AclPatternType.Literal, "User:shop", "*", AclOperation.Write,
            AclPermissionType.Deny));

        RejectFirst("revoked", topicId);

        Wait.Until(() => guarded.Log.Lines.Any(line => line.Contains("and lacks Write on dlq.revoked.")));
        Assert.Equal(("0+1", 0), (Admin.Progress("revoked"), LettersOf("revoked")));
        Wait.Until(IsNamedByHealth);

        Admin.ConfigureGroup("revoked", (OurKey, "dlq.revoked"));
        Wait.Until(() => Admin.Progress("revoked") == "1+0" && !IsNamedByHealth());

        bool IsNamedByHealth() => guarded.Broker.Server.Node.FindConfigProblems()
            .Any(check => check.Reason.StartsWith("dead letters of group revoked wait", StringComparison.Ordinal));
    }

    [Fact]
    public void Letters_without_key_and_value_need_no_right()
    {
        var topicId = Prepare("bare");
        using var shop = guarded.ConnectAs("shop");
        shop.ConfigureGroup("bare", (DeadLetterQueue.TopicKey, "dlq.bare"));

        RejectFirst("bare", topicId);

        Wait.Until(() => Admin.Progress("bare") == "1+0");
        Assert.Equal(1, LettersOf("bare"));
    }

    [Fact]
    public void A_setting_without_an_author_works_and_only_an_administrator_can_make_one()
    {
        var topicId = Prepare("old");
        using var shop = guarded.ConnectAs("shop");
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, SetAs(shop, "old", ""));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, SetAs(shop, "old", "User:root@127.0.0.1"));
        Assert.Equal(ErrorCode.None, SetAs(Admin, "old", ""));

        RejectFirst("old", topicId);

        Wait.Until(() => Admin.Progress("old") == "1+0");
        Assert.Equal((1, null), (LettersOf("old"), AuthorOf("old")));
    }

    [Fact]
    public void Setting_the_same_value_again_changes_the_author_and_replacing_all_configs_does_not()
    {
        Prepare("again");
        using var shop = guarded.ConnectAs("shop");
        shop.ConfigureGroup("again", (OurKey, "dlq.again"));
        var all = new AlterConfigsRequest();
        all.Resources.Add(new() { ResourceType = ShareRequests.GroupResource, ResourceName = "again" });
        all.Resources[0].Configs.Add(new() { Name = OurKey, Value = "dlq.again" });
        Assert.Equal(ErrorCode.None, Admin.Send(all, 2).Responses[0].ErrorCode);
        Assert.Equal("User:shop@127.0.0.1", AuthorOf("again"));

        Admin.ConfigureGroup("again", (OurKey, "dlq.again"));
        Assert.Equal("User:ANONYMOUS@127.0.0.1", AuthorOf("again"));

        Admin.ConfigureGroup("again", (OurKey, null));
        Assert.Null(AuthorOf("again"));
    }

    private static ErrorCode SetAs(TestClient client, string group, string author)
    {
        var request = new IncrementalAlterConfigsRequest();
        request.Resources.Add(new() { ResourceType = ShareRequests.GroupResource, ResourceName = group });
        request.Resources[0].Configs.Add(new() { Name = OurKey, Value = $"dlq.{group}", SetBy = author });
        return client.Send(request, 1).Responses[0].ErrorCode;
    }

    // Read through a snapshot, as a node does that starts.
    private string? AuthorOf(string group)
    {
        var draft = new MetadataDraft(MetadataImage.Empty(""));
        draft.ApplySnapshot([.. ImageRecords.Of(guarded.Broker.Server.Node.Image).Select(one => one.Record)], 1, 0);
        return draft.ToDelta().After.ConfigAuthorOf(new(ConfigResourceType.Group, group), OurKey);
    }

    /// <summary>Makes a topic with one record, a group of the same name, and the topic dlq.NAME.</summary>
    private Guid Prepare(string name)
    {
        var topicId = Admin.CreateTopic(name);
        Admin.CreateTopic($"dlq.{name}", 1, (DeadLetterQueue.EnableKey, "true"));
        Admin.Produce(name, TestBatch.Of("secret"));
        Admin.ConfigureGroup(name, ("share.auto.offset.reset", "earliest"));
        Admin.Join(name, name);
        Allow(AclResourceType.Group, name, AclOperation.AlterConfigs);
        Allow(AclResourceType.Topic, $"dlq.{name}", AclOperation.All);
        return topicId;
    }

    private void RejectFirst(string name, Guid topicId)
    {
        using var client = guarded.Broker.Connect();
        var worker = new Worker(client, name, topicId);
        worker.Fetch(1);
        worker.Say(0, Reject);
    }

    private long LettersOf(string name) => guarded.Broker.Server.Node.LogDirectories
        .SelectMany(directory => directory.Logs).Single(log => log.Partition.Topic == $"dlq.{name}").LogEndOffset;

    private void Allow(AclResourceType type, string name, AclOperation operation) => guarded.Allow(
        new AclBinding(type, name, AclPatternType.Literal, "User:shop", "*", operation, AclPermissionType.Allow));
}
