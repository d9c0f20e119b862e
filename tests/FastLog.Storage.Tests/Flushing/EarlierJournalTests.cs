using System.IO.Compression;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The journal that release 0176be7 left when it was killed: 30 records each for t-0 and t-1.</summary>
public sealed class EarlierJournalTests
{
    private const string JournalPath = "/data/commit-journal";

    private readonly SimulatedFileSystem _disk = new(seed: 1);

    public EarlierJournalTests()
    {
        foreach (var folder in (string[])["/data/t-0", "/data/t-1"])
        {
            _disk.CreateDirectory(folder);
            _disk.WriteAll(SegmentNames.PathOf(folder, 0, SegmentNames.Log), []);
        }

        using var packed = GetType().Assembly.GetManifestResourceStream("journal-without-receipts.gz")!;
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        unpacked.CopyTo(bytes);
        _disk.WriteAll(JournalPath, bytes.ToArray());
    }

    [Fact]
    public void It_is_replayed() => Assert.Equal([30, 30], Open().Select(log => LogStand.ReadAll(log).Count));

    [Fact]
    public void A_flipped_bit_and_the_loss_of_its_newest_header_cost_nothing()
    {
        _disk.FlipBit(JournalPath, PositionOf("amount=0.0005"u8), 5);
        _disk.Zero(JournalPath, 0, 512);

        Assert.Equal([30, 30], Open().Select(log => LogStand.ReadAll(log).Count));
    }

    [Fact]
    public void A_lost_entry_becomes_a_damaged_range()
    {
        _disk.Zero(JournalPath, PositionOf("amount=0.0005"u8), 10);

        var logs = Open();

        Assert.Equal([new DamagedRange(0, 5, 6)], logs[0].Repair.FindDamage());
        Assert.Equal((24, 30), (LogStand.ReadAll(logs[0], 6).Count, LogStand.ReadAll(logs[1]).Count));
    }

    [Fact]
    public void A_torn_last_round_is_no_damage()
    {
        _disk.Zero(JournalPath, PositionOf("amount=0.0029"u8), 10);

        Assert.Equal([29, 30], Open().Select(log => LogStand.ReadAll(log).Count));
    }

    private int PositionOf(ReadOnlySpan<byte> value) => _disk.ReadAll(JournalPath).AsSpan().IndexOf(value);

    private PartitionLog[] Open()
    {
        var directory = new LogStand(_disk, logs: 0).Directory;
        return [.. Enumerable.Range(0, 2).Select(i => directory.CreateOrOpen(new("t", i), LogStand.TopicId, new()))];
    }
}
