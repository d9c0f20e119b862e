using FastLog.Client;
using FastLog.Operations.Teams;
using FastLog.Security.Authorization;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Teams;

public sealed class ApplyTests
{
    private const string Team = """
        topics:
          - name: pay.orders
            partitions: 2
            replicationFactor: 1
            configs:
              cleanup.policy: compact, delete
              min.cleanable.dirty.ratio: 0.250
        brokerConfigs:
          log.retention.ms: 86400000
        acls:
          - { principal: bob, resource: topic, name: pay., pattern: prefixed, operations: [Read, Write] }
        quotas:
          - { user: bob, limits: { producer_byte_rate: 1048576 } }
        """;

    [Fact]
    public async Task A_team_is_set_up_changed_and_pruned_and_a_second_run_changes_nothing()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));

        var preview = await ApplyAsync(root, Team, execute: false);
        Assert.True(preview is { Changes.Count: 9, Problems: [], Executed: false });
        Assert.Empty(await root.ListTopicsAsync());
        Assert.Equal(preview.Changes, (await ApplyAsync(root, Team)).Changes);
        Assert.True(await ApplyAsync(root, Team, new(true, true, true)) is { Changes: [], Problems: [] });
        var export = await TeamExport.ReadAsync(root, [], [], Wait.Timeout());
        var exported = export.File.ToYaml();
        Assert.True(await ApplyAsync(root, exported, new(true, true, true)) is { Changes: [], Problems: [] });
        Assert.Empty(new TeamPlan(TeamFile.Parse(Team), export.File, new()).Steps);

        const string Smaller = """
            topics: [{ name: pay.orders, partitions: 3, configs: { cleanup.policy: compact } }]
            acls: [{ principal: bob, resource: topic, name: pay., pattern: prefixed, operations: Read }]
            quotas: [{ user: bob, limits: {} }]
            """;
        Assert.True(await ApplyAsync(root, Smaller) is { Changes.Count: 2, Kept.Count: 3, Problems: [] });
        Assert.True(await ApplyAsync(root, Smaller, new(true, true, true)) is { Changes.Count: 3, Problems: [] });
        Assert.Equal(
            """
            topics:
              - name: pay.orders
                partitions: 3
                replicationFactor: 1
                configs:
                  cleanup.policy: compact
            acls:
              - principal: "User:bob"
                resource: topic
                name: pay.
                pattern: prefixed
                operations:
                  - Read

            """,
            (await TeamExport.ReadAsync(root, ["pay."], ["bob"], Wait.Timeout())).File.ToYaml());
    }

    [Fact]
    public async Task One_refusal_stops_all_changes_and_a_user_gets_only_what_its_ACLs_allow()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await root.CreateTopicAsync(new("secret", 2));
        await root.CreateAclsAsync([SecuredBroker.Allow("bob", AclOperation.All, "own")]);

        await RefuseAsync(root, "topics: [{name: own}, {name: b, configs: {retention.ms: soon}}]", "retention.ms");
        await RefuseAsync(root, "topics: [{name: own}, {name: secret, partitions: 1}]", "cannot be removed");
        await RefuseAsync(root, "topics: [{name: own}, {name: secret, replicationFactor: 3}]", "topic replicate");
        await RefuseAsync(root, "topics: [{name: a.b}, {name: a_b}, {name: c}]", "a.b and a_b collide");
        await RefuseAsync(root, "topics: [{name: a}]\nbrokerConfigs: {log.retention.ms: soon}", "log.retention.ms");
        await RefuseAsync(root, "topics: [{name: a}]\nbrokerConfigs: {topic.rules.name.pattern: (}", "name.pattern");
        await RefuseAsync(root, "brokerConfigs: {ssl.key.password: x}", "is a secret");
        await RefuseAsync(bob, "topics: [{name: own}, {name: secret}]", "topic secret");
        const string Grant = "topics: [{name: own}]\nacls: [{principal: bob, resource: cluster, operations: All}]";
        await RefuseAsync(bob, Grant, "do not let you read the ACLs");
        Assert.True(await ApplyAsync(bob, "topics: [{name: own}]") is { Executed: true, Problems: [] });
        var export = await TeamExport.ReadAsync(bob, [], [], Wait.Timeout());
        Assert.Equal("topics:\n  - name: own\n    partitions: 1\n    replicationFactor: 1\n", export.File.ToYaml());
        Assert.Equal(3, export.Omissions.Count);

        await ApplyAsync(root, "acls: [{principal: bob, resource: cluster, operations: Describe}]");
        Assert.Contains("Alter", Assert.Single((await ApplyAsync(bob, Grant)).Problems), StringComparison.Ordinal);

        async Task RefuseAsync(AdminClient admin, string text, string problem)
        {
            var result = await ApplyAsync(admin, text);
            Assert.Contains(problem, Assert.Single(result.Problems), StringComparison.Ordinal);
            Assert.False(result.Executed);
            Assert.Equal(["secret"], (await root.ListTopicsAsync()).Select(topic => topic.Name));
        }
    }

    [Fact]
    public async Task A_range_of_hosts_is_refused_before_any_change_until_the_cluster_takes_it()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        const string Ranged = """
            topics: [{ name: t }]
            acls: [{ principal: bob, resource: topic, name: t, operations: Read, host: 10.0.0.0/8 }]
            """;

        await UpgradeAsync(31);
        var refused = await ApplyAsync(root, Ranged);

        Assert.Contains("metadata.version 32", Assert.Single(refused.Problems), StringComparison.Ordinal);
        Assert.False(refused.Executed);
        Assert.Empty(await root.ListTopicsAsync());

        await UpgradeAsync(32);
        Assert.True(await ApplyAsync(root, Ranged) is { Changes.Count: 2, Problems: [], Executed: true });

        async Task UpgradeAsync(short level)
        {
            await root.UpdateFeaturesAsync([new("metadata.version", level)]);
            await Wait.UntilAsync(async () => (await root.DescribeFeaturesAsync()).Features
                .Any(feature => feature.Name == "metadata.version" && feature.FinalizedLevel == level));
        }
    }

    [Fact]
    public async Task An_export_with_a_rule_and_an_older_topic_is_applied_whole()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        const string Exported = """
            topics: [{ name: old, partitions: 2 }]
            brokerConfigs: { topic.rules.max.partitions: 1 }
            """;

        Assert.True(await ApplyAsync(root, Exported) is { Executed: true, Problems: [] });
        Assert.True(await ApplyAsync(root, Exported) is { Changes: [], Problems: [] });
        Assert.True(await ApplyAsync(root, "topics: [{name: new, partitions: 2}]") is { Problems.Count: 1 });
    }

    [Fact]
    public async Task A_space_after_a_comma_counts_in_a_pattern_and_not_in_a_list()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        const string Spaced = """
            brokerConfigs: { topic.rules.name.pattern: "[a, b]+", auto.balance.excluded.topics: "a, b" }
            """;
        Assert.Empty((await ApplyAsync(root, Spaced)).Problems);

        var result = await ApplyAsync(root, Spaced.Replace("a, b", "a,b", StringComparison.Ordinal));

        Assert.Equal("topic.rules.name.pattern", Assert.Single(result.Changes).Setting);
    }

    [Fact]
    public async Task A_new_rule_does_not_stop_the_pruning_that_was_validated_before_it()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await ApplyAsync(root, "topics: [{ name: t, configs: { retention.ms: 1000 } }]");
        const string Ruled = "topics: [{ name: t }]\nbrokerConfigs: { topic.rules.max.retention.ms: 1000 }";

        var result = await ApplyAsync(root, Ruled, new(Configs: true));

        Assert.Empty(result.Problems);
        Assert.Equal(["retention.ms", "topic.rules.max.retention.ms"], result.Changes.Select(one => one.Setting));
    }

    [Theory]
    [InlineData("compact", "-1", false)]
    [InlineData("compact", "900", true)]
    [InlineData("delete", "900", true)]
    public async Task A_default_and_a_topic_that_may_break_a_rule_only_together_are_refused_at_first(
        string policy, string retentionMs, bool isApplied)
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await ApplyAsync(root, $$"""
            brokerConfigs: { log.cleanup.policy: {{policy}}, log.retention.ms: 5, topic.rules.max.retention.ms: 1000 }
            """);

        var result = await ApplyAsync(root, $$"""
            topics: [{ name: t, configs: { cleanup.policy: delete } }]
            brokerConfigs: { log.retention.ms: {{retentionMs}} }
            """);

        Assert.Equal((isApplied, isApplied ? 0 : 1), (result.Executed, result.Problems.Count));
    }

    [Fact]
    public async Task A_pruned_default_is_judged_by_the_value_of_the_properties_file()
    {
        await using var cluster = new BrokerCluster(1, _ => ["log.retention.ms=-1"]);
        await cluster.InitializeAsync();
        await using var admin = new AdminClient(new() { BootstrapServers = cluster.BootstrapServers });
        await ApplyAsync(admin, """
            topics: [{ name: t, configs: { cleanup.policy: compact } }]
            brokerConfigs: { log.retention.ms: 9e9 }
            """);

        var result = await ApplyAsync(admin, "topics: [{ name: t }]\nbrokerConfigs: {}", new(Configs: true));

        Assert.Empty(result.Problems);
        Assert.Equal(["log.retention.ms", "cleanup.policy"], result.Changes.Select(one => one.Setting));
    }

    [Fact]
    public async Task A_user_can_prune_its_own_right_to_change_ACLs_with_the_others()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await using var bob = new AdminClient(broker.OptionsOf("bob"));
        await ApplyAsync(root, """
            acls:
              - { principal: bob, resource: cluster, operations: [Alter, IdempotentWrite] }
              - { principal: bob, resource: transactionalId, name: t, operations: Write }
              - { principal: bob, resource: topic, name: t, operations: Read, permission: deny }
            """);
        const string Denial = "acls: [{ principal: bob, resource: cluster, operations: Alter, permission: deny }]";
        Assert.True(await ApplyAsync(bob, Denial, new(Acls: true)) is { Executed: false, Problems.Count: 1 });

        var result = await ApplyAsync(bob, "acls: [{ principal: bob, operations: [] }]", new(Acls: true));

        Assert.Empty(result.Problems);
        Assert.Equal(AclPermissionType.Deny, Assert.Single(await root.DescribeAclsAsync(new())).Permission);
        Assert.Equal("Deny Read on Topic t", Assert.Single(result.Left).Setting);
    }

    [Theory]
    [InlineData("1", false)]
    [InlineData("2", true)]
    public async Task A_minimum_of_all_brokers_comes_with_a_notice_and_one_of_1_is_not_exported(
        string minimum, bool isExported)
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        var raised = await ApplyAsync(root, "brokerConfigs: { min.insync.replicas: 3 }");
        Assert.EndsWith("follow the brokers' 3", Assert.Single(raised.Notices), StringComparison.Ordinal);
        Assert.True(await ApplyAsync(root, $"brokerConfigs:\n  min.insync.replicas: {minimum}")
            is { Executed: true, Problems: [] });

        var export = await TeamExport.ReadAsync(root, [], [], Wait.Timeout());

        Assert.Equal(isExported, export.File.ToYaml().Contains("min.insync.replicas", StringComparison.Ordinal));
    }

    [Fact]
    public void A_topic_that_has_grown_keeps_its_replicas_and_gets_the_other_changes()
    {
        var wanted = TeamFile.Parse("topics: [{ name: t, replicationFactor: 1, configs: { retention.ms: 5 } }]");
        var present = TeamFile.Parse("topics: [{ name: t, replicationFactor: 3 }]");

        var plan = new TeamPlan(wanted, present, new());

        Assert.Empty(plan.Problems);
        Assert.Contains("keeps its 3 replicas", Assert.Single(plan.Notices), StringComparison.Ordinal);
        Assert.Equal("retention.ms", Assert.Single(Assert.Single(plan.Steps).Changes).Setting);
    }

    [Fact]
    public async Task A_new_topic_with_the_name_of_a_restorable_one_comes_with_a_notice()
    {
        await using var broker = await SecuredBroker.StartAsync();
        await using var root = new AdminClient(broker.OptionsOf("root"));
        await root.CreateTopicAsync(new("old", 1));
        await root.DeleteTopicAsync("old");
        await Wait.UntilAsync(async () => await root.ListDeletedTopicsAsync() is [_]);

        var preview = await ApplyAsync(root, "topics: [{ name: old }, { name: new }]", execute: false);

        Assert.True(preview is { Changes.Count: 2, Warnings: [], Problems: [] });
        Assert.Contains("'fastlog topic undelete old'", Assert.Single(preview.Notices), StringComparison.Ordinal);
    }

    private static Task<TeamApply> ApplyAsync(
        AdminClient admin, string text, Pruning? pruning = null, bool execute = true) =>
        TeamApply.RunAsync(admin, TeamFile.Parse(text), pruning ?? new(), execute, Wait.Timeout());
}
