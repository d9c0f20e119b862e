using FastLog.Configs;
using FastLog.Platform.Sharing;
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
        var tookMs = RunPass(gigabytes * Gigabyte, _ => 1_000);

        Assert.Equal(0.5, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Theory]
    [InlineData(10, 20)]
    [InlineData(100, 20)]
    [InlineData(3_000, 350)]
    public void A_step_that_the_scheduler_held_back_brings_no_further_pause(long gigabytes, int megabytesPerSecond)
    {
        var calmMs = RunPass(gigabytes * Gigabyte, _ => 1_000);

        Assert.Equal(calmMs, RunPass(gigabytes * Gigabyte, _ => megabytesPerSecond));
    }

    [Theory]
    [InlineData(true, 250_000)]
    [InlineData(false, CopyService.BytesMax)]
    public void A_step_beside_commits_is_one_piece(bool hasCommits, int stepBytes)
    {
        var device = new DiskDevice(new ManualClock());
        device.Assume(new(125e6, 0));
        if (hasCommits)
        {
            device.NoteStep(device.Now, isJournal: true);
        }

        var pieceBytes = device.PieceBytesOf(BacklogKind.Scrubbing);

        Assert.Equal(stepBytes, ScrubSchedule.StepBytes(Defaults.ScrubBytesPerSecondMax, pieceBytes));
    }

    [Theory]
    [InlineData(320, 10)]
    [InlineData(3_000, 50)]
    [InlineData(10_000, 50)]
    public void A_pass_on_a_disk_that_is_always_busy_still_ends_in_its_period(long gigabytes, int megabytesPerSecond)
    {
        var tookMs = RunPass(gigabytes * Gigabyte, _ => megabytesPerSecond);

        Assert.Equal(0.5, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Fact]
    public void A_pass_reads_faster_again_when_the_disk_has_calmed_down()
    {
        var tookMs = RunPass(1_000 * Gigabyte, nowMs => nowMs < DayMs ? 2 : 1_000);

        Assert.InRange(tookMs / Defaults.ScrubPeriodMs, 0.52, 0.6);
    }

    [Theory]
    [InlineData(6 * DayMs, Gigabyte)]
    [InlineData(30 * DayMs, Gigabyte)]
    [InlineData(6 * DayMs, -Gigabyte)]
    [InlineData(-DayMs, Gigabyte)]
    public void A_late_pass_reads_at_the_highest_rate(long sinceBeganMs, long leftBytes)
    {
        var rate = ScrubSchedule.BytesPerSecond(Defaults, Gigabyte, leftBytes, sinceBeganMs);

        Assert.Equal(125, ScrubSchedule.DurationMs(4 << 20, rate));
    }

    [Fact]
    public void A_pass_makes_up_for_days_in_which_the_broker_was_down()
    {
        var tookMs = RunPass(1_000 * Gigabyte, _ => 1_000, downMs: 5 * DayMs);

        Assert.Equal(0.8, tookMs / Defaults.ScrubPeriodMs, tolerance: 0.01);
    }

    [Fact]
    public void A_pass_whose_logs_have_outgrown_its_plan_goes_on()
    {
        var rate = ScrubSchedule.BytesPerSecond(Defaults, Gigabyte, leftBytes: -Gigabyte, DayMs);

        Assert.Equal(1_000, ScrubSchedule.DurationMs(1 << 20, rate));
    }

    private static double RunPass(long totalBytes, Func<double, int> megabytesPerSecondAt, double downMs = 0)
    {
        const int StepBytes = CopyService.BytesMax;
        var nowMs = downMs;
        for (var leftBytes = totalBytes; leftBytes > 0; leftBytes -= StepBytes)
        {
            var rate = ScrubSchedule.BytesPerSecond(Defaults, totalBytes, leftBytes, (long)nowMs);
            nowMs += Math.Max(StepBytes / 1e3 / megabytesPerSecondAt(nowMs), ScrubSchedule.DurationMs(StepBytes, rate));
        }

        return nowMs;
    }
}
