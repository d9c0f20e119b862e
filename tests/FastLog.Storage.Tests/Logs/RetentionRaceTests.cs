using FastLog.Platform.Sharing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Logs;

/// <summary>When retention will overtake a consumer that the disk holds back.</summary>
public sealed class RetentionRaceTests
{
    private static readonly byte[] Batch = TestBatches.Make(1, new string('v', 1_000));

    [Theory]
    [InlineData(0.001, 470)]
    [InlineData(0, double.PositiveInfinity)]
    [InlineData(-0.001, double.PositiveInfinity)]
    public void The_time_left_follows_from_how_fast_the_lead_shrinks(double sharePerSecond, double secondsLeft) =>
        Assert.Equal(secondsLeft, Run(30, second => (second, 0.5 + (sharePerSecond * second))).SecondsLeft, 0.001);

    [Fact]
    public void A_few_seconds_say_nothing_about_the_rate() =>
        Assert.Equal(double.PositiveInfinity, Run(9, second => (second, 0.9 + (0.01 * second))).SecondsLeft);

    [Fact]
    public void A_consumer_that_reads_a_partition_in_turns_loses_no_ground_between_them()
    {
        for (var seconds = 1; seconds < 60; seconds++)
        {
            var race = Run(seconds, second => (second / 7, 0.9 + (0.01 * (second % 7))));
            Assert.Equal(double.PositiveInfinity, race.SecondsLeft);
        }
    }

    [Fact]
    public void A_consumer_that_gets_few_turns_loses_ground() =>
        Assert.Equal(10, Run(50, second => (second / 40, 0.5 + (0.01 * second))).SecondsLeft, 0.001);

    [Fact]
    public void A_consumer_that_has_left_is_in_no_danger() =>
        Assert.Equal(double.PositiveInfinity, Run(30, second => (0, 0.9 + (0.001 * second))).SecondsLeft);

    [Fact]
    public void A_newcomer_that_is_further_back_is_not_taken_for_a_fall() => Assert.Equal(
        double.PositiveInfinity, Run(30, second => second < 25 ? (100 + second, 0.1) : (second, 0.9)).SecondsLeft);

    [Theory]
    [InlineData(true, 1_000, -1, 1, 1_880)]
    [InlineData(true, -1, 1_000, 1, 880)]
    [InlineData(true, 1_000, 1_000, 2, double.PositiveInfinity)]
    [InlineData(true, -1, -1, 1, double.PositiveInfinity)]
    [InlineData(false, 1_000, 1_000, 1, double.PositiveInfinity)]
    public void A_log_that_gets_two_batches_a_second_tells_it_by_time_and_by_size(
        bool isHeldBack, long retentionSeconds, long retentionBatches, int readPerSecond, double secondsLeft)
    {
        var stand = new LogStand();
        var (late, measured) = (stand.Log.Late, 0.0);
        Enumerable.Range(0, 100).ToList().ForEach(_ => Append(stand));
        for (var second = 1; second <= 20; second++)
        {
            Append(stand);
            Append(stand);
            var offset = second * readPerSecond;
            late.NoteMiss(BacklogKind.Consumers, offset);
            if (isHeldBack)
            {
                late.NoteHeldBack(offset);
            }

            measured = late.MeasureSecondsToLoss(1000 * retentionSeconds, Batch.Length * retentionBatches);
            late.NoteRead(offset, offset + readPerSecond);
        }

        Assert.Equal(secondsLeft, measured, tolerance: 20);
    }

    private static void Append(LogStand stand)
    {
        stand.Clock.Advance(500);
        stand.MustAppend(TestBatches.Make(1, new string('v', 1_000), stand.Clock.NowMs));
    }

    private static RetentionRace Run(int seconds, Func<int, (long Offset, double UsedShare)> at) =>
        Enumerable.Range(0, seconds + 1).Aggregate(
            default(RetentionRace), (race, second) => race.After(new(second, at(second).Offset, at(second).UsedShare)));
}
