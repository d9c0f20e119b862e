using FastLog.Client;
using FastLog.Security.Authorization;

namespace FastLog.Server.Tests.Commands.Teams;

public sealed class HistoryTests
{
    [Fact]
    public async Task The_history_of_a_topic_or_a_group_has_every_ACL_that_covers_it()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        var exact = SecuredBroker.Allow("bob", AclOperation.Read, "orders");
        var prefixed = exact with { PatternType = AclPatternType.Prefixed };
        await root.CreateAclsAsync(
        [
            exact,
            exact with { ResourceName = "*" },
            exact with { ResourceName = "ord" },
            prefixed with { ResourceName = "ord" },
            prefixed with { ResourceName = "o", Principal = "User:" + new string('x', 300) },
            prefixed with { ResourceName = "orders.eu" },
            prefixed with { ResourceName = "or", ResourceType = AclResourceType.Group },
        ]);

        Assert.Equal(["*", "o", "ord", "orders"], await FindAsync(root, "topic"));
        Assert.Equal(["or"], await FindAsync(root, "group"));
        Assert.Empty(await FindAsync(bob, "topic"));

        static async Task<IEnumerable<string>> FindAsync(AdminClient admin, string type) =>
            (await admin.ListChangesAsync(new() { ResourceType = type, Resource = "orders" }))
            .Select(change => change.Resource).Order(StringComparer.Ordinal);
    }
}
