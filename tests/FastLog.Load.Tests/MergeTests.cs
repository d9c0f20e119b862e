using FastLog.Load.Merging;
using FastLog.Load.Results;
using static FastLog.Load.Tests.RunSamples;

namespace FastLog.Load.Tests;

public sealed class MergeTests
{
    private static readonly LoadResult First = Run(1_000);
    private static readonly LoadResult Second = Run(3_000) with { StartedAt = First.StartedAt.AddSeconds(0.5) };

    [Fact]
    public void Merged_percentiles_are_those_of_one_generator_that_saw_all_records()
    {
        var random = new Random(1);
        long[] fast = [.. Enumerable.Range(0, 20_000).Select(_ => random.NextInt64(2_000_000))];
        long[] slow = [.. Enumerable.Range(0, 300).Select(_ => random.NextInt64(9_000_000_000))];

        var merged = Merge(
            First with { AcknowledgementLatency = Latency(fast) },
            Second with { AcknowledgementLatency = Latency(slow) }).AcknowledgementLatency!;

        var all = Latency([.. fast, .. slow]);
        Assert.Equal(all.MeanMs, merged.MeanMs, 6);
        Assert.Equal(all, merged with { MeanMs = all.MeanMs });
    }

    [Fact]
    public void Counts_rates_and_clients_add_up_over_the_whole_span()
    {
        var merged = Merge(First.Paced(1_000), Second.Paced(3_000));

        Assert.Equal((240_000, 60.5), (merged.RecordsCount, merged.Measured.Seconds));
        Assert.Equal((4_000, 2), (merged.Conditions!.OfferedPerSecond, merged.Conditions.Producers!.Count));
        Assert.All(
            merged.Timeline.Skip(1).SkipLast(1), cell => Assert.Equal(4_000, cell.ProducedRecordsPerSecond, 1.0));
    }

    [Fact]
    public void Results_that_are_not_parts_of_one_load_are_refused()
    {
        (LoadResult Other, string Cause)[] cases =
        [
            (First, "are the same run"),
            (Second.On(cluster => cluster with { ClusterId = "two" }), "different clusters"),
            (Second.On(cluster => cluster with { ReplicasCount = 1 }), "differ in replicas"),
            (Second.Paced(3_000), "different loads"),
            (Second with { StartedAt = First.StartedAt.AddSeconds(70) }, "started 70 s apart"),
            (Second with { Measured = Second.Measured with { Seconds = 10 } }, "did not run equally long"),
            (Second with { Kind = LoadKind.Groups }, "is not a result of produce"),
            (Second with { Search = RateSearchTests.Search(_ => false) }, "is a result of sustain"),
            (Second with { Conditions = null }, "lacks its conditions"),
            (Second with { AcknowledgementLatency = Latency(1) with { Histogram = "gA==" } }, "damaged"),
            (Second with { AcknowledgementLatency = Latency(1) with { Histogram = "" } }, "does not match its count"),
            (Merge(First, Second), "already merged"),
        ];

        Assert.All(cases, one =>
            Assert.Contains(one.Cause, Assert.Throws<FormatException>(() => Merge(First, one.Other)).Message));
    }

    private static LoadResult Merge(params LoadResult[] results) => ResultMerge.Of(
        [.. results.Select(one => new Reports.NamedRun("run", ResultJson.ReadResult(ResultJson.Write(one, false))))]);
}
