using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.WebConsole.Tests.Api;

public sealed class SafeguardTests
{
    [Fact]
    public async Task A_drain_names_the_deleted_topics_that_need_its_broker_and_starts_only_if_that_is_accepted()
    {
        const string Drain =
            "'drains':1,'partitions':[{'topic':'live','partition':0,'replicas':[1],'newReplicas':[1],'error':null}]";
        await using var console = await RunningConsole.StartAsync();
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        await admin.CreateTopicAsync(new("live"));
        await admin.CreateTopicAsync(new("gone"));
        await admin.DeleteTopicAsync("gone");

        var plan = await console.GetAsync("reassignments/plan?plan=drain&broker=1");
        var refused = await console.SendAsync("POST reassignments", $"{{{Drain}}}");
        var accepted = await console.SendAsync("POST reassignments", $"{{{Drain},'ignoresDeletedTopics':true}}");

        Assert.Equal("gone", (string?)Assert.Single(plan["deletedTopics"]!.AsArray()));
        Assert.Equal((409, 202), (refused.Status, accepted.Status));
        Assert.Contains("deleted topic gone", refused.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_history_says_what_a_flood_has_pushed_off_the_list_and_out_of_the_cluster()
    {
        await using var console = await RunningConsole.StartAsync(
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS");
        await using var admin = new AdminClient(new() { BootstrapServers = console.BootstrapServers });
        var acl = new AclBinding(
            AclResourceType.Topic, "", AclPatternType.Literal, "User:a", "*", AclOperation.All, AclPermissionType.Deny);
        Assert.Null((await console.GetAsync("changes"))["missing"]);

        await admin.CreateAclsAsync([.. Enumerable.Range(0, 4_000).Select(at => acl with { ResourceName = $"t{at}" })]);

        var page = await console.GetAsync("changes");
        Assert.Equal(1_000, (int)page["total"]!);
        Assert.Matches("(?s)Only the newest 1000.*acl-created .* are missing", page["missing"]!.ToString());
    }
}
