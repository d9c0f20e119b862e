using FastLog.Records;

namespace FastLog.Storage.Tests.Repair;

/// <summary>Eight batches were synced in their segment, and the broker crashed before a checkpoint said so.</summary>
public sealed class FlippedHeaderTests
{
    private static int BatchBytes => TestBatches.Make().Length;

    [Theory]
    [InlineData(RecordBatchHeader.BaseOffsetOffset, sizeof(long))]
    [InlineData(RecordBatchHeader.BatchLengthOffset, sizeof(int))]
    [InlineData(RecordBatchHeader.MagicOffset, 1)]
    public void A_flipped_bit_that_no_crc_covers_costs_only_its_batch(int field, int fieldBytes)
    {
        for (var bit = 0; bit < 8 * fieldBytes; bit++)
        {
            var stand = CrashAndFlip((3 * BatchBytes) + field + (bit / 8), bit % 8);

            stand.Start();
            stand.CutPower(survival: 0);

            Assert.Equal((bit, 8), (bit, stand.Log.LogEndOffset));
            Assert.Equal([new(0, 3, 4)], stand.Log.Repair.FindDamage());
            Assert.Equal(4, stand.ReadAll(4).Count);
        }
    }

    [Fact]
    public void In_the_last_batch_it_is_a_short_end()
    {
        var stand = CrashAndFlip((7 * BatchBytes) + RecordBatchHeader.MagicOffset, 0);

        Assert.Equal(new LogRemains(0, 7, 8), Assert.Throws<LogCorruptException>(stand.Start).Remains);
    }

    [Fact]
    public void A_last_header_that_begins_with_zeros_is_a_torn_write()
    {
        var stand = CrashAndFlip((4 * BatchBytes) + 7, 2, count: 5);

        stand.Start();

        Assert.Equal((4, null), (stand.Log.LogEndOffset, stand.Log.Damage.Offset));
    }

    private static LogStand CrashAndFlip(int position, int bit, int count = 8)
    {
        var stand = new LogStand(options: LogStand.WritingThrough with { CommitJournalBytes = 0 });
        for (var offset = 0; offset < count; offset++)
        {
            stand.MustAppend(TestBatches.Make());
        }

        stand.Flush();
        stand.Simulation!.Kill();
        stand.Simulation.FlipBit(stand.LogPath(0, SegmentNames.Log), position, bit);
        return stand;
    }
}
