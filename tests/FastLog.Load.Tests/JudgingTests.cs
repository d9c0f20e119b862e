using FastLog.Load.Judging;
using FastLog.Load.Loads;
using FastLog.Load.Sustaining;
using static FastLog.Load.Tests.RunSamples;

namespace FastLog.Load.Tests;

public sealed class JudgingTests
{
    private static readonly DateTimeOffset Noon = new(2027, 1, 31, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData(false, 9, 9, 9, 9, 9)]
    [InlineData(true, 9, 9, 9, 9, 9, 9)]
    [InlineData(true, 1, 50, 51, 50, 5, 52)]
    [InlineData(false, 50, 53, 56, 59, 62, 65)]
    [InlineData(false, 90, 90, 90, 90, 40, 40)]
    public void Figures_are_level_when_they_have_no_trend(bool isLevel, params int[] rounds) =>
        Assert.Equal(isLevel, Levelling.IsLevel([.. rounds.Select(round => (double)round)]));

    [Theory]
    [InlineData(false, 0, 0)]
    [InlineData(false, 31, 32, 31, 31, 32, 31)]
    [InlineData(false, 31, 31, 20, 2)]
    [InlineData(true, 31, 20, 7, 2, 3)]
    public void A_broker_has_compiled_when_its_compiler_stays_nearly_idle(bool hasCompiled, params int[] percents) =>
        Assert.Equal(hasCompiled, Levelling.HasCompiled([.. percents.Select(percent => percent / 100.0)]));

    [Theory]
    [InlineData(3.8, 0, "it used 3.8 of its 4 cores")]
    [InlineData(0.5, 3.3, "short of cores")]
    [InlineData(1, 0, "a whole core for each thread")]
    public void A_busy_generator_is_named_as_the_limit(double own, double others, string reason) =>
        Assert.Contains(reason, GeneratorLimit.Of(Run() with { Measured = Used(own, others) }));

    [Fact]
    public void Late_records_are_the_generators_fault_unless_the_cluster_pushed_back()
    {
        Assert.Null(GeneratorLimit.Of(Run()));
        Assert.Null(GeneratorLimit.Of(Run(latencyMs: 50).Paced(1_000, lateMs: 5)));
        Assert.Null(GeneratorLimit.Of(Run(latencyMs: 50).Paced(1_000, lateMs: 40, refusals: 1)));
        Assert.Contains("40 ms late", GeneratorLimit.Of(Run(latencyMs: 50).Paced(1_000, lateMs: 40)));
    }

    [Fact]
    public void A_run_warns_of_a_missed_rate_and_of_missing_replicas()
    {
        Assert.Empty(RunWarnings.Of(Run().Paced(1_000)));
        Assert.StartsWith("Only 1,000 of the offered 2,000", RunWarnings.Of(Run().Paced(2_000)).Single());
        Assert.StartsWith("2 partitions", RunWarnings.Of(Run().On(c => c with { UnderReplicatedCount = 2 })).Single());
    }

    [Theory]
    [InlineData(162, true)]
    [InlineData(603, false)]
    [InlineData(0, false)]
    public void A_search_warns_when_a_much_higher_rate_did_better_than_its_limit(double higherP99Ms, bool warns)
    {
        RateStep[] steps =
        [
            new() { OfferedRecordsPerSecond = 127_000, P99Ms = higherP99Ms, Failure = "too slow" },
            new() { OfferedRecordsPerSecond = 15_900, P99Ms = 520, Failure = "too slow" },
            new() { OfferedRecordsPerSecond = 15_200, P99Ms = 49, IsConfirmation = true },
        ];

        var warnings = RunWarnings.Of(Run() with { Search = new(50, steps) });

        Assert.Equal(warns, warnings.Any(warning => warning.Contains("A stall")));
    }

    [Theory]
    [InlineData("soon", "is not a time")]
    [InlineData("2027-01-31T12:30:00+01:00", "not within the next 24 hours")]
    [InlineData("2028-01-31T12:30:00", "not within the next 24 hours")]
    public void A_joint_start_must_be_in_the_near_future(string text, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => JointStart.Parse(text, Noon)).Message);

    [Theory]
    [InlineData("2027-01-31T12:30:00", 60)]
    [InlineData("2027-01-31T12:00:30", 27)]
    [InlineData("2027-01-31T12:00:01", 0)]
    public void A_warm_up_ends_before_the_joint_start(string start, int seconds) => Assert.Equal(
        TimeSpan.FromSeconds(seconds), JointStart.Fit(TimeSpan.FromMinutes(1), JointStart.Parse(start, Noon), Noon));

    [Fact]
    public async Task A_generator_waits_for_the_start_and_fails_when_it_has_missed_it()
    {
        using var stop = new CancellationTokenSource();
        Assert.False(JointStart.WaitAsync(DateTimeOffset.UtcNow.AddHours(9), stop.Token).IsCompleted);
        await stop.CancelAsync();
        await Assert.ThrowsAsync<LoadFailedException>(() => JointStart.WaitAsync(DateTimeOffset.UnixEpoch, default));
    }
}
