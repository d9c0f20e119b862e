using FastLog.Load.Measuring;
using FastLog.LoadGen.Drivers.Paced;
using FastLog.LoadGen.Reports;
using FastLog.LoadGen.Results;
using FastLog.LoadGen.Scenarios;
using static FastLog.LoadGen.Results.KnownFigures;
using static FastLog.LoadGen.Tests.Samples;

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
    public void The_table_hides_no_overload_or_failure()
    {
        var text = TextOf(Whole(At50("rates", Carried(Own, 50), Carried("a", 13), Row("b") with { HasFailed = true })));

        Assert.Contains("| FastLog | 1000 B | 50 | 50.0 | 7.00 | |", text);
        Assert.Contains("| a | 1000 B | 50 | 13.0 | 7.00 | rate not kept |", text);
        Assert.Contains("| b | 1000 B | | | | FAILED |", text);
    }

    [Fact]
    public void The_chart_has_only_undisturbed_rates_that_were_kept()
    {
        Assert.Null(Chart(At50("rates", Carried(Own, 13)), At50("late", Carried(Own, 50))));
        Assert.Contains(Own, Chart(At50("rates", Carried(Own, 50))));

        static string? Chart(params ScenarioResult[] results) => new ReportCharts(Whole(results), []).Draw()["p99.svg"];
    }

    [Fact]
    public void Each_disturbance_and_three_calm_nodes_have_bystanders_unless_they_are_left_out()
    {
        Assert.All(
            Read("paced --cap 9").Scenarios,
            one => Assert.Equal(one.Disturbance != Disturbance.None || one.Name == "replicated", one.HasBystanders));
        Assert.DoesNotContain(
            Read("paced --cap 9 --no-bystanders").Scenarios, one => one.HasBystanders || one.Goals.Count > 0);
        Assert.Equal(9.4, Read("paced late --cap 250").Scenarios.Single().Goals[0].Bound, 6);
    }

    [Fact]
    public void Each_bystander_is_judged_by_itself()
    {
        var sample = new Sample
        {
            [BystanderKind.FiveBatches(125).Rate] = 4.8,
            [BystanderKind.Waiting.Rate] = 80,
            [BystanderKind.Transactions.Rate] = 30,
        };

        Assert.Equal(
            [Outcome.Reached, Outcome.NotReached, Outcome.Reached, Outcome.NotMeasured],
            Whole(At50("late-cold", Row(Own, sample))).Verdicts.Select(verdict => verdict.Outcome));
    }

    [Fact]
    public async Task A_waiting_client_counts_only_measured_steps_and_reports_a_failure()
    {
        var count = 0;
        WaitingClient client = null!;
        client = new(BystanderKind.Waiting, _ =>
        {
            if (++count == 3)
            {
                client.BeginMeasuring();
            }

            return count < 6 ? Task.CompletedTask : Task.FromException(new IOException());
        });

        await Assert.ThrowsAsync<IOException>(() => client.RunAsync(default, default));

        Assert.Equal((3L, 3L), (client.StepsCount, client.Latency.Count));
    }

    private static ScenarioResult At50(string name, params CaseResult[] cases) =>
        new(Read($"paced {name} --cap 125 --percent 40").Scenarios.Single()) { Cases = [.. cases] };

    private static CaseResult Carried(string name, double rate) =>
        Row(name, new Sample { [OfferedMegabytesPerSecond] = 50, [MegabytesPerSecond] = rate, [P99Ms] = 7 });
}
