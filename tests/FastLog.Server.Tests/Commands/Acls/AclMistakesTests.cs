using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.Security.Authorization;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Acls;

public sealed class AclMistakesTests
{
    private static readonly AclBinding Sound = SecuredBroker.Allow("carol", AclOperation.Read, "orders");

    [Theory]
    [InlineData("10.0.0.1", true)]
    [InlineData("10.0.0.1/8", true)]
    [InlineData("0:0:0:0:0:0:0:1", true)]
    [InlineData("10.1", false)]
    [InlineData("laptop", false)]
    public void A_host_is_taken_if_brokers_can_match_it(string host, bool isTaken) =>
        Assert.Equal(isTaken, AclMistakes.Find(Sound with { Host = host }) is null);

    [Theory]
    [InlineData(AclResourceType.Group, AclPatternType.Prefixed, true)]
    [InlineData(AclResourceType.Group, AclPatternType.Literal, false)]
    [InlineData(AclResourceType.Topic, AclPatternType.Prefixed, false)]
    public void Only_a_prefix_may_end_with_a_space(AclResourceType type, AclPatternType pattern, bool isTaken) =>
        Assert.Equal(
            isTaken,
            AclMistakes.Find(Sound with { ResourceType = type, PatternType = pattern, ResourceName = "a " }) is null);

    [Theory]
    [InlineData("User:carol", "billing-\r")]
    [InlineData("User:carol", " ")]
    [InlineData("User:team:*", "billing-")]
    [InlineData("Group:*", "billing-")]
    public void A_prefixed_ACL_on_groups_is_checked_too(string principal, string prefix) =>
        Assert.NotNull(AclMistakes.Find(Sound with
        {
            Principal = principal,
            ResourceType = AclResourceType.Group,
            PatternType = AclPatternType.Prefixed,
            ResourceName = prefix,
        }));

    [Fact]
    public async Task A_file_adds_no_such_ACL_but_keeps_and_prunes_those_that_are_stored()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        AclBinding[] mistaken =
        [
            Sound with { Principal = "user:carol" },
            Sound with { Principal = "User:car*" },
            Sound with { ResourceName = "ord*" },
            Sound with { ResourceName = "orders " },
            Sound with { ResourceName = "*", PatternType = AclPatternType.Prefixed },
            Sound with { Host = "" },
        ];
        var refused = await ApplyAsync(new TeamFile { Acls = mistaken }.ToYaml());
        Assert.Equal((false, mistaken.Length), (refused.Executed, refused.Problems.Count));

        await root.CreateAclsAsync(mistaken);
        var export = await TeamExport.ReadAsync(root, [], [], Wait.Timeout());
        Assert.True(await ApplyAsync(export.File.ToYaml()) is { Changes: [], Problems: [] });

        await ApplyAsync("acls: [{ principal: carol, operations: [] }, { principal: 'user:carol', operations: [] }, "
            + "{ principal: 'car*', operations: [] }]");
        Assert.Empty(await root.DescribeAclsAsync(new()));

        Task<TeamApply> ApplyAsync(string text) =>
            TeamApply.RunAsync(root, TeamFile.Parse(text), new(Acls: true), execute: true, Wait.Timeout());
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public async Task The_command_adds_no_such_ACL_but_deletes_one()
    {
        using var scratch = new ScratchDirectory(isInMemory: true);
        await using var cluster = new BrokerCluster(1, _ =>
        [
            "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "super.users=User:ANONYMOUS",
        ]);
        await cluster.InitializeAsync();
        await using var admin = new AdminClient(new() { BootstrapServers = cluster.BootstrapServers });
        var fastlog = new Executable(scratch.Path);
        var rest = $"user:carol --topic orders --operation Read --execute -b {cluster.BootstrapServers}";

        var (exitCode, _, errors) = await fastlog.RunAsync($"fastlog acl add --allow-principal {rest}");
        Assert.NotEqual(0, exitCode);
        Assert.Contains("matches nobody", errors, StringComparison.Ordinal);
        Assert.Empty(await admin.DescribeAclsAsync(new()));

        await admin.CreateAclsAsync([Sound with { Principal = "user:carol" }]);
        await fastlog.SucceedAsync($"fastlog acl add --allow-principal {rest}");
        await fastlog.SucceedAsync($"fastlog acl delete --principal {rest}");
        Assert.Empty(await admin.DescribeAclsAsync(new()));
    }
}
