using FastLog.Platform;
using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>
/// When the planner takes a load for more than its device carries, and what a queue means then. Both copies of 45 MB/s
/// just fit this device.
/// </summary>
public sealed class OverLimitTests
{
    private const int RoundMs = 10;
    private const int QuickMs = 1;
    private const int LogBytes = 20_000;
    private const int BurstBytes = 2_500_000;

    private readonly ManualClock _clock = new();
    private readonly DiskDevice _device;
    private readonly CommitPlanning _planning;
    private DiskClass[] _busyClasses = [];
    private int _nowMs;

    public OverLimitTests()
    {
        _device = new(_clock);
        _device.Assume(new(100e6, 10_000));
        _planning = new(PlannerScale.Real, _device);
        Run(megabytesPerSecond: 2);
    }

    [Theory]
    [InlineData(44, false)]
    [InlineData(48, true)]
    public void Bytes_are_saved_before_any_commit_has_queued(int megabytesPerSecond, bool saves)
    {
        Run(megabytesPerSecond);

        Assert.Equal(saves ? 1 : 0, Run(megabytesPerSecond));
    }

    [Theory]
    [InlineData(40, BurstBytes, false)]
    [InlineData(40, 3 * BurstBytes, true)]
    [InlineData(2, BurstBytes, true)]
    public void A_steady_load_earns_credit_for_a_burst_in_proportion(int megabytesPerSecond, int burstBytes, bool saves)
    {
        Run(megabytesPerSecond);

        Assert.Equal(saves, SavesAfter(burstBytes));
    }

    [Fact]
    public void A_queue_below_the_limit_only_uses_up_the_credit()
    {
        Run(megabytesPerSecond: 40);

        Assert.Equal(0, Run(megabytesPerSecond: 40, stepMs: RoundMs));
        Assert.True(SavesAfter(BurstBytes));
    }

    [Theory]
    [InlineData(RoundMs, true)]
    [InlineData(QuickMs, false)]
    public void A_lower_rate_ends_the_saving_only_if_commits_do_not_queue(int stepMs, bool saves)
    {
        Run(megabytesPerSecond: 60);
        Run(megabytesPerSecond: 30, stepMs);

        Assert.Equal(saves ? 1 : 0, Run(megabytesPerSecond: 30, stepMs));
    }

    // The scheduler makes up for 5 ms of idle time.
    [Theory]
    [InlineData(60, 100, 45)]
    [InlineData(60, QuickMs, 0)]
    [InlineData(40, 100, 0)]
    public void A_queue_over_the_limit_costs_readers_half_its_time(int megabytesPerSecond, int stepMs, double waitMs)
    {
        Run(megabytesPerSecond);
        _device.Charge(DiskClass.Consumer, int.MaxValue);

        RunRound(LogBytes, stepMs);

        Assert.Equal(waitMs, _device.WaitOf(DiskClass.Consumer).TotalMilliseconds, tolerance: 1);
    }

    [Fact]
    public void A_queue_over_the_limit_leaves_readers_their_minimum()
    {
        Run(megabytesPerSecond: 60);

        RunRound(LogBytes, stepMs: 100);

        Assert.Equal(TimeSpan.Zero, _device.WaitOf(DiskClass.Consumer));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    public void The_planner_makes_room_for_each_minimum_that_is_used(int classesCount, bool saves)
    {
        _busyClasses = new[] { DiskClass.Consumer, DiskClass.Maintenance }[..classesCount];
        Run(megabytesPerSecond: 44);
        Assert.Equal(saves ? 1 : 0, Run(megabytesPerSecond: 44));

        _busyClasses = [];
        Run(megabytesPerSecond: 40);
        Assert.Equal(0, Run(megabytesPerSecond: 44));
    }

    private bool SavesAfter(int burstBytes)
    {
        RunRound(burstBytes, QuickMs);
        return RunRound(20 * LogBytes, QuickMs);
    }

    /// <summary>Runs a load for two seconds, and returns the share of its rounds that saved bytes.</summary>
    private double Run(int megabytesPerSecond, int stepMs = QuickMs) => Enumerable.Range(0, 2_000 / RoundMs)
        .Average(_ => RunRound(megabytesPerSecond * 1_000 * RoundMs, stepMs) ? 1 : 0);

    /// <returns>Whether a log went to its segment.</returns>
    private bool RunRound(int sizeInBytes, int stepMs)
    {
        var (began, saves) = (_nowMs / 1000.0, false);
        Array.ForEach(_busyClasses, kind => _device.Charge(kind, 10_000 * RoundMs));
        _planning.BeginRound(writesTwice: true);
        for (var log = 0; log < sizeInBytes / LogBytes; log++)
        {
            saves |= !_planning.ChoosesJournal(LogBytes, mayUseJournal: true);
        }

        _planning.NoteStep(began, Pass(stepMs), isJournal: true);
        _planning.Advance(Pass(Math.Max(0, RoundMs - stepMs)), isBusy: true);
        return saves;
    }

    private double Pass(int ms)
    {
        _clock.Advance(TimeSpan.FromMilliseconds(ms));
        _nowMs += ms;
        return _nowMs / 1000.0;
    }
}
