using FastLog.Load.Measuring;
using FastLog.LoadGen.Paced;
using FastLog.LoadGen.Suite.Targets;

namespace FastLog.LoadGen.Tests;

public sealed class PacedTests
{
    [Fact]
    public void A_stall_counts_for_every_request_that_was_due_in_the_measured_time()
    {
        var latency = new LatencyHistogram();
        var timetable = new Timetable(firstNs: 100, intervalNs: 10, latency);

        timetable.Settle(2, nowNs: 112, measuredFromNs: 110);
        timetable.Settle(timetable.DueCountAt(155), nowNs: 155, measuredFromNs: 110);

        Assert.Equal((5L, 2L, 35L), (latency.Count, latency.Min, latency.Max));
        Assert.Equal((100L, 110L), (timetable.NextAfter(99), timetable.NextAfter(100)));
    }

    [Fact]
    public void The_table_has_two_columns_for_a_peer_and_hides_no_overload_or_failure()
    {
        var kafka = Contender.Of(PeerOption.Parse("Kafka=127.0.0.1:1")).ToList();
        var late = Run("FastLog", 30) with { Scenario = PacedScenario.Late, HasCaughtUp = false, CatchUpRate = 20 };
        PacedResult[] runs =
        [
            Run("FastLog", 90), Run("FastLog", 5), Run("FastLog", 7), Run(kafka[0].Name, 6),
            Run(kafka[0].Name, 0) with { Failure = "gone" }, Run(kafka[1].Name, 900) with { Carried = 13 }, late,
        ];

        Assert.Equal([false, true], kafka.Select(one => one.IsToldToSync));
        Assert.Equal(
            """
            | p50 / p99 in ms | FastLog | Kafka, defaults | Kafka, flush.messages=1 |
            | --- | --: | --: | --: |
            | 50 MB/s, one node | 2.0 / 7.0 | FAILED | 2.0 / 900; only 13.0 MB/s |
            | 50 MB/s, a late consumer | 2.0 / 30; still behind at 20 MB/s |  |  |

            """,
            PacedReport.Table(runs));
    }

    [Fact]
    public void The_chart_has_only_undisturbed_rates_that_were_kept()
    {
        PacedResult[] others = [Run("a", 9) with { Carried = 13 }, Run("b", 9) with { Scenario = PacedScenario.Late }];

        Assert.Null(PacedReport.Chart(others, "a disk"));
        Assert.Contains("FastLog", PacedReport.Chart([Run("FastLog", 7), .. others], "a disk"));
    }

    [Theory]
    [InlineData("--percent 0")]
    [InlineData("--percent half")]
    [InlineData("--seconds 0")]
    [InlineData("--scenario other")]
    public void Bad_options_are_refused(string line) => Assert.NotEmpty(PacedCommand.Create().Parse(line).Errors);

    private static PacedResult Run(string contender, double p99Ms) =>
        new(PacedScenario.Rates, 50, contender) { Carried = 50, P50Ms = 2, P99Ms = p99Ms };
}
