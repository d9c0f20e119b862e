using FastLog.Client;
using FastLog.Operations.Mirrors;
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
            await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(Protocol.MirrorAction.Delete));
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
        Assert.Contains($"'{Read("*")}'. It also covers what lives here", Assert.Single(await Here.ProblemsAsync()));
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
        await Here.Admin.AlterMirrorAsync(Site.MirrorName, new(Protocol.MirrorAction.Pause));

        await Source.Admin.DeleteAclsAsync(new());
        await Source.Admin.DeleteTopicAsync("t");
        await Source.UntilComparedAsync();

        Assert.Empty(await Source.ProblemsAsync());
        Assert.Empty(await Source.Admin.DescribeAclsAsync(new()));
        Assert.Null(Source.Node.Server.Image.FindTopic("t"));
    }
}
