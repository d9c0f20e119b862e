namespace FastLog.Storage.Tests;

/// <summary>What a producer sends again after a crash is recognised, also when a new segment had just begun.</summary>
public sealed class ProducerReplayTests
{
    private const long Producer = 4000;

    private static byte[] Batch(int sequence) =>
        TestBatches.Make(text: $"{sequence}", producerId: Producer, producerEpoch: 0, baseSequence: sequence);

    private static LogStand WithoutSnapshotBehindOneBatch()
    {
        LogStand stand = new();
        stand.MustAppend(Batch(0));
        stand.Log.Roll();
        stand.Flush();
        stand.Files.DeleteFile(stand.LogPath(1, SegmentNames.Snapshot));
        return stand;
    }

    [Fact]
    public void A_snapshot_that_a_power_cut_took_is_made_again_before_the_batches_go()
    {
        LogStand stand = WithoutSnapshotBehindOneBatch();

        stand.Log.AdvanceLogStart(1);
        stand.CutPower(survival: 0);

        Assert.True(stand.Append(Batch(0)).IsDuplicate);
    }

    [Fact]
    public void A_log_that_rolls_after_all_its_records_were_deleted_keeps_its_producers()
    {
        LogStand stand = new();
        stand.MustAppend(Batch(0));
        stand.Flush();
        stand.Log.AdvanceLogStart(1);
        stand.Log.Roll();
        stand.Files.SyncDirectory(stand.Log.DirectoryPath);

        stand.CutPower(survival: 0);

        Assert.True(stand.Append(Batch(0)).IsDuplicate);
    }

    [Fact]
    public void A_log_that_starts_behind_an_upload_knows_its_producers_although_the_snapshot_was_lost()
    {
        LogStand leader = WithoutSnapshotBehindOneBatch();
        leader.MustAppend(Batch(1));
        LogStand follower = new();

        follower.Log.TruncateFullyAndStartAt(1, leader.Log.ProducerSnapshotAt(1));

        Assert.True(follower.Append(Batch(0)).IsDuplicate);
        Assert.False(follower.MustAppend(Batch(1)).IsDuplicate);
    }

    [Theory]
    [InlineData(7)]
    [InlineData(8)]
    [InlineData(10)]
    [InlineData(15)]
    [InlineData(17)]
    public void Five_batches_in_flight_are_known_again_after_a_kill_right_behind_a_roll(int batches)
    {
        LogStand stand = new(config: new LogConfig { SegmentBytes = 500 });
        for (int sequence = 0; sequence < batches; sequence++)
            stand.MustAppend(Batch(sequence));

        stand.Directory.WriteBehind();
        stand.Kill();

        for (int sequence = batches - 5; sequence < batches; sequence++)
        {
            AppendResult again = stand.Append(Batch(sequence));
            Assert.Equal((AppendError.None, true, (long)sequence), (again.Error, again.IsDuplicate, again.BaseOffset));
        }
        Assert.Equal(batches, stand.MustAppend(Batch(batches)).BaseOffset);
    }

    [Theory]
    [InlineData(0, 500)]
    [InlineData(3, 500)]
    [InlineData(100, 5_000)]
    [InlineData(300, 1 << 20)]
    public async Task Five_batches_in_flight_are_known_again_after_a_clean_stop(int othersBetween, int segmentBytes)
    {
        LogStand stand = new(config: new LogConfig { SegmentBytes = segmentBytes });
        List<long> offsets = [];
        for (int sequence = 0; sequence < 8; sequence++)
        {
            offsets.Add(stand.MustAppend(Batch(sequence)).BaseOffset);
            for (int other = 0; other < othersBetween; other++)
                stand.MustAppend(TestBatches.Make(3));
        }

        await stand.RestartCleanly();
        offsets.Add(stand.MustAppend(Batch(8)).BaseOffset);

        for (int sequence = 4; sequence < 9; sequence++)
        {
            AppendResult again = stand.Append(Batch(sequence));
            Assert.Equal((AppendError.None, true, offsets[sequence]), (again.Error, again.IsDuplicate, again.BaseOffset));
        }
        Assert.Equal(AppendError.OutOfOrderSequenceNumber, stand.Append(Batch(3)).Error);
        Assert.False(stand.MustAppend(Batch(9)).IsDuplicate);
    }

    [Fact]
    public async Task A_batch_before_the_first_that_a_log_has_of_its_producer_is_not_taken_for_stored()
    {
        LogStand stand = new();
        stand.MustAppend(TestBatches.Make(producerId: Producer + 1, producerEpoch: 0, baseSequence: 0));
        stand.MustAppend(Batch(1));

        await stand.RestartCleanly();

        Assert.Equal(AppendError.OutOfOrderSequenceNumber, stand.Append(Batch(0)).Error);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_look_for_earlier_batches_ends_among_many_segments_and_at_one_that_cannot_be_read(bool isUnreadable)
    {
        LogStand stand = new();
        for (int segment = 0; segment < 70; segment++)
        {
            stand.MustAppend(TestBatches.Make());
            stand.Log.Roll();
        }
        long offset = stand.MustAppend(Batch(7)).BaseOffset;
        stand.MustAppend(Batch(8));
        await stand.RestartCleanly();
        stand.Simulation!.Fault = (call, path) =>
            isUnreadable && call == "pread" && path == stand.LogPath(0, SegmentNames.Log) ? DiskException.InputOutputError : 0;

        AppendResult again = stand.Append(Batch(7));

        Assert.Equal((true, offset), (again.IsDuplicate, again.BaseOffset));
        Assert.Equal(isUnreadable, stand.Log.Damage.Offset is not null);
        Assert.False(stand.Directory.IsOffline);
    }

    // The places lie in the magic byte, the attributes, the producer's id (twice), its epoch and the sequence number.
    [Theory]
    [InlineData(16, 0)]
    [InlineData(22, 4)]
    [InlineData(43, 7)]
    [InlineData(50, 0)]
    [InlineData(52, 0)]
    [InlineData(56, 0)]
    public void A_damaged_header_that_a_replay_meets_is_left_out_until_it_is_repaired(int place, int bit)
    {
        foreach (bool isCut in (bool[])[false, true])
        {
            for (int damaged = 0; damaged < 4; damaged++)
            {
                LogStand stand = new(options: LogStand.WritingThrough with { CommitJournalBytes = 0 });
                for (int sequence = 0; sequence < 7; sequence++)
                {
                    if (sequence == 4)
                        stand.Log.Roll();
                    stand.MustAppend(Batch(sequence));
                }
                stand.Flush();
                stand.Directory.CheckpointRecoveryPoints();
                stand.Files.DeleteFile(stand.LogPath(4, SegmentNames.Snapshot));
                stand.Simulation!.FlipBit(stand.LogPath(0, SegmentNames.Log), damaged * Batch(0).Length + place, bit);

                if (isCut)
                    stand.Log.TruncateTo(6);
                else
                    stand.Kill();

                Assert.Equal([new(0, damaged, damaged + 1)], stand.Log.Repair.FindDamage());
                Assert.Equal((damaged, null), (stand.Log.Damage.UnreplayedOffset, stand.Log.Damage.DoubtedOffset));
            }
        }
    }

    [Fact]
    public void A_log_whose_beginning_is_gone_keeps_what_its_newest_snapshot_tells()
    {
        LogStand stand = new(config: new LogConfig { SegmentBytes = 500 });
        for (int sequence = 0; sequence < 13; sequence++)
            stand.MustAppend(Batch(sequence));
        stand.Flush();
        stand.Log.AdvanceLogStart(12);

        stand.Kill();

        Assert.True(stand.Append(Batch(12)).IsDuplicate);
        Assert.Equal(13, stand.MustAppend(Batch(13)).BaseOffset);
    }
}
