using System.Text.Json;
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

    [Fact]
    public async Task A_flood_leaves_a_gap_in_every_search_that_it_may_have_emptied()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateAclsAsync([SecuredBroker.Allow("bob", AclOperation.Read, "orders")]);

        // One request, so most of its entries are never written.
        await root.CreateAclsAsync(Flood());

        var orders = await root.DescribeHistoryAsync(new() { ResourceType = "topic", Resource = "orders" });
        var all = await root.DescribeHistoryAsync(new() { Kind = "acl-created", User = "root", Limit = 5_000 });
        Assert.Empty(orders.Changes);
        var gap = Assert.Single(orders.Gaps);
        Assert.Equal(("acl-created", "User:root"), (gap.Kind, Assert.Single(gap.Users)));
        Assert.Equal(4_001, all.Changes.Count + Assert.Single(all.Gaps).Count);
        Assert.Empty((await bob.DescribeHistoryAsync(new())).Gaps);
        ChangeFilter[] others =
        [
            new() { Kind = "acl-deleted" }, new() { ResourceType = "group" }, new() { User = "bob" },
            new() { SinceMs = gap.LastTimeMs + 1 },
        ];
        foreach (var filter in others)
        {
            Assert.Empty((await root.DescribeHistoryAsync(filter)).Gaps);
        }
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_command_shows_a_gap_to_people_and_to_programs()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await root.CreateAclsAsync(Flood());
        var (fastlog, line) = (new Executable(scratch.Path), $"fastlog history --topic t0 -b {broker.OpenAddress}");

        using var json = JsonDocument.Parse(await fastlog.SucceedAsync($"{line} --json"));

        Assert.Matches("acl-created by User:root from .* are missing", await fastlog.SucceedAsync(line));
        Assert.Equal("acl-created", json.RootElement.GetProperty("gaps")[0].GetProperty("kind").GetString());
    }

    private static AclBinding[] Flood() =>
        [.. Enumerable.Range(0, 4_000).Select(index => SecuredBroker.Allow("ann", AclOperation.Read, $"t{index}"))];
}
