using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Security.Authorization;
using static FastLog.Server.Tests.Mirrors.Acls;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>A mirror grants rights only on what it copies, and keeps the source's minimum of in-sync replicas.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class MirrorScopeTests : TwoSites
{
    private static readonly AclBinding[] Wildcards = [Read("*"), Group("*"), Transaction("*")];

    [Fact]
    public async Task A_move_of_a_whole_cluster_keeps_its_wildcards()
    {
        await StartAsync(Secured, Secured);
        await Source.CommitAsync(1);
        await Source.Admin.CreateAclsAsync([.. Wildcards, Prefixed("later-")]);
        await Here.MirrorAsync(Source);
        await Here.UntilCommittedAsync(1);

        var report = await PromoteAsync();

        await Here.UntilAclsAsync([.. Wildcards, Prefixed("later-")]);
        Assert.Empty(report.Warnings);
    }

    [Fact]
    public async Task A_mirror_of_some_topics_grants_their_names_and_the_promotion_says_so()
    {
        await StartAsync(Secured, Secured);
        await Task.WhenAll(Source.WriteAsync(1, "stays"), Source.CommitAsync(1), UseAsync(Source, "tx"));
        await Source.Admin.CreateAclsAsync([.. Wildcards, Prefixed("sta")]);
        await Here.MirrorAsync(Source, settings: Site.Quick with { Topics = "t" });
        await Here.UntilAclsAsync(Read("t"), Group("g"), Transaction("tx"));

        await Source.Admin.DeleteAclsAsync(AclFilter.Exactly(Transaction("*")));
        await Here.UntilAclsAsync(Read("t"), Group("g"));
        var report = await PromoteAsync();

        Assert.Contains(report.Warnings, warning => warning.Contains($"'{Read("*")}' counts here only for"));
        await Here.UntilAclsAsync(Read("t"), Group("g"));
    }

    [Fact]
    public async Task Copied_wildcards_become_names_once_this_cluster_has_a_topic_of_its_own()
    {
        await StartMirroringAsync(Secured, Secured);
        var denial = Read("*") with { Principal = "User:banned", Permission = AclPermissionType.Deny };
        await Source.Admin.CreateAclsAsync([Read("*"), denial, Read("payroll")]);
        await Here.UntilAclsAsync(Read("*"), denial, Read("payroll"));

        await Here.WriteAsync(1, "payroll");
        await Here.UntilAclsAsync(Read("t"), denial with { ResourceName = "t" });

        await Here.Admin.DeleteTopicAsync("payroll");
        await Here.UntilAclsAsync(Read("*"), denial, Read("payroll"));
    }

    [Fact]
    public async Task The_groups_and_transactional_ids_of_this_cluster_get_no_grants()
    {
        await StartAsync(Secured, Secured);
        await Here.WriteAsync(1, "payroll");
        await Task.WhenAll(Here.CommitAsync(1, "payroll"), UseAsync(Here, "pay"), UseAsync(Source, "pay"));
        AclBinding[] following = [Group("shop"), Transaction("shop-") with { PatternType = AclPatternType.Prefixed }];
        await Source.Admin.CreateAclsAsync(
            [.. following, Group("g"), Group("*"), Transaction("pay"), Transaction("*")]);

        await Here.MirrorAsync(Source);
        await Here.UntilComparedAsync();

        await Here.UntilAclsAsync(following);
        await Here.UntilNoticeAsync($"'{Group("g")}'");
    }

    [Fact]
    public async Task A_group_of_this_cluster_stays_its_own_when_it_also_has_offsets_in_a_copy()
    {
        await StartAsync(Secured, Secured);
        await Here.WriteAsync(1, "payroll");
        await Task.WhenAll(Here.CommitAsync(1, "payroll"), Source.CommitAsync(2));
        await Here.MirrorAsync(Source);
        await Here.UntilCommittedAsync(2);

        await Source.Admin.CreateAclsAsync([Group("g"), Group("*"), Read("t")]);

        await Here.UntilNoticeAsync($"'{Group("g")}'");
        await Here.UntilAclsAsync(Read("t"));
    }

    [Fact]
    public async Task A_copied_group_keeps_its_right_when_it_also_reads_a_topic_of_this_cluster()
    {
        await StartMirroringAsync(Secured, Secured);
        await Task.WhenAll(Source.CommitAsync(2), Source.Admin.CreateAclsAsync([Group("g")]));
        await Task.WhenAll(Here.UntilCommittedAsync(2), Here.UntilAclsAsync(Group("g")));

        await Here.WriteAsync(1, "payroll");
        await Here.CommitAsync(1, "payroll");
        await Here.UntilComparedAsync();

        Assert.Equal([Group("g")], await Here.Admin.DescribeAclsAsync(new()));
    }

    [Fact]
    public async Task A_wildcard_that_the_operator_has_added_here_stays()
    {
        await StartAsync(Secured, Secured);
        await Here.WriteAsync(1, "payroll");
        await Source.Admin.CreateAclsAsync([Read("*")]);
        await Here.MirrorAsync(Source);
        await Here.UntilAclsAsync(Read("t"));

        await Here.Admin.CreateAclsAsync([Read("*")]);

        await Here.UntilAclsAsync(Read("*"));
        await Here.UntilComparedAsync();
        Assert.Empty(MirrorStatus.Of(await Here.DescribeAsync()).Notices);
    }

    [Fact]
    public async Task A_minimum_is_neither_raised_beyond_the_replicas_nor_lowered()
    {
        await StartMirroringAsync();
        await Source.SetAsync(TopicRules.MinInSync, "2");
        await Here.UntilComparedAsync();
        Assert.Equal("1", await Here.ConfigAsync(TopicRules.MinInSync));
        Assert.Empty(await Here.ProblemsAsync());

        await Here.SetAsync(TopicRules.MinInSync, "3");
        await Here.UntilComparedAsync();

        Assert.Equal("3", await Here.ConfigAsync(TopicRules.MinInSync));
    }

    private static AclBinding Group(string name) => Read(name, AclResourceType.Group);

    private static AclBinding Transaction(string name) =>
        Read(name, AclResourceType.TransactionalId) with { Operation = AclOperation.Write };

    private static async Task UseAsync(Site site, string transactionalId)
    {
        await using var producer =
            new Producer(new() { BootstrapServers = site.Address, TransactionalId = transactionalId });
        await producer.InitTransactionsAsync();
    }
}
