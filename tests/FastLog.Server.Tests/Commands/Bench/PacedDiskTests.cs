using FastLog.Server.Commands.Bench;

namespace FastLog.Server.Tests.Commands.Bench;

public sealed class PacedDiskTests
{
    [Fact]
    public void A_stall_counts_for_every_piece_that_was_due_and_the_next_writes_take_them_together()
    {
        var nowMs = 0.0;
        List<int> writes = [];

        var waitsMs = PacedDisk.Pace(8, writePiecesMax: 3, () => nowMs, () => nowMs = Math.Floor(nowMs) + 1, count =>
        {
            writes.Add(count);
            nowMs += writes.Count == 2 ? 4 : 0.25;
        });

        Assert.Equal([1, 1, 3, 1, 1, 1], writes);
        Assert.Equal([0.25, 4, 3.25, 2.25, 1.25, 0.5, 0.25, 0.25], waitsMs);
    }

    [Theory]
    [InlineData(0, 0)]
    [InlineData(50, 5)]
    public void Any_rate_has_a_latency_and_leaves_no_file(double megabytesPerSecond, int timeMs)
    {
        using var scratch = new ScratchDirectory();

        var disk = PacedDisk.Measure(scratch.Path, 100_000, megabytesPerSecond, timeMs, default);

        Assert.InRange(disk.P50Ms, double.Epsilon, disk.P99Ms);
        Assert.Empty(Directory.GetFileSystemEntries(scratch.Path));
    }
}
