using FastLog.Operations.Moves;
using FastLog.Server.Commands.Moves;

namespace FastLog.Server.Tests.Commands.Moves;

public class MoveProgressTests
{
    [Fact]
    public void What_is_left_gets_less_at_a_rate()
    {
        var progress = new MoveProgress();
        progress.Add(1000, 3, 40 << 20);
        Assert.Equal("3 partitions left, 40.0 MiB to copy", progress.Text);
        progress.Add(3000, 1, 20 << 20);
        Assert.Equal("1 partition left, 20.0 MiB to copy, 10.0 MiB/s, 2.0 s to go", progress.Text);
    }

    [Fact]
    public void The_rate_is_that_of_late()
    {
        var progress = new MoveProgress();
        progress.Add(0, 1, 1000 << 20);
        progress.Add(60_000, 1, 10 << 20);
        progress.Add(61_000, 1, 5 << 20);
        Assert.Equal("1 partition left, 5.0 MiB to copy, 5.0 MiB/s, 1.0 s to go", progress.Text);
    }

    [Fact]
    public void A_partition_of_unknown_size_does_not_count_as_copied()
    {
        var unknown = new PartitionMove("t", 0, [1], [2], null);
        var known = unknown with { Partition = 1, CopyBytes = 1024 };
        var progress = new MoveProgress();
        progress.Add(0, 2, 1 << 30);
        progress.Add(1000, 2, new Reassignment(true, [unknown, known]).BytesToCopy());
        Assert.Equal("2 partitions left, an unknown amount to copy", progress.Text);
        Assert.Equal(1024, new Reassignment(true, [unknown with { Error = "it cannot move" }, known]).BytesToCopy());
    }

    [Fact]
    public void More_may_be_written_than_is_copied()
    {
        var progress = new MoveProgress();
        progress.Add(0, 1, 1024);
        progress.Add(1000, 1, 2048);
        Assert.Equal("1 partition left, 2.0 KiB to copy", progress.Text);
    }
}
