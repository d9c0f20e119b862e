using FastLog.Load.Judging;
using FastLog.Load.Sustaining;
using static FastLog.Load.Tests.RunSamples;

namespace FastLog.Load.Tests;

public sealed class RateSearchTests
{
    [Theory]
    [InlineData(2_000)]
    [InlineData(24_000)]
    [InlineData(61_234)]
    [InlineData(99_999)]
    [InlineData(170_000)]
    public void The_search_ends_within_five_percent_below_the_limit(double limit)
    {
        var found = Search(step => step.OfferedRecordsPerSecond <= limit);

        Assert.InRange(found.SustainedRecordsPerSecond!.Value, limit / 1.05, limit);
        Assert.False(found.IsCapped);
    }

    [Fact]
    public void A_stall_at_a_low_rate_does_not_end_the_search() => Assert.Equal(
        75_000, Search(step => step.OfferedRecordsPerSecond is > 25_000 and <= 75_000).SustainedRecordsPerSecond);

    [Fact]
    public void A_rate_that_holds_only_briefly_is_not_sustained() => Assert.Equal(
        54_000,
        Search(step => step.OfferedRecordsPerSecond <= (step.IsConfirmation ? 60_000 : 75_000))
            .SustainedRecordsPerSecond);

    [Fact]
    public void Without_a_confirmation_there_is_no_rate()
    {
        Assert.Null(Search(_ => false).SustainedRecordsPerSecond);
        Assert.Null(Search(step => !step.IsConfirmation).SustainedRecordsPerSecond);
    }

    [Fact]
    public void The_users_bound_is_never_exceeded()
    {
        var found = Search(_ => true, rateMax: 123_456);

        Assert.Equal((123_456, true), (found.SustainedRecordsPerSecond, found.IsCapped));
        Assert.Equal(123_456, found.Steps.Max(step => step.OfferedRecordsPerSecond));
    }

    [Theory]
    [InlineData(10_000, 10.01, 10.02, 4_000, null)]
    [InlineData(9_850, 10.01, 10.02, 5, null)]
    [InlineData(9_000, 10.01, 10.02, 5, "producers fell behind")]
    [InlineData(10_000, 11, 11, 1_000, "producers fell behind")]
    [InlineData(10_000, 10.01, 11, 1_000, "consumers fell behind")]
    [InlineData(10_000, 10.01, 10.02, 5_001, "p99 above 5,000 ms")]
    public void A_rate_holds_when_nobody_falls_behind_and_the_p99_is_met(
        long count, double producedSeconds, double consumedSeconds, long p99Ms, string? failure)
    {
        var result = Run() with
        {
            Produced = Flow(count, producedSeconds),
            Consumed = Flow(count, consumedSeconds),
            EndToEndLatency = Latency(p99Ms * 1_000_000),
        };

        var step = new RateStep { OfferedRecordsPerSecond = 1_000 }.Judge(result, TimeSpan.FromSeconds(10), 5_000);

        Assert.Equal(failure, step.Failure);
    }

    // A character is a second in which records came in time (.), late (a digit), or not at all (_).
    [Theory]
    [InlineData("...5......", true)]
    [InlineData("..__93....", true)]
    [InlineData(".......__9", true)]
    [InlineData("......1234", false)]
    [InlineData("......123_", false)]
    [InlineData(".5.....4..", false)]
    [InlineData(".3454323..", false)]
    [InlineData("__________", false)]
    public void One_stall_is_distinguished_from_overload(string seconds, bool isStall)
    {
        var result = Run() with
        {
            Consumed = Flow(60_000, 60),
            EndToEndLatency = Latency(900_000_000),
            Timeline = [.. Run().Timeline.Zip(seconds, (sample, mark) => mark == '_' ? sample : sample with
            {
                ConsumedRecordsCount = 1_000,
                EndToEndLatency = Latency(mark == '.' ? 1_000_000 : (mark - '0') * 100_000_000L),
            })],
        };
        var (step, time) = (new RateStep { OfferedRecordsPerSecond = 1_000 }, TimeSpan.FromSeconds(60));

        Assert.Equal(isStall, step.Judge(result, time, 50).StallMs is not null);
        Assert.Null(step.Judge(result with { Quota = "producer_byte_rate" }, time, 50).StallMs);
    }

    [Fact]
    public void A_trial_that_one_stall_spoiled_is_repeated_and_reported()
    {
        var found = SearchWithStalls(step => step is { OfferedRecordsPerSecond: 75_000, IsRetry: false });

        Assert.Equal(75_000, found.SustainedRecordsPerSecond);
        Assert.StartsWith("The search repeated 2 trials", RunWarnings.Of(Run() with { Search = found }).Single());
    }

    [Fact]
    public void A_cluster_that_keeps_stalling_is_not_tried_until_it_passes()
    {
        var found = SearchWithStalls(step => step.IsConfirmation);

        Assert.Null(found.SustainedRecordsPerSecond);
        Assert.Equal(RateSearch.RetriesMax, found.Steps.Count(step => step.IsRetry));
    }

    internal static SearchSummary Search(Func<RateStep, bool> holds, double rateMax = double.MaxValue)
    {
        var steps = new List<RateStep>();
        while (new RateSearch(Peak: 100_000, rateMax).Next(steps) is { } step)
        {
            steps.Add(holds(step) ? step with { P99Ms = 9 } : step with { P99Ms = 90, Failure = "too slow" });
            Assert.True(steps.Count <= RateSearch.ShortStepsMax + RateSearch.ConfirmationsMax);
        }

        return new(50, steps);
    }

    private static SearchSummary SearchWithStalls(Func<RateStep, bool> stalls)
    {
        var steps = new List<RateStep>();
        while (new RateSearch(Peak: 100_000, double.MaxValue).Next(steps) is { } step)
        {
            steps.Add(stalls(step) ? step with { Failure = "too slow", StallMs = 900 }
                : step.OfferedRecordsPerSecond > 75_000 ? step with { Failure = "too slow" }
                : step);
        }

        return new(50, steps);
    }
}
