using FastLog.Client;
using FastLog.Operations.Groups;

namespace FastLog.WebConsole.Tests.Views;

public sealed class GroupStandingTests
{
    [Theory]
    [InlineData(0, "furthest behind in orders-1, worst trend in orders-0")]
    [InlineData(1, "worst in orders-1")]
    public void The_partition_that_gives_the_time_behind_is_named(int worst, string detail)
    {
        var told = new GroupOutlook(LagTrend.FallingBehind) { WorstPartition = new("orders", worst) };

        var standing = GroupStanding.Of([Behind(0, 1_200_000), Behind(1, 3_240_000)], "Stable").With(told);

        Assert.Equal((3_240_000, detail), (standing.BehindMs, standing.Detail));
    }

    [Theory]
    [InlineData(LagTrend.CaughtUp, "Empty", "not reading")]
    [InlineData(LagTrend.KeepingUp, "Empty", "not reading")]
    [InlineData(LagTrend.KeepingUp, "Stable", "keeping up")]
    public void A_queue_without_members_does_not_keep_up(LagTrend told, string state, string label)
    {
        var waiting = Behind(0, 1_000) with { IsShared = true, ShareLag = 70 };
        var unbegun = new PartitionLag(new("orders", 1), null, 70, null) { IsShared = true };

        Assert.Equal(label, GroupStanding.Of([waiting], state).With(new(told)).Label);
        Assert.Equal(label, GroupStanding.Of([waiting, unbegun], state).With(new(told)).Label);
    }

    [Fact]
    public void Nor_does_one_whose_last_worker_never_began_a_partition()
    {
        var done = new PartitionLag(new("orders", 0), 70, 70, null) { IsShared = true, ShareLag = 0 };
        var unbegun = new PartitionLag(new("orders", 1), null, 70, null) { IsShared = true };

        Assert.Equal("no trend yet", GroupStanding.Of([done, unbegun], "Empty").With(new(LagTrend.KeepingUp)).Label);
    }

    [Theory]
    [InlineData(LagTrend.CaughtUp, "no trend yet")]
    [InlineData(LagTrend.KeepingUp, "no trend yet")]
    [InlineData(LagTrend.CatchingUp, "no trend yet")]
    [InlineData(LagTrend.FallingBehind, "falling behind")]
    public void Only_bad_news_counts_while_a_leader_does_not_answer(LagTrend told, string label)
    {
        var silent = new PartitionLag(new("orders", 1), 0, null, null);

        Assert.Equal(label, GroupStanding.Of([Behind(0, 1_000), silent], "Stable").With(new(told)).Label);
    }

    private static PartitionLag Behind(int partition, long ageMs) =>
        new(new("orders", partition), 0, 70, null) { Unread = new(0, 0, ageMs, false) };
}
