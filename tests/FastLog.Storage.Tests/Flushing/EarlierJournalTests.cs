using System.IO.Compression;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The journals that releases 0176be7 and 0.8.0 left when they were killed: 30 records each for t-0 and t-1.
/// </summary>
public sealed class EarlierJournalTests
{
    private const string JournalPath = "/data/commit-journal";
    private const string WithoutReceipts = "journal-without-receipts.gz";
    private const string WithoutOverlap = "journal-of-0.8.0.gz";

    private readonly SimulatedFileSystem _disk = new(seed: 1);

    public EarlierJournalTests()
    {
        foreach (var folder in (string[])["/data/t-0", "/data/t-1"])
        {
            _disk.CreateDirectory(folder);
            _disk.WriteAll(SegmentNames.PathOf(folder, 0, SegmentNames.Log), []);
        }
    }

    [Theory]
    [InlineData(WithoutReceipts)]
    [InlineData(WithoutOverlap)]
    public void It_is_replayed(string name)
    {
        Unpack(name);

        Assert.Equal([30, 30], Open().Select(log => LogStand.ReadAll(log).Count));
    }

    [Theory]
    [InlineData(WithoutReceipts)]
    [InlineData(WithoutOverlap)]
    public void A_flipped_bit_and_the_loss_of_its_newest_header_cost_nothing(string name)
    {
        Unpack(name);
        _disk.FlipBit(JournalPath, PositionOf("amount=0.0005"u8), 5);
        _disk.Zero(JournalPath, 0, 512);

        Assert.Equal([30, 30], Open().Select(log => LogStand.ReadAll(log).Count));
    }

    [Theory]
    [InlineData(WithoutReceipts)]
    [InlineData(WithoutOverlap)]
    public void A_lost_entry_becomes_a_damaged_range(string name)
    {
        Unpack(name);
        _disk.Zero(JournalPath, PositionOf("amount=0.0005"u8), 10);

        var logs = Open();

        Assert.Equal([new DamagedRange(0, 5, 6)], logs[0].Repair.FindDamage());
        Assert.Equal((24, 30), (LogStand.ReadAll(logs[0], 6).Count, LogStand.ReadAll(logs[1]).Count));
    }

    [Fact]
    public void A_torn_last_round_is_no_damage()
    {
        Unpack(WithoutReceipts);
        _disk.Zero(JournalPath, PositionOf("amount=0.0029"u8), 10);

        Assert.Equal([29, 30], Open().Select(log => LogStand.ReadAll(log).Count));
    }

    private void Unpack(string name)
    {
        using var packed = GetType().Assembly.GetManifestResourceStream(name)!;
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        unpacked.CopyTo(bytes);
        _disk.WriteAll(JournalPath, bytes.ToArray());
    }

    private int PositionOf(ReadOnlySpan<byte> value) => _disk.ReadAll(JournalPath).AsSpan().IndexOf(value);

    private PartitionLog[] Open()
    {
        var directory = new LogStand(_disk, logs: 0).Directory;
        return [.. Enumerable.Range(0, 2).Select(i => directory.CreateOrOpen(new("t", i), LogStand.TopicId, new()))];
    }
}
