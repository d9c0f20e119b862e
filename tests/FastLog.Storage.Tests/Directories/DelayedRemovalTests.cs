using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Directories;

public sealed class DelayedRemovalTests
{
    [Theory]
    [InlineData(0, false, 0)]
    [InlineData(100, true, 0)]
    [InlineData(100, false, 57)]
    public void Only_a_slow_disk_with_room_spreads_its_deletions(int deleteMs, bool isFull, int leftCount)
    {
        var (disk, clock) = (new LogStand(logs: 0).Simulation!, new ManualClock());
        using var removal = new DelayedRemoval(
            new("test") { StartsThreads = false }, disk, clock, NullLogger.Instance, () => isFull);
        var paths = Enumerable.Range(0, 60).Select(number => $"/data/{number}.deleted").ToList();
        foreach (var path in paths)
        {
            disk.WriteAll(path, "old"u8);
            removal.Add(path, delayMs: 0, sizeInBytes: 3);
        }

        disk.Fault = (call, _) =>
        {
            clock.NowMs += call == "unlink" ? deleteMs : 0;
            return 0;
        };

        clock.Advance(1_000);
        Assert.Equal(leftCount, paths.Count(disk.FileExists));

        clock.Advance(2_000);
        Assert.Equal(3 * paths.Count(disk.FileExists), removal.OverdueBytes);

        clock.Advance(27_000);
        Assert.DoesNotContain(paths, disk.FileExists);
    }
}
