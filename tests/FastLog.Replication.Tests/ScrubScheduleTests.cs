using FastLog.Configs;
using FastLog.Replication.Repair;

namespace FastLog.Replication.Tests;

public sealed class ScrubScheduleTests
{
    private const long Gigabyte = 1_000_000_000;
    private const long DayMs = 86_400_000;

    private static readonly ReplicationConfig Defaults = new();

    [Theory]
    [InlineData(1_000)]
    [InlineData(3_000)]
    public void A_pass_on_a_fast_disk_takes_half_of_the_period(long gigabytes)
    {
        var (tookMs, _) = RunPass(gigabytes * Gigabyte, _ => 1_000);

        Assert.Equal(0.5, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Theory]
    [InlineData(10, 20)]
    [InlineData(100, 20)]
    [InlineData(3_000, 350)]
    public void A_pass_that_has_time_takes_a_fiftieth_of_the_time_of_a_busy_disk(long gigabytes, int megabytesPerSecond)
    {
        var (tookMs, workedMs) = RunPass(gigabytes * Gigabyte, _ => megabytesPerSecond);

        Assert.Equal(0.02, workedMs / tookMs, tolerance: 0.001);
    }

    [Theory]
    [InlineData(300, 10)]
    [InlineData(3_000, 50)]
    [InlineData(10_000, 50)]
    public void A_pass_on_a_disk_that_is_always_busy_still_ends_in_its_period(long gigabytes, int megabytesPerSecond)
    {
        var (tookMs, _) = RunPass(gigabytes * Gigabyte, _ => megabytesPerSecond);

        Assert.Equal(0.8, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Fact]
    public void A_pass_reads_faster_again_when_the_disk_has_calmed_down()
    {
        var (tookMs, _) = RunPass(1_000 * Gigabyte, nowMs => nowMs < DayMs ? 20 : 1_000);

        Assert.InRange(tookMs / Defaults.ScrubPeriodMs, 0.52, 0.6);
    }

    [Theory]
    [InlineData(6 * DayMs, Gigabyte)]
    [InlineData(30 * DayMs, Gigabyte)]
    [InlineData(6 * DayMs, -Gigabyte)]
    [InlineData(-DayMs, Gigabyte)]
    public void A_late_pass_reads_at_the_highest_rate(long sinceBeganMs, long leftBytes)
    {
        var needed = ScrubSchedule.NeededBytesPerSecond(Defaults, sinceBeganMs, leftBytes);

        Assert.Equal(125, ScrubSchedule.DurationMs(4 << 20, tookMs: 100, bytesPerSecond: 1_000_000, needed));
    }

    [Fact]
    public void A_pass_makes_up_for_days_in_which_the_broker_was_down()
    {
        var (tookMs, _) = RunPass(1_000 * Gigabyte, _ => 1_000, downMs: 5 * DayMs);

        Assert.Equal(0.8, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Fact]
    public void A_pass_whose_logs_have_outgrown_its_plan_goes_on()
    {
        var needed = ScrubSchedule.NeededBytesPerSecond(Defaults, DayMs, leftBytes: -Gigabyte);

        Assert.Equal(2_000, ScrubSchedule.DurationMs(1_000_000, tookMs: 40, bytesPerSecond: 1_000_000, needed));
    }

    private static (double TookMs, double WorkedMs) RunPass(
        long totalBytes, Func<double, int> megabytesPerSecondAt, double downMs = 0)
    {
        var bytesPerSecond = ScrubSchedule.BytesPerSecond(Defaults, totalBytes);
        var stepBytes = ScrubSchedule.StepBytes(bytesPerSecond);
        var (nowMs, workedMs) = (downMs, 0.0);
        for (var leftBytes = totalBytes; leftBytes > 0; leftBytes -= stepBytes)
        {
            var tookMs = stepBytes / 1_000 / megabytesPerSecondAt(nowMs);
            var needed = ScrubSchedule.NeededBytesPerSecond(Defaults, (long)nowMs, leftBytes);
            nowMs += ScrubSchedule.DurationMs(stepBytes, tookMs, bytesPerSecond, needed);
            workedMs += tookMs;
        }

        return (nowMs, workedMs);
    }
}
