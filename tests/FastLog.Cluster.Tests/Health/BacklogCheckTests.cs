using FastLog.Cluster.Health;
using FastLog.Platform.Sharing;

namespace FastLog.Cluster.Tests.Health;

/// <summary>What health says of backlogs.</summary>
public sealed class BacklogCheckTests
{
    private static readonly Backlog Uploads = new(BacklogKind.Uploads)
    {
        SizeInBytes = 1_200_000_000,
        GrowingSeconds = 240,
        LastingGrowth = 5e6,
        Urgency = 2,
        IsHarmNear = true,
    };

    [Fact]
    public void A_warning_says_how_fast_a_backlog_grows_when_it_does_harm_and_what_helps()
    {
        var check = BacklogCheck.Of(Uploads, "/data of broker 1", roomBytes: 90_000_000_000);

        Assert.Equal(("upload-backlog", HealthStatus.Warning), (check.Name, check.Status));
        Assert.Equal(
            "in /data of broker 1, uploads fall behind: the backlog is 1,200 MB, and has grown by 5.0 MB/s for 4 min. "
                + "At this rate the disk is full in 5 hours. The work waits for the disk",
            check.Reason);
        Assert.Contains("log.flush.journal.dir", check.Advice, StringComparison.Ordinal);
        Assert.Equal(check, AilmentCheck.Of(check.Name, check.Reason));
    }

    [Theory]
    [InlineData(nameof(BacklogKind.Uploads), 59, 2, false)]
    [InlineData(nameof(BacklogKind.Uploads), 60, 0, true)]
    [InlineData(nameof(BacklogKind.Consumers), 60, 1, true)]
    [InlineData(nameof(BacklogKind.Consumers), 60, 0, false)]
    public void A_backlog_counts_after_a_minute_and_that_of_consumers_only_if_the_disk_holds_them_back(
        string name, int seconds, int urgency, bool isNamed)
    {
        var kind = Enum.Parse<BacklogKind>(name);
        var backlog = Uploads with { Kind = kind, GrowingSeconds = seconds, Urgency = urgency };

        Assert.Equal(isNamed, BacklogCheck.KeepsGrowing(backlog));
    }

    // Retention takes no turns at the disk, and so never gets urgent.
    [Theory]
    [InlineData(nameof(BacklogKind.Retention), "The work waits for the disk")]
    [InlineData(nameof(BacklogKind.Uploads), "The disk is not what holds it back")]
    public void Without_urgency_only_retention_waits_for_the_disk(string kind, string cause)
    {
        var backlog = Uploads with { Kind = Enum.Parse<BacklogKind>(kind), Urgency = 0 };

        Assert.EndsWith(cause, BacklogCheck.Of(backlog, "/data", roomBytes: null).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void Without_harm_a_warning_says_that_producers_go_first() => Assert.EndsWith(
        "waits for the disk, where producers go first",
        BacklogCheck.Of(Uploads with { Urgency = 1, IsHarmNear = false }, "/data", roomBytes: null).Reason,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(0, "in 5 hours. The throttle some.rate holds it to 2.0 MB/s")]
    [InlineData(2, "The work waits for the disk. The throttle some.rate holds it to 2.0 MB/s")]
    public void A_warning_names_the_throttle_that_holds_the_work_back(int urgency, string end)
    {
        var throttle = new Throttle(BacklogKind.Uploads, "some.rate", 2e6, "its uploads");

        var check = BacklogCheck.Of(Uploads with { Urgency = urgency }, "/data", 90_000_000_000, throttle);

        Assert.EndsWith(end, check.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_backlog_that_the_disk_does_in_a_moment_gets_no_warning() =>
        Assert.False(BacklogCheck.KeepsGrowing(Uploads with { SizeInBytes = 240_000, LastingGrowth = 1_000 }));

    [Fact]
    public void Health_does_not_say_that_uploads_keep_up_while_their_backlog_grows()
    {
        var facts = new NodeFacts(1, ControllerId: 1, [], new(1, 100))
        {
            IsBroker = true,
            Uploads = new(1, Problem: null, [("t-0", 1_000)]),
        };
        var warning = BacklogCheck.Of(Uploads, "/data", roomBytes: null);

        Assert.Contains(HealthReport.Of(facts).Checks, check => check.Name == "remote-storage");

        var checks = HealthReport.Of(facts with { Backlogs = [warning] }).Checks;
        Assert.Contains(warning, checks);
        Assert.DoesNotContain(checks, check => check.Name == "remote-storage");
    }
}
