using FastLog.Platform;

namespace FastLog.Storage.Tests.Disk;

/// <summary>How background work shares a device of 100 MB/s with commits.</summary>
public sealed class DiskSharesTests
{
    private const int PieceBytes = 400_000;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly DiskClass[] Background = [DiskClass.Replica, DiskClass.Consumer, DiskClass.Maintenance];

    private readonly DiskShares _shares = new() { BytesPerSecond = 100e6 };

    [Theory]
    [InlineData(10, 1, 90)]
    [InlineData(60, 1, 40)]
    [InlineData(40, 3, 20)]
    [InlineData(100, 1, 10)]
    [InlineData(100, 3, 10)]
    public void Classes_take_turns_at_what_is_left_and_keep_a_minimum(int committed, int classesCount, int megabytes)
    {
        var (schedule, kinds) = (new DiskSchedule<int>(runningMax: 1), Background[..classesCount]);
        var bytes = kinds.ToDictionary(kind => kind, _ => 0.0);
        Array.ForEach(kinds, kind => schedule.Add(kind, PieceBytes));
        for (var now = 0.0; now < 10; now += 0.001)
        {
            _shares.NoteCommit(now);
            _shares.ChargeDevice(committed * 1000, now);
            while (schedule.Next(kind => TimeSpan.FromSeconds(_shares.WaitOf(kind, now))) is (var due, { Ticks: 0 }))
            {
                bytes[due] += schedule.Begin(due);
                _shares.ChargeDevice(PieceBytes, now);
                _shares.ChargeClass(due, PieceBytes, now);
                schedule.End(due);
                schedule.Add(due, PieceBytes);
            }
        }

        Assert.All(bytes.Values, sum => Assert.Equal(megabytes, sum / 10e6, tolerance: 0.5));
    }

    [Theory]
    [InlineData(100e6, 0.5, 0.4)]
    [InlineData(100e6, 1.5, 0)]
    [InlineData(0, 0.5, 0)]
    public void A_wait_is_bounded_and_needs_a_known_limit_and_recent_commits(double limit, double now, double wait)
    {
        _shares.BytesPerSecond = limit;
        _shares.NoteCommit(now: 0);

        _shares.ChargeDevice(int.MaxValue, now);
        _shares.ChargeClass(DiskClass.Consumer, int.MaxValue, now);

        Assert.Equal(wait, _shares.WaitOf(DiskClass.Consumer, now), tolerance: 1e-9);
    }

    [Fact]
    public async Task The_executor_holds_back_only_the_class_that_has_had_its_share()
    {
        var clock = new ManualClock();
        var disk = BusyDisk(clock);
        disk.Device.CountReads(DiskClass.Consumer, int.MaxValue, isQueued: true);

        var read = disk.RunAsync(DiskClass.Consumer, () => { });
        foreach (var kind in Enum.GetValues<DiskClass>().Except([DiskClass.Consumer]))
        {
            await disk.RunAsync(kind, () => { }).WaitAsync(Patience);
        }

        Assert.False(read.IsCompleted);
        Assert.True(SpinWait.SpinUntil(() => !clock.RunNext(clock.NowMs + 100) && read.IsCompleted, Patience));
        disk.Close();
    }

    [Fact]
    public async Task Compaction_cannot_use_up_the_minimum_of_retention_and_checkpoints()
    {
        var disk = BusyDisk(new ManualClock());

        disk.Device.CountReads(DiskClass.Maintenance, int.MaxValue);

        Assert.NotEqual(TimeSpan.Zero, disk.Device.WaitOf(DiskClass.Maintenance));
        await disk.RunAsync(DiskClass.Maintenance, () => { }).WaitAsync(Patience);
        disk.Close();
    }

    private static DiskExecutor BusyDisk(ManualClock clock)
    {
        var disk = new DiskExecutor("/data") { Device = new(clock) };
        disk.Device.Assume(new(100e6, 3_000));
        disk.Device.NoteCommit(seconds: 0.001);
        return disk;
    }
}
