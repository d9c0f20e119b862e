using FastLog.Operations.Teams;

namespace FastLog.Server.Tests.Commands.Teams;

public sealed class PruningTests
{
    private const string Sharing = """
        topics: [{ name: orders }]
        acls:
          - { principal: shop, resource: topic, name: pay., pattern: prefixed, operations: Read }
          - { principal: shop, resource: topic, name: "*", operations: Describe }
          - { principal: "*", resource: topic, name: news, operations: Read }
        quotas:
          - { user: pay, limits: { request_percentage: 1 } }
          - { user: shop, clientId: pay, limits: { request_percentage: 1 } }
        """;

    private const string Revoking = "acls: [{ principal: shop, operations: [] }]";

    [Theory]
    [InlineData("shop, resource: topic, name: pay., pattern: prefixed", "remove", "remove")]
    [InlineData("shop, resource: topic, name: pay., pattern: prefixed, permission: deny", "remove", "leave")]
    [InlineData("shop, resource: topic, name: pay.old", "remove", "remove")]
    [InlineData("shop, resource: topic, name: pay.salaries, permission: deny", "leave", "leave")]
    [InlineData("shop, resource: topic, name: orders, permission: deny", "remove", "leave")]
    [InlineData("shop, resource: topic, name: orders, pattern: prefixed", "leave", "remove")]
    [InlineData("shop, resource: topic, name: pay, pattern: prefixed", "leave", "remove")]
    [InlineData("shop, resource: topic, name: hr.salaries, permission: deny", "leave", "leave")]
    [InlineData("shop, resource: topic, name: news", "leave", "remove")]
    [InlineData("shop, resource: group, name: pay.readers", "leave", "remove")]
    [InlineData("audit, resource: topic, name: orders", null, null)]
    [InlineData("'*', resource: topic, name: news", "remove", null)]
    [InlineData("'*', resource: topic, name: orders", "leave", null)]
    public void An_ACL_is_pruned_only_on_the_files_resources(string acl, string? bySharing, string? byRevoking)
    {
        var present = $"acls: [{{ operations: Delete, principal: {acl} }}]";

        Assert.Equal((bySharing, byRevoking), (FateOf(present, Sharing), FateOf(present, Revoking)));
    }

    [Theory]
    [InlineData("user: pay", "remove", null)]
    [InlineData("user: pay, clientId: import", "remove", null)]
    [InlineData("user: shop, clientId: pay", "remove", "remove")]
    [InlineData("user: shop", "leave", "remove")]
    [InlineData("user: audit", null, null)]
    [InlineData("defaultUser: true", null, null)]
    public void A_grant_to_a_user_does_not_prune_its_quotas(string entity, string? bySharing, string? byRevoking)
    {
        var present = $"quotas: [{{ {entity}, limits: {{ producer_byte_rate: 1 }} }}]";

        Assert.Equal((bySharing, byRevoking), (FateOf(present, Sharing), FateOf(present, Revoking)));
    }

    [Fact]
    public void Emptying_a_users_only_entry_warns_of_the_rights_that_it_keeps()
    {
        var present = TeamFile.Parse("""
            acls:
              - { principal: shop, resource: topic, name: orders, operations: Read }
              - { principal: shop, resource: topic, name: carts, operations: Read }
            """);
        var emptied = TeamFile.Parse("acls: [{ principal: shop, resource: topic, name: orders, operations: [] }]");

        var plan = new TeamPlan(emptied, present, new(Acls: true));

        Assert.Equal("Allow Read on Topic orders", Assert.Single(Assert.Single(plan.Steps).Changes).Setting);
        Assert.Equal("Allow Read on Topic carts", Assert.Single(plan.Left).Setting);
        Assert.StartsWith("User:shop keeps", Assert.Single(plan.Warnings), StringComparison.Ordinal);
        Assert.Empty(new TeamPlan(TeamFile.Parse(Sharing), present, new(Acls: true)).Warnings);
        Assert.True(new TeamPlan(emptied, present, new()) is { Steps: [], Kept.Count: 1, Left: [], Warnings: [] });
    }

    private static string? FateOf(string present, string wanted)
    {
        var plan = new TeamPlan(TeamFile.Parse(wanted), TeamFile.Parse(present), new(true, true, true));
        return plan.Steps.SelectMany(step => step.Changes).Concat(plan.Left).Select(change => change.Action)
            .SingleOrDefault(action => action != "add");
    }
}
