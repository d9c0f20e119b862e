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
            """
            Group billing   state Stable   type consumer   assignor uniform   epoch 4   members 1   lag 10   coordinator 2
              TOPIC   PARTITION  CURRENT  END  LAG  MEMBER  CLIENT  HOST       BEHIND
              orders          0       90  100   10  m-1     app     /10.0.0.1       -
              orders          1      100   60    0  -       -       -           0.0 s
              orders          2        -    7    -  m-1     app     /10.0.0.1       -
              gone            0        5    -    -  -       -       -               -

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

    [Fact]
    public void Endless_rebalances_are_blamed_on_why_members_go()
    {
        var joined = new GroupRebalance(0, RebalanceCause.Joined, 1, "m-1", "app", "/10.0.0.1", null);
        var outlook = new GroupOutlook(LagTrend.Steady) { KeepsRebalancing = true };
        var report = new GroupReport(Lag, outlook, 2, [joined, joined with { Cause = RebalanceCause.TooSlow }, joined]);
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
