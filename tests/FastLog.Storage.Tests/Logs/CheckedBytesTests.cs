namespace FastLog.Storage.Tests;

/// <summary>A log has ten batches that are too old to be trusted.</summary>
public sealed class CheckedBytesTests
{
    private readonly LogStand _stand = new(options: LogStand.WritingThrough);
    private readonly byte[] _written;

    public CheckedBytesTests()
    {
        for (var i = 0; i < 10; i++)
        {
            _stand.MustAppend(TestBatches.Make(1, new string('v', 100_000)));
        }

        _written = LogStand.Take(Read())!;
        _stand.Clock.Advance(2 * VerifiedBytes.TrustMs);
    }

    private int ReadsCount => _stand.Simulation!.Steps.GetValueOrDefault("pread");

    [Fact]
    public void One_read_serves_the_check_and_the_send()
    {
        var before = ReadsCount;
        using var kept = Load();
        var read = Read();
        using var lease = read.Lease;

        Assert.Equal(_written, kept.Of(read).ToArray());
        // The others look up the first header. A check by itself takes sixteen.
        Assert.InRange(ReadsCount - before, 1, 3);
    }

    [Fact]
    public void Damaged_bytes_are_not_kept()
    {
        var path = Path.Combine(_stand.Log.DirectoryPath, "00000000000000000000.log");
        _stand.Simulation!.FlipBit(path, 550_000, 0);
        using var kept = Load();
        var read = Read();
        using var lease = read.Lease;

        Assert.Equal((5, true), (read.NextOffset, kept.Of(read).IsEmpty));
    }

    [Fact]
    public void Bytes_from_before_a_cut_are_not_served()
    {
        using var kept = Load();
        _stand.Log.TruncateTo(9);
        _stand.MustAppend(TestBatches.Make(1, new string('w', 100_000)));
        var read = Read();
        using var lease = read.Lease;

        Assert.True(kept.Of(read).IsEmpty);
    }

    private CheckedBytes Load() => _stand.Log.Load(0, int.MaxValue, long.MaxValue, atLeastOneBatch: true);

    private ReadResult Read() => _stand.Log.Read(0, int.MaxValue, long.MaxValue, atLeastOneBatch: true);
}
