using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Protocol;
using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Commands.Acls;

public sealed class PartlyAllowedResetTests
{
    [Fact]
    public async Task A_reset_changes_no_offset_if_the_user_may_not_read_one_of_its_topics()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateTopicAsync(new("own"));
        await root.CreateTopicAsync(new("foreign"));
        await root.CreateAclsAsync(
        [
            SecuredBroker.Allow("bob", AclOperation.Read, "own"),
            SecuredBroker.Allow("bob", AclOperation.Describe, "foreign"),
            SecuredBroker.Allow("bob", AclOperation.Read, "g") with { ResourceType = AclResourceType.Group },
        ]);
        await Wait.UntilAsync(async () => (await bob.ListTopicsAsync()).Count == 2);

        var refusal = await Assert.ThrowsAsync<KafkaException>(() => ResetAsync("own", "foreign"));

        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refusal.ErrorCode);
        Assert.Empty((await root.ListGroupOffsetsAsync(["g"]))["g"]);
        await ResetAsync("own");
        Assert.Single((await root.ListGroupOffsetsAsync(["g"]))["g"]);

        async Task ResetAsync(params string[] topics)
        {
            var plan = await GroupReset.PlanAsync(
                bob,
                "g",
                new(StartPosition.Latest, 0),
                [.. topics.Select(topic => (topic, (IReadOnlyList<int>)[]))],
                Wait.Timeout());
            await plan.ExecuteAsync(bob, Wait.Timeout());
        }
    }
}
