using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Teams;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>Files that are applied to the target of a mirror.</summary>
[Trait("Speed", "Slow")]
public sealed class MirroredApplyTests : TwoSites
{
    [Fact]
    public async Task A_config_that_the_mirror_would_undo_is_refused_until_the_topic_is_switched()
    {
        const string Longer = "topics: [{ name: new }, { name: t, configs: { retention.ms: 999999999 } }]";
        await StartMirroringAsync();

        var refused = await ApplyAsync(Longer, new());

        Assert.False(refused.Executed);
        Assert.Contains("'fastlog mirror update m --config retention.ms=999999999'", Assert.Single(refused.Problems));

        // The mirror does not copy flush.ms, and what it does copy is not pruned.
        var own = await ApplyAsync("topics: [{ name: t, configs: { flush.ms: 5 } }]", new(Configs: true));
        Assert.True(own is { Executed: true, Changes: [{ Setting: "flush.ms" }], Problems: [] });

        await Here.FailOverAsync("t");
        Assert.True(await ApplyAsync(Longer, new()) is { Executed: true, Problems: [] });
    }

    [Fact]
    public async Task An_ACL_that_the_mirror_would_bring_back_is_not_pruned()
    {
        const string Revoking = "acls: [{ principal: reader, operations: [] }]";
        await StartMirroringAsync(Acls.Secured, Acls.Secured);
        await Source.Admin.CreateAclsAsync([Acls.Read("t")]);
        await Here.UntilAclsAsync(Acls.Read("t"));

        var refused = await ApplyAsync(Revoking, new(Acls: true));

        Assert.False(refused.Executed);
        Assert.EndsWith("remove it at the source", Assert.Single(refused.Problems));

        await Here.FailOverAsync("t");
        Assert.True(await ApplyAsync(Revoking, new(Acls: true)) is { Executed: true, Problems: [] });
    }

    [Fact]
    public async Task A_failover_withdraws_the_preview_of_a_deletion_and_frees_the_configs()
    {
        await StartMirroringAsync();
        var shown = await PlanDeletionAsync();
        Assert.Equal("m", shown.Mirror);
        Assert.StartsWith("mirror m would undo retention.ms=5", Assert.Single(await FindUndoneAsync()));

        await Here.FailOverAsync("t");

        Assert.NotEqual(shown.Preview, (await PlanDeletionAsync()).Preview);
        Assert.Empty(await FindUndoneAsync());

        Task<TopicDeletion> PlanDeletionAsync() =>
            TopicDeletion.PlanAsync(Here.Admin, "t", purges: false, Wait.Timeout());

        Task<IReadOnlyList<string>> FindUndoneAsync() => MirroredConfigs.FindUndoneAsync(
            Here.Admin,
            ConfigResourceType.Topic,
            "t",
            [new("retention.ms", ConfigChangeKind.Set, "5"), new("flush.ms", ConfigChangeKind.Set, "5")],
            Wait.Timeout());
    }

    private Task<TeamApply> ApplyAsync(string text, Pruning pruning) =>
        TeamApply.RunAsync(Here.Admin, TeamFile.Parse(text), pruning, execute: true, Wait.Timeout());
}
