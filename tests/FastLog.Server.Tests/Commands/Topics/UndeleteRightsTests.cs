using FastLog.Client;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using static FastLog.Security.Authorization.AclOperation;

namespace FastLog.Server.Tests.Commands.Topics;

public sealed class UndeleteRightsTests
{
    [Fact]
    public async Task Restoring_needs_Read_and_Delete_on_the_old_name_and_Create_and_Write_on_another()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        AclBinding[] needed =
            [Allow(Read, "secret"), Allow(Delete, "secret"), Allow(Create, "mine"), Allow(Write, "mine")];
        await root.CreateAclsAsync(needed);
        var secret = await CreateAndDeleteAsync(root);

        foreach (var lacking in needed)
        {
            await root.DeleteAclsAsync(AclFilter.Exactly(lacking));
            await RefusedAsync(() => bob.UndeleteTopicAsync(secret, "mine"), $"{lacking.Operation}");
            await root.CreateAclsAsync([lacking]);
        }

        await bob.UndeleteTopicAsync(secret, "mine");
        Assert.Equal("mine", Assert.Single(await root.ListTopicsAsync()).Name);
    }

    [Fact]
    public async Task An_undo_under_the_old_name_needs_no_Write()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateAclsAsync([Allow(Read, "*"), Allow(Delete, "secret"), Allow(Create, "secret")]);

        await bob.UndeleteTopicAsync(await CreateAndDeleteAsync(root));

        Assert.Equal("secret", Assert.Single(await root.ListTopicsAsync()).Name);
    }

    [Fact]
    public async Task The_next_owner_of_a_name_cannot_restore_it_but_an_administrator_can()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        var secret = await CreateAndDeleteAsync(root);
        Assert.Empty(await bob.ListDeletedTopicsAsync());
        await RefusedAsync(() => bob.PurgeDeletedTopicAsync(secret), "Delete");

        await root.CreateAclsAsync([Allow(All, "secret"), Allow(All, "mine")]);
        await RefusedAsync(() => bob.UndeleteTopicAsync(secret), "when it was deleted");
        await RefusedAsync(() => bob.UndeleteTopicAsync(secret, "mine"), "when it was deleted");

        await root.CreateAclsAsync(
            [Allow(Alter, AclBinding.ClusterName) with { ResourceType = AclResourceType.Cluster }]);
        await bob.UndeleteTopicAsync(secret);
        Assert.Equal("secret", Assert.Single(await root.ListTopicsAsync()).Name);
    }

    [Fact]
    public async Task A_Deny_that_is_removed_after_the_deletion_still_holds()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        var deny = Allow(Read, "sec") with
        {
            PatternType = AclPatternType.Prefixed,
            Permission = AclPermissionType.Deny,
        };
        await root.CreateAclsAsync([Allow(All, "*"), deny]);
        var secret = await CreateAndDeleteAsync(root);

        await root.DeleteAclsAsync(AclFilter.Exactly(deny));

        await RefusedAsync(() => bob.UndeleteTopicAsync(secret), "when it was deleted");
    }

    private static AclBinding Allow(AclOperation operation, string topic) =>
        SecuredBroker.Allow("bob", operation, topic);

    private static async Task<DeletedTopic> CreateAndDeleteAsync(AdminClient root)
    {
        await root.CreateTopicAsync(new("secret"));
        await root.DeleteTopicAsync("secret");
        return Assert.Single(await root.ListDeletedTopicsAsync());
    }

    private static async Task RefusedAsync(Func<Task> change, string reason)
    {
        var refusal = await Assert.ThrowsAsync<KafkaException>(change);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, refusal.ErrorCode);
        Assert.Contains(reason, refusal.Message, StringComparison.Ordinal);
    }
}
