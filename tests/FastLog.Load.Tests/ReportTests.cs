using FastLog.Load.Reports;
using FastLog.Load.Results;
using static FastLog.Load.Tests.RunSamples;

namespace FastLog.Load.Tests;

public sealed class ReportTests
{
    [Fact]
    public void The_headline_ranks_runs_only_by_what_they_have_in_common()
    {
        var capped = Run().Paced(1_000) with { Search = RateSearchTests.Search(_ => true, rateMax: 1_000) };
        var retreated = Searched(67_500) with
        {
            Search = RateSearchTests.Search(step => step.OfferedRecordsPerSecond < (step.IsConfirmation ? 75e3 : 76e3)),
        };
        (LoadResult A, LoadResult B, string Headline)[] cases =
        [
            (Run(1_000), Run(2_500), "b was faster: it handled 2.5 times the rate of a."),
            (Run(1_000), Run(1_050), "b and a were about equally fast"),
            (Run(2_000), Run() with { BytesCount = 1L << 40 }, "a moved more records a second, but b more bytes."),
            (Run().Paced(1_000), Run(latencyMs: 20).Paced(1_000), "a was faster: at the same pace its p99"),
            (Run(500).Paced(1_000), Run(latencyMs: 20).Paced(1_000), "b was faster: it handled 2.0 times"),
            (Run().Paced(1_000), Run(2_000).Paced(2_000), "These runs were offered different rates"),
            (Run(), Run().Paced(1_000), "These runs measured different things"),
            (Searched(75_000), Searched(25_000), "a was faster: it sustained 3.0 times the rate of b with p99"),
            (Searched(0), Searched(25_000), "Only b reached any rate"),
            (Searched(75_000), retreated, "a and b are too close to rank"),
            (Searched(0), Searched(0), "No run reached any rate"),
            (Searched(75_000), capped, "The search did not reach the limit of b"),
            (capped, capped, "The search did not reach the limit of a or b"),
        ];

        Assert.All(cases, one => Assert.StartsWith(one.Headline, Finding.Headline(Pair(one.A, one.B))));
    }

    [Fact]
    public void The_headline_weighs_stalls_latency_and_quotas()
    {
        var stalled = Run() with { AcknowledgementLatency = Latency(5_000_000) with { MaxMs = 3_000 } };
        (LoadResult A, LoadResult B, string Headline)[] cases =
        [
            (Run().Paced(1_000), Run(930, 13_000).Paced(1_000), "^a was faster: .* but b had a p99 latency of 13,000"),
            (Run(930).Paced(1_000), Run().Paced(1_000), "^b was faster: .* but a fell behind"),
            (Run(930).Paced(1_000), Run(1_000, 50).Paced(1_000), "^No run was clearly faster"),
            (stalled, Run(950), "^b was faster: .* but a stalled for 3,000 ms"),
            (stalled.Paced(1_000), Run().Paced(1_000), "^b was faster: .* but a stalled"),
            (stalled, Run(500), "^a was faster: .* But a stalled"),
            (stalled, stalled, "^a and b were about equally fast"),
            (Read(pauseSeconds: 4), Read(pauseSeconds: 0), "^b was faster: .* but a stalled for 4,000 ms"),
            (Run(), Run(10) with { Quota = "producer_byte_rate" }, "^A quota held b back"),
        ];

        Assert.All(cases, one => Assert.Matches(one.Headline, Finding.Headline(Pair(one.A, one.B))));
        Assert.Matches("^b was faster: at the same pace .* c fell behind", Finding.Headline(
            [.. Pair(Run(1_000, 8).Paced(1_000), Run().Paced(1_000)), new("c", Run(500).Paced(1_000))]));

        static LoadResult Read(int pauseSeconds) => Run() with
        {
            AcknowledgementLatency = null,
            Timeline = [.. Run().Timeline.Select((one, at) =>
                one with { ConsumedRecordsCount = at < pauseSeconds ? 0 : 1 })],
        };
    }

    [Fact]
    public void Records_with_acks_0_are_called_sent()
    {
        var run = Run().Paced(2_000);
        var producers = run.Conditions!.Producers! with { Acks = "0" };
        var sent = run with { Conditions = run.Conditions with { Producers = producers, Cluster = null } };

        Assert.DoesNotContain("acknowledg", ReportPage.Render([new("a", sent)]));
        Assert.DoesNotContain(ResultColumns.All, column =>
            column.Head.StartsWith("ack", StringComparison.Ordinal) && column.Show(sent) != ResultColumns.Nothing);
        Assert.StartsWith("a only sent its records", Finding.Headline(Pair(sent, run)));
        Assert.StartsWith("Only some of these runs used acks=0", Finding.Headline(
            Pair(sent with { EndToEndLatency = Latency(1_000) }, run with { EndToEndLatency = Latency(9_000) })));
    }

    [Fact]
    public void A_pause_at_the_end_is_a_stall_if_records_were_left()
    {
        var read = Run() with
        {
            AcknowledgementLatency = null,
            Timeline = [.. Run().Timeline.Select((one, at) => one with { ConsumedRecordsCount = at < 56 ? 1 : 0 })],
        };

        Assert.EndsWith("It stalled for 4,000 ms.", Finding.Of(new("a", read with { HasBacklog = true })));
        Assert.DoesNotContain("stalled", Finding.Of(new("a", read)));
    }

    [Fact]
    public void Other_settings_get_a_warning_and_another_address_does_not()
    {
        var other = Run().On(cluster => cluster with { ClusterId = "two", BootstrapServers = "two:1", Topic = "t" });
        var weaker = other.On(cluster => cluster with { ReplicasCount = 1, FlushMessages = $"{long.MaxValue}" });

        Assert.Empty(ReportRows.Differences(Pair(Run(), other)));
        Assert.Collection(
            ReportRows.Differences(Pair(Run(), weaker)),
            line => Assert.StartsWith("Replicas: “3” for a, “1” for b.", line),
            line => Assert.Contains("can lose acknowledged records", line));
    }

    [Fact]
    public void Tiered_storage_on_one_side_gets_a_warning()
    {
        var tiered = Run().On(cluster => cluster with { IsTiered = true });

        Assert.StartsWith("Tiered storage: ", ReportRows.Differences(Pair(Run(), tiered)).Single());
    }

    [Fact]
    public void Unknown_conditions_do_not_pass_as_equal()
    {
        var silent = Run().On(cluster => cluster with { FlushMessages = null });

        Assert.StartsWith("Syncs to disk: “unknown”", ReportRows.Differences(Pair(silent, silent)).Single());
        Assert.Contains("older", ReportRows.Differences(Pair(Run(), Run() with { Conditions = null })).Single());
    }

    [Fact]
    public void The_page_has_all_charts_loads_nothing_and_shows_names_as_text()
    {
        const string Markup = "<script>";
        var marked = Searched(25_000).On(cluster => cluster with { ClusterId = Markup }) with { Command = Markup };

        var page = ReportPage.Render([new("a", Searched(75_000)), new(Markup, marked)]);

        Assert.All(
            ["against offered rate", "by percentile", "Rate over time", "Latency over time", "p99.99", "&lt;script"],
            part => Assert.Contains(part, page));
        Assert.DoesNotMatch(@"<script|src=|href=|url\(|@import|NaN|Infinity", page);
    }

    [Fact]
    public void The_last_rate_of_a_failed_search_is_marked_as_not_sustained()
    {
        var failed = Searched(1_000) with { Search = RateSearchTests.Search(_ => false) };

        Assert.Equal(["25,000", "1,000 (not sustained)"], ReportRows.Figures(Pair(Searched(25_000), failed))[0].Cells);
    }

    [Fact]
    public void The_summary_and_the_tables_of_a_search_show_one_rate_beside_the_record_size()
    {
        var result = Run(24_000) with { Search = Searched(25_000).Search };
        var columns = ResultColumns.All.ToDictionary(column => column.Head, column => column.Show(result));
        string[] expected = ["25,000", "100 bytes", "2.5"];

        Assert.Contains("sustained 25,000 records a second (each 100 bytes, 2.5 MB/s)", Finding.Of(new("a", result)));
        Assert.Equal(expected, new[] { columns["records/s"], columns["size of each"], columns["MB/s"] });
        Assert.Equal(expected, ReportRows.Figures([new("a", result)]).Take(3).Select(row => row.Cells[0]));
    }

    [Fact]
    public void A_record_size_that_was_not_chosen_is_called_an_average() =>
        Assert.Contains("(each 100 bytes on average, ", Finding.Of(new("a", Run() with { Conditions = null })));

    [Fact]
    public void Fixed_rates_on_one_cluster_form_one_line() =>
        Assert.Contains(">a, b<", RunCharts.LatencyAgainstRate(Pair(Run().Paced(1_000), Run(2_000).Paced(2_000))));

    [Theory]
    [InlineData("x/one.json", "x/two.json", "one|two")]
    [InlineData("x/one.json", "y/one.json", "x/one.json|y/one.json")]
    [InlineData("one.json", "one.json", "one (1)|one (2)")]
    public void Runs_get_distinct_names(string first, string second, string names) =>
        Assert.Equal(names.Split('|'), NamedRun.OfAll([(first, Run()), (second, Run())]).Select(run => run.Name));

    private static NamedRun[] Pair(LoadResult a, LoadResult b) => [new("a", a), new("b", b)];

    private static LoadResult Searched(long limit) =>
        Run(limit).Paced(limit) with { Search = RateSearchTests.Search(step => step.OfferedRecordsPerSecond <= limit) };
}
