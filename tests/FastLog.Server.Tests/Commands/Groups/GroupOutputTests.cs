using System.Text.Json;
using FastLog.Client;
using FastLog.Operations.Groups;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands.Groups;

public class GroupOutputTests
{
    private static readonly GroupMemberDescription Member =
        new("m-1", null, "app", "/10.0.0.1", 4, [new("orders", 0), new("orders", 2)], [new("orders", 0), new("orders", 2)]);

    private static readonly GroupLag Lag = new(
        new GroupDescription("billing", "consumer", "consumer", "Stable", "uniform", 4, 4, [Member]),
        [
            new(new("orders", 0), 90, 100, Member),
            new(new("orders", 1), 100, 60, null),
            new(new("orders", 2), null, 7, Member),
            new(new("gone", 0), 5, null, null),
        ]);

    [Fact]
    public void Lag_is_shown_where_both_ends_are_known()
    {
        Assert.Equal(
            $"""
            Group billing   state Stable   type consumer   assignor uniform   epoch 4   members 1   lag >=10   coordinator 2
              TOPIC   PARTITION  CURRENT  END  LAG  MEMBER  CLIENT  HOST       BEHIND
              orders          0       90  100   10  m-1     app     /10.0.0.1       -
              orders          1      100   60    0  -       -       -           0.0 s
              orders          2        -    7    -  m-1     app     /10.0.0.1       -
              gone            0        5    -    -  -       -       -               -
            The group's offset in orders-1 is 100, beyond the end of the log at 60.
              {Assert.Single(new GroupReport(Lag, null, 2, []).Findings).Advice}

            """.ReplaceLineEndings(),
            Shown(GroupView.Lag));
    }

    [Fact]
    public void Members_are_shown_with_what_they_own() => Assert.Contains(
        "m-1     -         app     /10.0.0.1      4           2  orders:0,2", Shown(GroupView.Members), StringComparison.Ordinal);

    [Fact]
    public void Members_of_a_streams_group_are_shown_with_their_tasks()
    {
        var thread = Member with { Streams = new("p-1", "host:7070", ["0_0", "0_2"], ["0_1"]) };
        var lag = Lag with { Group = Lag.Group with { Type = "streams", Members = [thread] } };
        var shown = new StringWriter();

        GroupOutput.Describe(new(lag, null, 2, []), GroupView.Members, isJson: false, shown);

        Assert.Contains(
            "m-1     p-1      app     /10.0.0.1  host:7070      4  0_0,0_2  0_1",
            shown.ToString(),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true, false, "orders-0 has stayed at 90 for at least 5 min, although client app")]
    [InlineData(true, true, true, "An open transaction holds the group up")]
    [InlineData(true, false, false, "No member of the group reads orders-0")]
    [InlineData(false, false, false, "The group has no members")]
    public void A_stall_is_shown_with_its_cause(bool hasMembers, bool hasOwner, bool isHidden, string cause)
    {
        var stalled =
            Lag.Partitions[0] with { Owner = hasOwner ? Member : null, Unread = new(90, 0, 600_000, isHidden) };
        var outlook = new GroupOutlook(LagTrend.Stalled)
        {
            StalledPartition = stalled.Partition,
            StalledMs = 300_000,
            OvertakenInMs = 7_200_000,
        };
        var lag = new GroupLag(Lag.Group with { Members = hasMembers ? [Member] : [] }, [stalled]);
        var shown = new StringWriter();

        GroupOutput.Describe(new(lag, outlook, 2, []), GroupView.Lag, isJson: false, shown);

        Assert.Matches($"10 min old: .*retention overtakes it in 2 h.\n.*{cause}", $"{shown}");
    }

    [Fact]
    public void An_expired_marker_is_no_loss_and_a_partition_without_a_commit_is_not_read()
    {
        var done = new PartitionLag(new("orders", 0), 99, 100, Member) { Unread = new(100, Expired: 1, 0, false) };

        var alone = GroupStanding.Of([done], "Stable");
        var both = GroupStanding.Of([done, Lag.Partitions[2]], "Stable").With(new(LagTrend.CaughtUp));

        Assert.Equal(("caught up", null, "no trend yet"), (alone.Label, alone.Forecast, both.Label));
    }

    [Theory]
    [InlineData(LagTrend.CaughtUp)]
    [InlineData(LagTrend.KeepingUp)]
    [InlineData(LagTrend.CatchingUp)]
    public void Good_news_that_leaves_a_partition_out_is_not_shown(LagTrend trend)
    {
        var told = new GroupOutlook(trend) { CaughtUpInMs = 5_000 };

        var beyond = GroupStanding.Of([Lag.Partitions[1]], "Stable").With(told);
        var unread = GroupStanding.Of([Lag.Partitions[0], Lag.Partitions[2]], "Stable").With(told);

        Assert.Equal(("beyond the end", "orders-1 ends before the committed offset"), (beyond.Label, beyond.Detail));
        Assert.Equal(("no trend yet", "7 unread without a commit"), (unread.Label, unread.Detail));
        Assert.Null(beyond.Forecast ?? unread.Forecast);
    }

    [Fact]
    public void Old_timestamps_on_records_that_came_since_the_broker_looked_are_no_delay()
    {
        var fresh = Lag.Partitions[0] with { Unread = new(90, 0, AgeMs: 86_400_000, false) };

        Assert.Equal("keeping up", GroupStanding.Of([fresh], "Stable").With(new(LagTrend.CaughtUp)).Label);
    }

    [Fact]
    public void A_partition_without_a_commit_counts_for_the_trend_but_not_for_lag_or_time_behind()
    {
        var done = new PartitionLag(new("orders", 0), 100, 100, Member);
        var unread = Lag.Partitions[2] with { Unread = new(3, Expired: 3, 600_000, false) };
        var outlook = new GroupOutlook(LagTrend.Stalled) { StalledPartition = unread.Partition, StalledMs = 95_000 };
        var report = new GroupReport(Lag with { Partitions = [done, unread] }, outlook, 2, []);

        Assert.Equal((0, 4, 0), (report.Lag.Total, report.Standing.Uncommitted, report.Standing.Expired));
        Assert.Equal(("stuck", 0, null), (report.Standing.Label, report.Standing.BehindMs, unread.BehindMs));
        Assert.Equal(
            "The group has committed no offset in orders-2, although client app on 10.0.0.1 has that partition. "
                + "Its log has 4 records, and new ones have waited 95 s.",
            Assert.Single(report.Findings).Reason);
    }

    [Theory]
    [InlineData("PreparingRebalance", "Trend: stuck, 42 unread without a commit.", 1)]
    [InlineData("Stable", "", 0)]
    public void A_rebalance_does_not_hide_a_partition_without_a_commit(string state, string verdict, int findingsCount)
    {
        var outlook = new GroupOutlook(LagTrend.Stalled) { WorstPartition = new("orders", 2), UncommittedRecords = 42 };
        var lag = new GroupLag(Lag.Group with { State = state }, [new(new("orders", 0), 100, 100, null)]);
        var report = new GroupReport(lag, outlook, 2, []);
        var shown = new StringWriter();

        GroupOutput.Describe(report, GroupView.Lag, isJson: false, shown);

        Assert.Equal(findingsCount == 0 ? "caught up" : "stuck", report.Standing.Label);
        Assert.Equal(verdict, $"{shown}".Split('\n').FirstOrDefault(line => line.StartsWith('T'), "").TrimEnd());
        Assert.Equal(findingsCount, report.Findings.Count(one => one.Reason.Contains("no offset in orders-2.")));
    }

    [Fact]
    public void A_share_group_is_never_said_to_lack_a_commit()
    {
        var unstarted = Lag.Partitions[2] with { IsShared = true };
        var lag = new GroupLag(Lag.Group with { Type = "share" }, [unstarted]);

        var report = new GroupReport(lag, new(LagTrend.Steady), 2, []);

        Assert.Equal((null, 0, null), (unstarted.Uncommitted, report.Standing.Uncommitted, report.Standing.Detail));
        Assert.Empty(report.Findings);
    }

    [Theory]
    [InlineData(0, "worst in orders-0", 0)]
    [InlineData(2, "7 unread without a commit", 1)]
    public void A_missing_commit_is_blamed_only_in_the_worst_partition(int worst, string detail, int findingsCount)
    {
        var told = new GroupOutlook(LagTrend.Steady) { WorstPartition = new("orders", worst), UncommittedRecords = 7 };

        var report = new GroupReport(Lag with { Partitions = [Lag.Partitions[0], Lag.Partitions[2]] }, told, 2, []);

        Assert.Equal((detail, findingsCount), (report.Standing.Detail, report.Findings.Count()));
    }

    [Theory]
    [InlineData(-350, "orders-0 more slowly than producers write: its lag there grows by 150 records", "few keys")]
    [InlineData(300, "reads more slowly than producers write: its lag grows by 300 records", "Add consumers")]
    public void A_partition_that_falls_behind_alone_is_named(double growth, string reason, string advice)
    {
        PartitionLag[] partitions = [Lag.Partitions[0], new(new("orders", 2), 80, 100, Member)];
        var outlook = new GroupOutlook(LagTrend.FallingBehind)
        {
            GrowthPerSecond = growth,
            WorstPartition = new("orders", 0),
            WorstGrowthPerSecond = 150,
        };
        var report = new GroupReport(Lag with { Partitions = partitions }, outlook, 2, []);

        var finding = Assert.Single(report.Findings);
        Assert.Contains(reason, finding.Reason);
        Assert.Contains(advice, finding.Advice);
        Assert.Equal("worst in orders-0", report.Standing.Detail);
    }

    [Fact]
    public void Endless_rebalances_are_blamed_on_why_members_go()
    {
        var joined = new GroupRebalance(0, RebalanceCause.Joined, 1, "m-1", "app", "/10.0.0.1", null);
        var outlook = new GroupOutlook(LagTrend.Steady) { KeepsRebalancing = true };
        var lag = Lag with { Partitions = [Lag.Partitions[0]] };
        var report = new GroupReport(lag, outlook, 2, [joined, joined with { Cause = RebalanceCause.TooSlow }, joined]);
        var shown = new StringWriter();

        GroupOutput.Describe(report, GroupView.Rebalances, isJson: false, shown);

        Assert.Contains("1970-01-01 00:00:00Z  m-1     client app on 10.0.0.1 joined", $"{shown}");
        Assert.Contains("max.poll.records", Assert.Single(report.Findings).Advice);
    }

    [Fact]
    public void The_state_is_one_line() => Assert.Single(Shown(GroupView.State).TrimEnd().Split('\n'));

    [Fact]
    public void Programs_get_everything_in_one_document()
    {
        var shown = new StringWriter();
        GroupOutput.Describe(new(Lag, null, 2, []), GroupView.State, isJson: true, shown);
        using var document = JsonDocument.Parse(shown.ToString());
        var partitions = document.RootElement.GetProperty("partitions");
        Assert.Equal(10, partitions[0].GetProperty("lag").GetInt64());
        Assert.Equal(JsonValueKind.Null, partitions[2].GetProperty("currentOffset").ValueKind);
        Assert.Equal("m-1", partitions[2].GetProperty("memberId").GetString());
        Assert.Equal(2, document.RootElement.GetProperty("members")[0].GetProperty("assignment").GetArrayLength());
    }

    [Fact]
    public void A_dry_run_says_so()
    {
        var shown = new StringWriter();
        GroupOutput.Reset(new GroupReset("g", false, 0, [new("t", 0, null, 5, "why")]), isJson: false, shown);
        Assert.Contains("t              0        -    5  why", shown.ToString(), StringComparison.Ordinal);
        Assert.Contains("nothing was changed: add --execute", shown.ToString(), StringComparison.Ordinal);
        GroupOutput.Reset(new GroupReset("g", false, 2, []), isJson: false, shown);
        Assert.Contains("nothing was changed: stop the group's members (2)", shown.ToString(), StringComparison.Ordinal);
    }

    private static string Shown(GroupView view)
    {
        var shown = new StringWriter();
        GroupOutput.Describe(new(Lag, null, 2, []), view, isJson: false, shown);
        return shown.ToString();
    }
}
