using System.Net.Http.Json;
using System.Text.Json.Nodes;
using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Mirrors;

[Trait("Speed", "Slow")]
public sealed class MirrorSyncTests : TwoSites
{
    private const string Authorizer = "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer";

    [Fact]
    public async Task A_source_with_the_versions_of_Kafka_2_1_is_followed_verified_and_promoted_by_reading_only()
    {
        Source.Relay.Versions = new Dictionary<ApiKey, short>
        {
            [ApiKey.ApiVersions] = 2,
            [ApiKey.Metadata] = 7,
            [ApiKey.Fetch] = 10,
            [ApiKey.ListOffsets] = 4,
            [ApiKey.OffsetForLeaderEpoch] = 2,
            [ApiKey.OffsetFetch] = 5,
            [ApiKey.FindCoordinator] = 2,
            [ApiKey.ListGroups] = 2,
            [ApiKey.DescribeGroups] = 2,
            [ApiKey.DescribeConfigs] = 2,
            [ApiKey.DescribeAcls] = 1,
        };
        await StartMirroringAsync(["log.retention.ms=999999999", "log.flush.interval.messages=1000"]);
        Assert.Equal("999999999", await Here.ConfigAsync("retention.ms"));
        Assert.Equal("1", await Here.ConfigAsync("flush.messages"));

        await Source.SetAsync("retention.ms", "888888888");
        await Wait.UntilAsync(async () => await Here.ConfigAsync("retention.ms") == "888888888");
        await Here.UntilComparedAsync();
        Assert.Empty(await Here.ProblemsAsync());
        await Source.WriteAsync(2, "new");
        await Source.Admin.CreatePartitionsAsync("t", 2);
        await Source.CommitAsync(2);
        var report = await PromoteAsync();

        Assert.Equal([new("new", 0, 2, 0), new("t", 0, 3, 0), new("t", 1, 0, 0)], report.Partitions);
        Assert.Empty(report.Warnings);
        Assert.Equal(2, await Here.CommittedAsync());
        await AssertEqualAsync(Here.LinkTo(Source), 5);
    }

    [Fact]
    public async Task Empty_groups_are_not_skipped_and_follow_a_reset()
    {
        await StartMirroringAsync();
        foreach (var offset in new[] { 3, 1 })
        {
            await Source.CommitAsync(offset);
            await Source.Admin.AlterShareGroupOffsetsAsync(
                "queue", new Dictionary<TopicAndPartition, long> { [Site.T0] = offset });
            await Here.UntilCommittedAsync(offset);
            await Wait.UntilAsync(async () => (await Here.Admin.ListShareGroupOffsetsAsync("queue")).Values
                .Any(start => start.StartOffset == offset));
        }
    }

    [Fact]
    public async Task Offsets_are_not_overwritten_after_a_switch_and_a_switched_topic_does_not_resume()
    {
        await StartMirroringAsync();
        await Source.WriteAsync(1, "other");
        await Source.CommitAsync(1);
        await Here.UntilCommittedAsync(1);
        await Here.UntilCopiedAsync(1, "other");
        await Here.FailOverAsync("t");

        await Source.CommitAsync(3);
        await Source.CommitAsync(1, "other");
        await Here.UntilCommittedAsync(1, "other");
        Assert.Equal(1, await Here.CommittedAsync());

        await Here.Admin.DeleteTopicAsync("t");
        await Source.WriteAsync(1, "later");
        await Here.UntilCopiedAsync(1, "later");
        await Here.UntilProblemAsync("topic t is not copied, because it was switched and then deleted here");
        Assert.Null(Here.Node.Server.Image.FindTopic("t"));
    }

    [Fact]
    public async Task A_missing_topic_is_not_taken_for_a_deletion_and_its_successor_changes_nothing_here()
    {
        await StartMirroringAsync();
        await Source.Admin.DeleteTopicAsync("t");
        await Source.WriteAsync(1, "other");
        await Here.UntilCopiedAsync(1, "other");
        Assert.NotNull((await new Verification(Here.LinkTo(Source)).RunAsync(["t"], Wait.Timeout()))[0].Failure);
        Assert.Null(Source.Node.Server.Image.FindTopic("t"));

        await Source.Admin.CreateTopicAsync(new("t", 2));
        await Source.SetAsync("retention.ms", "1");
        await Source.CommitAsync(0);
        await Source.SetAsync("retention.ms", "777777777", "other");
        await Source.CommitAsync(1, "other");
        await Here.UntilCommittedAsync(1, "other");
        await Wait.UntilAsync(async () => await Here.ConfigAsync("retention.ms", "other") == "777777777");

        Assert.Equal(("604800000", -1), (await Here.ConfigAsync("retention.ms"), await Here.CommittedAsync()));
        Assert.Single((await Here.Admin.DescribeTopicAsync("t")).Partitions);
    }

    [Fact]
    public async Task A_part_that_fails_stops_no_other_and_its_retries_do_not_get_stuck()
    {
        await StartAsync([Authorizer, "allow.everyone.if.no.acl.found=true"]);
        await Source.Admin.CreateAclsAsync([Acl("User:ANONYMOUS", AclOperation.Describe)]);
        var refusal = await Assert.ThrowsAsync<KafkaException>(() => Here.MirrorAsync(Source));
        Assert.Contains("does not let this user read t", refusal.Message);

        await Source.Admin.CreateAclsAsync([Acl("User:ANONYMOUS")]);
        await Source.CommitAsync(2);
        Assert.StartsWith(
            "configs will not be mirrored", Assert.Single((await Here.MirrorAsync(Source)).Warnings));
        await Here.UntilProblemAsync("configs: ");
        await Here.UntilProblemAsync("acls: ");
        await Here.UntilCommittedAsync(2);
        Assert.Equal("-1", await Here.ConfigAsync("retention.ms"));

        await Source.Admin.DeleteAclsAsync(new());
        await Wait.UntilAsync(async () => MirrorStatus.Of(await Here.DescribeAsync()).Problems is []);
        Assert.Equal("604800000", await Here.ConfigAsync("retention.ms"));
    }

    [Fact]
    public async Task Only_the_ACLs_that_the_mirror_made_are_deleted_and_administrators_stay_behind()
    {
        string[] secured = [Authorizer, "super.users=User:ANONYMOUS"];
        await StartMirroringAsync(secured, secured);
        AclBinding[] own = [Acl("User:both"), Acl("User:here")];
        var boss = Acl("User:boss", AclOperation.Alter) with
        {
            ResourceType = AclResourceType.Cluster,
            ResourceName = AclBinding.ClusterName,
        };
        await Here.Admin.CreateAclsAsync(own);
        await Source.Admin.CreateAclsAsync([boss, own[0], Acl("User:there")]);
        await UntilAsync([.. own, Acl("User:there")]);
        await Here.UntilComparedAsync();
        await Source.Admin.DeleteAclsAsync(new());
        await UntilAsync(own);
        await Here.UntilNoticeAsync("User:both");
        Assert.Single(MirrorStatus.Of(await Here.DescribeAsync()).Notices);

        Task UntilAsync(AclBinding[] acls) =>
            Wait.UntilAsync(async () => (await Here.Admin.DescribeAclsAsync(new())).SequenceEqual(acls));
    }

    [Fact]
    public async Task Schemas_follow_and_the_registry_is_read_only_until_the_switch_and_forgets_what_a_reversal_cuts()
    {
        string[] registry = ["schema.registry.listeners=http://127.0.0.1:0"];
        await StartAsync(registry, registry);
        using var http = new HttpClient();
        Assert.Contains("\"id\":1", await RegisterAsync(Source, "int"));
        Assert.Equal("[]", await SubjectsAsync(Here));
        await Here.MirrorAsync(Source);
        await Wait.UntilAsync(async () => await SubjectsAsync(Here) == "[\"int\"]");

        Assert.Contains("\"id\":1", await RegisterAsync(Here, "int"));
        Assert.Contains("read-only", await RegisterAsync(Here, "long"));
        await PromoteAsync();
        var id = (int)JsonNode.Parse(await RegisterAsync(Here, "long"))!["id"]!;
        Assert.InRange(id, 100_000, int.MaxValue / 2);

        await RegisterAsync(Source, "float");
        await Source.MirrorAsync(Here, reverses: true);
        await Source.UntilCopiedAsync(3, "_schemas");
        Assert.Equal(await SubjectsAsync(Here), await SubjectsAsync(Source));

        Task<string> SubjectsAsync(Site site) => http.GetStringAsync(new Uri(site.Node.SchemaRegistryUrl!, "subjects"));

        async Task<string> RegisterAsync(Site site, string type)
        {
            using var answer = await http.PostAsJsonAsync(
                new Uri(site.Node.SchemaRegistryUrl!, $"subjects/{type}/versions"), new { schema = $"\"{type}\"" });
            return await answer.Content.ReadAsStringAsync();
        }
    }

    [Fact]
    public async Task ACLs_follow_for_the_topics_that_are_copied_whatever_the_patterns_choose()
    {
        string[] secured = [Authorizer, "super.users=User:ANONYMOUS"];
        await StartMirroringAsync(secured, secured);
        await Here.WriteAsync(1, "own");
        await Here.LinkTo(Source).NoteAsync([(Site.Quick with { Topics = "own" }).ToNote()], Wait.Timeout());

        var grant = Acl("User:there") with { ResourceName = "own" };
        HashSet<AclBinding> following = [grant with { Permission = AclPermissionType.Deny }, Acl("User:there")];
        await Source.Admin.CreateAclsAsync([grant, .. following]);

        await Wait.UntilAsync(async () => (await Here.Admin.DescribeAclsAsync(new())).Count > 1);
        Assert.Equal(following, (await Here.Admin.DescribeAclsAsync(new())).ToHashSet());
    }

    [Fact]
    public async Task A_silent_source_does_not_delay_a_shutdown()
    {
        await StartMirroringAsync();
        var isAsked = false;
        Source.Relay.Hold((_, client) => client == "patient" && (isAsked = true));

        // No timeout ends its requests before the test has failed.
        var patient = new ClientOptions
        {
            BootstrapServers = Source.Relay.Address,
            ClientId = "patient",
            RequestTimeoutMs = 600_000,
            ApiTimeoutMs = 600_000,
        };
        using var stop = new CancellationTokenSource();
        var syncing = SyncAsync();
        await Wait.UntilAsync(() => isAsked);

        await stop.CancelAsync();
        await syncing.WaitAsync(Wait.Limit);

        async Task SyncAsync()
        {
            await using var source = new AdminClient(patient);
            await new MirrorSync(new(Site.MirrorName, Here.Admin, source), _ => true, (_, _) => Task.CompletedTask)
                .RunAsync(TimeProvider.System, stop.Token);
        }
    }

    private static AclBinding Acl(string principal, AclOperation operation = AclOperation.Read) =>
        new(AclResourceType.Topic, "t", AclPatternType.Literal, principal, "*", operation, AclPermissionType.Allow);
}
