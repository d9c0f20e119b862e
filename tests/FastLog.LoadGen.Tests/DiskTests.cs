using FastLog.Load.Measuring;
using FastLog.LoadGen.Limits;
using FastLog.LoadGen.Running;
using FastLog.LoadGen.Targets;

namespace FastLog.LoadGen.Tests;

public sealed class DiskTests : IDisposable
{
    private readonly FreshFolder _folder = new(Path.GetTempPath());
    private readonly Target _broker = new("peer", "127.0.0.1:1", [Environment.ProcessId], IsPeer: true);
    private readonly Commentary _progress = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_device_counts_in_sectors_of_512_bytes()
    {
        File.WriteAllText(_folder.Below("stat"), "   1   2   3   4   5   6   1000   8   9   10   11\n");
        var counts = new BlockDevice(_folder.Below("stat")).Read();
        Assert.Equal(new DeviceCounts(512_000, 9, 10, null) { WritesCount = 5 }, counts);
        File.WriteAllText(_folder.Below("stat"), "1 2 3 4 5 6 1000 8 9 10 11 12 13 14 15 16 17\n");
        Assert.Equal(16, new BlockDevice(_folder.Below("stat")).Read().FlushesCount);
        Assert.Null(BlockDevice.Of("/proc"));
        Assert.Null(BlockDevice.Of(_folder.Below("missing")));
    }

    [Fact]
    public void A_disk_is_idle_when_it_has_no_work_and_had_next_to_none()
    {
        Assert.True(QuietDisk.BecomesIdle([(3, 0), (0, 100), (0, 104)]));
        Assert.False(QuietDisk.BecomesIdle([(0, 0), (0, 100), (0, 200)]));
        Assert.False(QuietDisk.BecomesIdle([(1, 0), (1, 0)]));
    }

    [Fact]
    public void The_sustained_rate_leaves_out_a_burst_at_the_start()
    {
        double[] syncedAtSeconds = [0.1, 0.2, 0.3, 0.4, 1, 3, 5];
        var rate = SustainedProbe.WritesPerSecond(
            [.. syncedAtSeconds.Select(TimeSpan.FromSeconds)], TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(4));
        Assert.Equal(0.5, rate, 9);
    }

    [Fact]
    public async Task A_deleted_topic_is_waited_for_until_its_folder_is_gone()
    {
        await using var held = File.Create(_folder.Below(".lock"));
        var partition = Directory.CreateDirectory(_folder.Below("t-1-0.abc-delete"));
        Directory.CreateDirectory(_folder.Below("t-10-0"));
        var waiting = new DeletedTopics(_progress, TimeSpan.FromMinutes(5)).WaitAsync(_broker, "t-1", default);
        Assert.False(waiting.IsCompleted);
        partition.Delete();
        await waiting;
        Assert.Empty(_progress.Notes);
    }

    [Fact]
    public async Task A_broker_that_keeps_deleted_topics_is_named()
    {
        await using var held = File.Create(_folder.Below(".lock"));
        Directory.CreateDirectory(_folder.Below("t-0.abc-delete"));
        await new DeletedTopics(_progress, TimeSpan.Zero).WaitAsync(_broker, "t", default);
        Assert.Contains("log.segment.delete.delay.ms", Assert.Single(_progress.Notes), StringComparison.Ordinal);
    }
}
