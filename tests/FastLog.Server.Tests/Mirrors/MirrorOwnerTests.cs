using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.Security.Authorization;
using static FastLog.Server.Tests.Mirrors.Acls;

namespace FastLog.Server.Tests.Mirrors;

/// <summary>Each topic and each ACL belongs to one cluster, and nothing flows in a circle.</summary>
[Trait("Speed", "Slow")]
public sealed class MirrorOwnerTests : TwoSites
{
    [Fact]
    public async Task Mirrors_in_both_directions_undo_no_deletion()
    {
        await StartMirroringAsync(Secured, Secured);
        var (moved, stays, ofGroup) = (Read("t"), Prefixed("sta"), Read("g", AclResourceType.Group));
        await Task.WhenAll(Source.WriteAsync(1, "stays"), Source.WriteAsync(1, "scratch"));
        await Source.Admin.CreateAclsAsync([moved, stays, ofGroup]);
        await Here.UntilComparedAsync();
        await new Promotion(Here.LinkTo(Source), ["t"], new()).RunAsync(Wait.Timeout());
        await Source.MirrorAsync(Here, reverses: true);
        await Task.WhenAll(Here.UntilComparedAsync(), Source.UntilComparedAsync());
        Assert.Empty(await Here.ProblemsAsync());
        Assert.Empty(await Source.ProblemsAsync());

        await Source.Admin.DeleteAclsAsync(AclFilter.Exactly(stays));
        await Source.Admin.DeleteAclsAsync(AclFilter.Exactly(ofGroup));
        await Here.Admin.DeleteAclsAsync(AclFilter.Exactly(moved));
        await Task.WhenAll(Here.UntilAclsAsync(), Source.UntilAclsAsync());
        await Source.Admin.DeleteTopicAsync("scratch");
        await Source.UntilComparedAsync();

        Assert.Null(Source.Node.Server.Image.FindTopic("scratch"));
        Assert.Empty(await Source.Admin.DescribeAclsAsync(new()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_ACL_that_is_revoked_in_production_does_not_come_home(bool isMirrorDeleted)
    {
        await StartMirroringAsync(Secured, Secured);
        var (early, late) = (Read("t") with { Principal = "User:early" }, Read("t"));
        await Source.Admin.CreateAclsAsync([early, late]);
        await PromoteAsync();
        await Here.Admin.DeleteAclsAsync(AclFilter.Exactly(early));
        if (isMirrorDeleted)
        {
            await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Delete));
        }

        await Source.MirrorAsync(Here, reverses: true);
        await Source.UntilComparedAsync();
        await Here.Admin.DeleteAclsAsync(AclFilter.Exactly(late));
        var report = await new Promotion(Source.LinkTo(Here), [], new()).RunAsync(Wait.Timeout());

        // Without the first mirror, nobody knows that the early one was ever in production.
        Assert.Equal(isMirrorDeleted ? [early] : [], await Source.Admin.DescribeAclsAsync(new()));
        Assert.Equal(isMirrorDeleted, report.Warnings.Any(warning => warning.Contains("User:early")));
    }

    [Fact]
    public async Task What_has_moved_here_keeps_its_rights_when_the_source_takes_them_away()
    {
        await StartMirroringAsync(Secured, Secured);
        await Task.WhenAll(Source.WriteAsync(1, "stays"), Source.CommitAsync(1));
        AclBinding[] moved = [Read("t"), Prefixed("t"), Read("g", AclResourceType.Group)];
        await Source.Admin.CreateAclsAsync([.. moved, Read("*"), Read("stays")]);
        await Here.UntilComparedAsync();
        await new Promotion(Here.LinkTo(Source), ["t"], new()).RunAsync(Wait.Timeout());

        await Source.Admin.DeleteAclsAsync(new());

        await Here.UntilAclsAsync([.. moved, Read("*")]);
        await Here.UntilComparedAsync();
        Assert.Contains($"'{Read("*")}'. It also covers local resources", Assert.Single(await Here.ProblemsAsync()));
    }

    [Fact]
    public async Task A_reversal_leaves_the_rights_of_what_has_never_moved()
    {
        await StartAsync(Secured, Secured);
        await Source.WriteAsync(1, "payments");
        await Source.CommitAsync(1, "payments");
        AclBinding[] stayed = [Prefixed("pay"), Read("g", AclResourceType.Group)];
        await Source.Admin.CreateAclsAsync([.. stayed, Read("t")]);
        await Here.MirrorAsync(Source, settings: Site.Quick with { Topics = "t" });
        await PromoteAsync();
        await Source.MirrorAsync(Here, reverses: true);
        await Source.UntilComparedAsync();

        await Here.Admin.DeleteAclsAsync(new());
        await Source.UntilComparedAsync();

        await Source.UntilAclsAsync(stayed);
    }

    [Fact]
    public async Task A_reversal_names_a_revoked_ACL_of_a_transactional_id_that_both_sides_may_use()
    {
        await StartAsync(Secured, Secured);
        await Here.WriteAsync(1, "migrated");
        await Source.MirrorAsync(Here, settings: Site.Quick with { Topics = "migrated" });
        await new Promotion(Source.LinkTo(Here), [], new()).RunAsync(Wait.Timeout());
        await Source.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Delete));
        await using var producer = new Producer(new() { BootstrapServers = Source.Address, TransactionalId = "tx" });
        await producer.InitTransactionsAsync();
        var right = Read("tx", AclResourceType.TransactionalId) with { Operation = AclOperation.Write };
        await Source.Admin.CreateAclsAsync([right]);
        await Here.MirrorAsync(Source, settings: Site.Quick with { Topics = "t" });
        await PromoteAsync();
        await Source.MirrorAsync(Here, reverses: true, Site.Quick with { Topics = "t" });
        await Source.UntilComparedAsync();

        await Here.Admin.DeleteAclsAsync(new());

        await Source.UntilProblemAsync($"'{right}'");
    }

    [Fact]
    public async Task What_another_mirror_has_moved_keeps_its_rights()
    {
        await StartAsync(Secured, Secured);
        await Task.WhenAll(Source.WriteAsync(1, "stays"), Source.CommitAsync(1));
        var moved = Read("g", AclResourceType.Group);
        await Source.Admin.CreateAclsAsync([moved, Read("stays")]);
        await Here.MirrorAsync(Source, settings: Site.Quick with { Topics = "stays" });
        await Here.UntilAclsAsync(moved, Read("stays"));
        var other = Here.LinkTo(Source) with { Name = "other" };
        await Here.Admin.AlterMirrorAsync(other.Name, new(MirrorAction.Create)
        {
            BootstrapServers = Source.Relay.Address,
            Notes = [(Site.Quick with { Topics = "t" }).ToNote()],
        });
        await new Promotion(other, [], new()).RunAsync(Wait.Timeout());
        await Here.UntilComparedAsync();

        await Source.Admin.DeleteAclsAsync(new());
        await Here.UntilComparedAsync();

        await Here.UntilAclsAsync(moved);
    }

    [Fact]
    public async Task Groups_that_cannot_be_read_hold_back_only_the_ACLs_on_groups()
    {
        await StartMirroringAsync(Secured, Secured);
        await Task.WhenAll(Source.WriteAsync(1, "stays"), Source.CommitAsync(1));
        await Source.Admin.CreateAclsAsync([Read("idle", AclResourceType.Group), Read("stays")]);
        await Here.UntilComparedAsync();
        await Here.FailOverAsync("t");
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));
        // A turn of the sync that began before the pause would revoke the ACLs itself. A restart ends it.
        await Here.Node.DisposeAsync();
        await Here.StartAsync(Secured);
        await Here.UntilCommittedAsync(1);
        var view = await Here.LinkTo(Source).LookAsync(Wait.Timeout());
        await Source.Admin.DeleteAclsAsync(new());
        Here.Relay.Hold((api, _) => api == ApiKey.OffsetFetch);
        await using var hasty = new AdminClient(
            new() { BootstrapServers = Here.Relay.Address, RequestTimeoutMs = 2_000, ApiTimeoutMs = 2_000 });

        var comparison =
            await new AclSync(Here.LinkTo(Source) with { Here = hasty }, _ => true).CompareAsync(view, Wait.Timeout());

        Assert.DoesNotContain(comparison.Differences, one => one.Text.Contains("idle"));
        Assert.StartsWith("the ACLs on groups wait", comparison.Differences[^1].Text);
        Assert.Equal([new(Read("stays"), false)], comparison.Differences.OfType<AclDifference>());
    }

    [Fact]
    public async Task A_ring_of_three_brings_nothing_back()
    {
        await StartMirroringAsync(Secured, Secured);
        await using var third = new Site();
        await third.StartAsync(Secured);
        await Source.Admin.CreateAclsAsync([Prefixed("x")]);
        await Here.UntilComparedAsync();
        await third.MirrorAsync(Here);
        await third.UntilComparedAsync();
        await Source.MirrorAsync(third);
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(MirrorAction.Pause));

        await Source.Admin.DeleteAclsAsync(new());
        await Source.Admin.DeleteTopicAsync("t");
        await Source.UntilComparedAsync();

        Assert.Empty(await Source.ProblemsAsync());
        Assert.Empty(await Source.Admin.DescribeAclsAsync(new()));
        Assert.Null(Source.Node.Server.Image.FindTopic("t"));
    }
}
