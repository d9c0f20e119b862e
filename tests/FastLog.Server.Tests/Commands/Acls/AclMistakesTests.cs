using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;
using FastLog.Security.Authorization;
using FastLog.Security.Quotas;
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

    [Theory]
    [InlineData("user: carol", "'User:carol'")]
    [InlineData("spiffe://example/app", "'User:spiffe://example/app'")]
    [InlineData("User:User:carol", "'User:carol'")]
    [InlineData("User:app, User:web", "'User:app', 'User:web'")]
    [InlineData("User:app;User:web", "'User:app', 'User:web'")]
    [InlineData("User:*@example.com", "no pattern")]
    [InlineData("User:CN=app, O=Example, ST=Ohio", "'User:CN=app,O=Example,ST=Ohio'")]
    [InlineData("User:UID=a, DC=example, STREET=x", "'User:UID=a,DC=example,STREET=x'")]
    [InlineData("User:CN=app, O=\"Example, Inc.\"", @"'User:CN=app,O=Example\, Inc.'")]
    [InlineData("User:O = Example, CN = app", "'User:CN=app,O=Example'")]
    [InlineData("User:/O=Example/CN=app", "'User:CN=app,O=Example'")]
    [InlineData("User:cn=App,o=Example", "'User:CN=App,O=Example'")]
    [InlineData("User:EMAILADDRESS=a@b,CN=app", "'User:1.2.840.113549.1.9.1=#1603614062,CN=app'")]
    [InlineData("User:CN=app,O=Example, Inc.", "RFC2253")]
    public void A_principal_that_no_client_has_is_refused_with_its_spelling(string principal, string advice) =>
        Assert.Contains(advice, AclMistakes.Find(Sound with { Principal = principal }), StringComparison.Ordinal);

    [Theory]
    [InlineData("User:*")]
    [InlineData("User:Doe, Jane")]
    [InlineData("User:arn:aws:iam::1:user:carol")]
    [InlineData(@"User:CN=my app+UID=1,O=Example\, Inc.")]
    [InlineData("User:CN=*.example.com")]
    [InlineData("User:cn=app,o=example")]
    [InlineData("User:1.2.840.113549.1.9.1=#1603614062,CN=app")]
    public void A_principal_that_a_client_may_have_is_taken(string principal) =>
        Assert.Null(AclMistakes.Find(Sound with { Principal = principal }));

    [Theory]
    [InlineData("*", AclOperation.Read, true)]
    [InlineData("pay-*", AclOperation.Read, false)]
    [InlineData("pay", AclOperation.All, true)]
    [InlineData("pay", AclOperation.Write, false)]
    public void A_group_has_no_pattern_and_only_some_operations(string name, AclOperation operation, bool isTaken) =>
        Assert.Equal(
            isTaken,
            AclMistakes.Find(
                Sound with { ResourceType = AclResourceType.Group, ResourceName = name, Operation = operation })
                is null);

    [Theory]
    [InlineData("user", "User:carol", "Write 'carol'")]
    [InlineData("user", "CN=app, O=Example", "'CN=app,O=Example'")]
    [InlineData("user", "*", "--user-default")]
    [InlineData("client-id", "<default>", "--user-default")]
    [InlineData("client-id", "import ", "write 'import'")]
    public async Task A_quota_that_never_matches_is_refused_unless_it_is_stored(string type, string name, string advice)
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        Assert.Null(QuotaEntity.TryRead([(type, name)], out var entity));
        var file = new TeamFile
        {
            Quotas = [new(entity, new Dictionary<string, double> { [QuotaKeys.RequestPercentage] = 2 })],
        };

        Assert.Contains(advice, Assert.Single((await ApplyAsync()).Problems), StringComparison.Ordinal);
        await Assert.ThrowsAsync<FormatException>(() => QuotaMistakes.CheckAsync(root, entity, Wait.Timeout()));

        await root.AlterClientQuotasAsync(
            entity, new Dictionary<string, double?> { [QuotaKeys.RequestPercentage] = 1 });
        Assert.True(await ApplyAsync() is { Executed: true, Problems: [] });
        await QuotaMistakes.CheckAsync(root, entity, Wait.Timeout());

        Task<TeamApply> ApplyAsync() =>
            TeamApply.RunAsync(root, TeamFile.Parse(file.ToYaml()), new(), execute: true, Wait.Timeout());
    }

    [Fact]
    public async Task Delete_on_the_cluster_is_taken_because_it_lets_a_user_delete_topics()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        var file = TeamFile.Parse("""
            topics: [{ name: orders }]
            acls: [{ principal: bob, resource: cluster, operations: Delete }]
            """);

        Assert.Empty((await TeamApply.RunAsync(root, file, new(), execute: true, Wait.Timeout())).Problems);
        await bob.DeleteTopicAsync("orders");

        await Wait.UntilAsync(async () => await root.ListTopicsAsync() is []);
        Assert.NotNull(AclMistakes.Find(file.Acls[0] with { Operation = AclOperation.Write }));
    }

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

        (exitCode, _, errors) = await fastlog.RunAsync(
            $"fastlog quota set request_percentage=1 --user User:carol -b {cluster.BootstrapServers}");
        Assert.NotEqual(0, exitCode);
        Assert.Contains("matches no client", errors, StringComparison.Ordinal);
        Assert.Empty(await admin.DescribeClientQuotasAsync());

        await admin.CreateAclsAsync([Sound with { Principal = "user:carol" }]);
        await fastlog.SucceedAsync($"fastlog acl add --allow-principal {rest}");
        await fastlog.SucceedAsync($"fastlog acl delete --principal {rest}");
        Assert.Empty(await admin.DescribeAclsAsync(new()));
    }
}
