using System.Text;

namespace FastLog.Storage.Tests;

/// <summary>A log of three segments with two records each notices what it lacks, and keeps all the rest.</summary>
public sealed class RepairTests
{
    private const int NoSpace = 28;

    private readonly LogStand _stand = new(options: LogStand.OptionsOf(hasJournal: false));

    public RepairTests()
    {
        for (var offset = 0; offset < 6; offset++)
        {
            if (offset is 2 or 4)
            {
                _stand.Log.Roll();
            }

            _stand.MustAppend(TestBatches.Make(1, "v" + offset), leaderEpoch: offset / 2);
        }

        _stand.Flush();
        _stand.Directory.BrokerEpoch = 7;
        _stand.Directory.CheckpointHighWatermarks([new(LogStand.Partition, 6)]);
    }

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private int BatchBytes => (int)Disk.FileLength(Segment(0)) / 2;

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void A_log_that_ends_below_its_high_watermark_is_not_opened_nor_cut(int tornBytes)
    {
        Disk.Kill();
        Disk.Shorten(Segment(4), BatchBytes + tornBytes);

        Assert.Throws<LogCorruptException>(_stand.Start);
        Assert.Equal(BatchBytes + tornBytes, Disk.FileLength(Segment(4)));
    }

    [Fact]
    public void A_log_that_is_not_synced_with_each_write_may_end_below_it()
    {
        Disk.Kill();
        Disk.Shorten(Segment(4), BatchBytes);
        _stand.Config = new LogConfig { FlushMessages = long.MaxValue };

        _stand.Start();

        Assert.Equal(5, _stand.Log.LogEndOffset);
    }

    [Fact]
    public void A_cut_takes_back_what_the_high_watermark_promised()
    {
        _stand.Log.TruncateTo(3);

        _stand.Kill();

        Assert.Equal((3, null), (_stand.Log.LogEndOffset, _stand.Log.Damage.Offset));
    }

    [Fact]
    public async Task A_follower_goes_on_behind_its_last_sound_batch_and_keeps_the_rest_aside()
    {
        await TearTheEndAsync();

        var log = OpenAsFollower();

        Assert.Equal((5, 2), (log.LogEndOffset, log.LatestEpoch));
        Assert.Equal([10], StrayLengths());
        _stand.Kill();
        Assert.Equal(5, _stand.ReadAll().Count);
    }

    [Fact]
    public async Task A_leader_goes_on_behind_its_last_sound_batch_and_keeps_the_rest_aside()
    {
        await TearTheEndAsync();

        var log = _stand.Directory.OpenWhatIsLeft(LogStand.Partition, LogStand.TopicId, _stand.Config);

        Assert.Equal(5, log.LogEndOffset);
        Assert.Equal([10], StrayLengths());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_segment_that_is_gone_from_between_others_is_noticed_without_a_reader(bool hasOtherCopies)
    {
        await _stand.Directory.DisposeAsync();
        Disk.Lose(Segment(2));
        _stand.Start();
        _stand.Log.Damage.Others = new Repair.OtherReplicas(HaveCopies: hasOtherCopies);

        Assert.True(_stand.Log.Scrub.CheckNextSegmentEnd());

        Assert.Equal(0, _stand.Log.Damage.Offset);
        var read = _stand.Log.Read(2, int.MaxValue, long.MaxValue, atLeastOneBatch: true);
        LogStand.Take(read);
        Assert.Equal(ReadStatus.Corrupt, read.Status);
    }

    [Fact]
    public async Task Whole_segments_pass_the_same_look()
    {
        await _stand.RestartCleanly();

        Assert.Equal([true, true, false], Enumerable.Range(0, 3).Select(_ => _stand.Log.Scrub.CheckNextSegmentEnd()));
        Assert.Null(_stand.Log.Damage.Offset);
    }

    [Fact]
    public async Task A_start_that_its_copy_disputes_deletes_nothing_and_stays_in_doubt_until_a_leader_is_there()
    {
        await _stand.Directory.DisposeAsync();
        Disk.WriteAll($"/data/{OffsetCheckpointFile.LogStart}", "0\n1\norders 0 4\n"u8.ToArray());

        _stand.Start();
        _stand.Directory.CheckpointHighWatermarks([new(LogStand.Partition, 6)]);
        await _stand.RestartCleanly();
        Assert.True(_stand.Log.Damage.HasLostStart);

        OpenAsFollower();
        await _stand.RestartCleanly();
        Assert.Equal(
            (0, 6, false), (_stand.Log.LogStartOffset, _stand.ReadAll().Count, _stand.Log.Damage.HasLostStart));
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData("0\n3\n0 0\n", false)]
    [InlineData("0\n3\n0 0\n5 2\n2 4\n", false)]
    [InlineData("0\n3\n0 0\n1 2\n3 4\n", true)]
    public async Task Leader_epochs_that_are_gone_or_wrong_are_made_anew_from_the_log(string? text, bool isDoubted)
    {
        await _stand.Directory.DisposeAsync();
        Disk.Lose(_stand.PathOf(LeaderEpochFile.Name));
        if (text is not null)
        {
            Disk.WriteAll(_stand.PathOf(LeaderEpochFile.Name), Encoding.UTF8.GetBytes(text));
        }

        _stand.Start();

        Assert.Equal([new(0, 0), new(1, 2), new(2, 4)], _stand.Log.EpochEntries());
        Assert.Equal(isDoubted, _stand.Log.Damage.Offset is not null);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(6)]
    public void A_last_batch_that_a_flip_has_moved_around_a_crash_is_a_short_end(long highWatermark)
    {
        _stand.Directory.CheckpointHighWatermarks([new(LogStand.Partition, highWatermark)]);
        Assert.Equal(IFile.BlockBytes, Disk.FileLength(Segment(4)));
        Disk.Kill();
        Disk.FlipBit(Segment(4), BatchBytes + 6, 0);

        Assert.Equal(new LogRemains(2, 5, 6), Assert.Throws<LogCorruptException>(_stand.Start).Remains);
    }

    [Fact]
    public void A_list_of_stored_logs_that_went_back_in_time_is_written_again()
    {
        Disk.WriteAll($"/data/{StoredLogs.Name}", "0\n0\n"u8);

        _stand.Directory.CheckpointHighWatermarks([new(LogStand.Partition, 6)]);

        Assert.Equal(LogStand.TopicId, new StoredLogsFile(Disk, "/data").Read()[LogStand.Partition]);
    }

    [Fact]
    public void A_wrong_epoch_in_the_last_batch_is_damage_though_no_CRC_covers_it()
    {
        Disk.Kill();
        Disk.FlipBit(Segment(4), BatchBytes + 14, 0);

        _stand.Start();
        _stand.Log.Scrub.CheckEpochs(leaderEpoch: 2);

        Assert.InRange(_stand.Log.Damage.Offset!.Value, 4, 5);
    }

    [Fact]
    public async Task A_last_batch_that_a_flip_has_moved_beyond_the_recovery_point_is_a_short_end()
    {
        await _stand.Directory.DisposeAsync();
        Disk.FlipBit(Segment(4), BatchBytes + 6, 3);

        Assert.Equal(new LogRemains(2, 5, 6), Assert.Throws<LogCorruptException>(_stand.Start).Remains);
        Disk.Kill();
        Assert.Equal(new LogRemains(2, 5, 6), Assert.Throws<LogCorruptException>(_stand.Start).Remains);

        var log = _stand.Directory.OpenWhatIsLeft(LogStand.Partition, LogStand.TopicId, _stand.Config);
        Assert.Equal(5, log.LogEndOffset);
        Assert.Equal(5, LogStand.ReadAll(log).Count);
    }

    [Fact]
    public void The_high_watermark_of_a_lost_folder_is_known_but_not_given_to_a_new_log()
    {
        Disk.Kill();
        Disk.Lose("/data/orders-0");

        _stand.Start();

        Assert.Equal(6, _stand.Directory.HighWatermarkOfAbsent(LogStand.Partition));
        Assert.Equal(0, _stand.Directory.CheckpointedHighWatermark(LogStand.Partition));
    }

    [Theory]
    [InlineData("orders-0", -1)]
    [InlineData(OffsetCheckpointFile.RecoveryPoint, -1)]
    [InlineData(OffsetCheckpointFile.Cleaner, 7)]
    public async Task A_clean_stop_vouches_only_for_logs_that_can_be_held_against_it(string lost, long brokerEpoch)
    {
        await _stand.Directory.DisposeAsync();
        Disk.Lose($"/data/{lost}");

        _stand.Start();

        Assert.Equal(brokerEpoch, _stand.Directory.PreviousBrokerEpoch);
        Assert.Equal([new(LogStand.Partition, LogStand.TopicId)], _stand.Directory.StoredPartitions());
    }

    [Fact]
    public async Task A_flipped_bit_in_a_time_index_does_not_age_a_segment()
    {
        await _stand.Directory.DisposeAsync();
        var index = _stand.LogPath(0, SegmentNames.TimeIndex);
        Disk.FlipBit(index, (int)Disk.FileLength(index) - TimeIndex.EntrySizeBytes + 2, 0);
        _stand.Start();

        Assert.Equal(0, _stand.Directory.DeleteOldSegments([new(LogStand.Partition, 6)]));

        _stand.Clock.Advance(_stand.Config.RetentionMs + 60_000);
        Assert.Equal(3, _stand.Directory.DeleteOldSegments([new(LogStand.Partition, 6)]));
    }

    [Fact]
    public void What_retention_deletes_without_room_for_its_checkpoint_is_not_missed()
    {
        _stand.Log.Config = _stand.Config with { RetentionBytes = 1 };
        Disk.Fault = (call, _) => call == "pwrite" ? NoSpace : 0;
        Assert.Equal(2, _stand.Directory.DeleteOldSegments([new(LogStand.Partition, 6)]));
        Disk.Fault = null;

        _stand.CutPower();

        Assert.Equal((4, false), (_stand.Log.LogStartOffset, _stand.Log.Damage.HasLostStart));
    }

    [Theory]
    [InlineData(null, 2)]
    [InlineData(0, 2)]
    [InlineData(1, 3)]
    public async Task A_compacted_log_notices_a_segment_that_is_gone_or_short(int? batchesLeft, long damagedOffset)
    {
        _stand.Log.Config = _stand.Config = new LogConfig { IsCompacted = true };
        await _stand.Directory.DisposeAsync();
        if (batchesLeft is { } count)
        {
            Disk.Shorten(Segment(2), count * BatchBytes);
        }
        else
        {
            Array.ForEach(SegmentNames.PerSegment, suffix => Disk.DeleteFile(_stand.LogPath(2, suffix)));
        }

        _stand.Start();
        await _stand.RestartCleanly();

        Assert.Equal([new(damagedOffset, damagedOffset, 4)], _stand.Log.Repair.FindDamage());
        Assert.Equal((6, null), (_stand.Log.LogEndOffset, _stand.Log.Damage.DoubtedOffset));
    }

    [Fact]
    public async Task A_log_with_a_limit_on_its_size_notices_a_segment_that_has_grown()
    {
        _stand.Log.Config = _stand.Config = new LogConfig { RetentionBytes = 10_000 };
        await _stand.Directory.DisposeAsync();
        using (var file = Disk.Open(Segment(2), FileOpenMode.ReadWrite))
        {
            file.Write(file.Length, new byte[20_000]);
        }

        _stand.Start();

        Assert.Equal(2, _stand.Log.Damage.Offset);
    }

    [Fact]
    public void Neither_a_cut_nor_compaction_is_taken_for_damage()
    {
        var stand = new LogStand(config: new LogConfig { IsCompacted = true });
        for (var i = 0; i < 8; i++)
        {
            stand.MustAppend(CompactionRecords.Batch("k", "v"));
            stand.Log.Roll();
        }

        stand.Flush();
        stand.Directory.CheckpointRecoveryPoints();
        stand.Log.TruncateTo(5);
        stand.CutPower();
        Assert.Null(stand.Log.Damage.Offset);

        stand.Directory.CheckpointRecoveryPoints();
        stand.Directory.Clean(stand.Log, long.MaxValue);
        stand.CutPower();
        Assert.Equal((2, null), (stand.Log.SegmentCount, stand.Log.Damage.Offset));
    }

    [Fact]
    public void A_copy_of_a_compacted_log_may_end_behind_a_gap()
    {
        _stand.Config = new LogConfig { IsCompacted = true };
        _stand.MustAppend(TestBatches.Stored(TestBatches.Make(), 100, 2), AppendOrigin.Replication, leaderEpoch: -1);

        _stand.Flush();
        _stand.Kill();

        Assert.Equal((101, null), (_stand.Log.LogEndOffset, _stand.Log.Damage.Offset));
    }

    [Fact]
    public async Task What_a_reader_meets_while_the_log_is_cut_is_no_damage()
    {
        await _stand.RestartCleanly();
        var status = ReadStatus.Ok;
        _stand.OnFirst("fdatasync", "4.log", () => status = _stand.Log.Read(5, 1_000, 6, atLeastOneBatch: true).Status);

        _stand.Log.TruncateTo(5);

        Assert.Equal((ReadStatus.Corrupt, null), (status, _stand.Log.Damage.Offset));
    }

    [Fact]
    public async Task A_tombstone_stays_until_it_is_released_and_that_is_remembered()
    {
        var stand = new LogStand(config: new LogConfig { IsCompacted = true, DeleteRetentionMs = 0 });
        stand.Log.Compaction.ReleaseTombstonesBelow(0);
        stand.MustAppend(CompactionRecords.Batch("k", null));
        Assert.Equal([true, true], [HasTombstoneAfterCleaning(), HasTombstoneAfterCleaning()]);

        stand.Log.Compaction.ReleaseTombstonesBelow(1);
        Assert.False(HasTombstoneAfterCleaning());

        await stand.RestartCleanly();
        Assert.Equal(1, stand.Log.Compaction.TombstonesGoneBelow);

        bool HasTombstoneAfterCleaning()
        {
            stand.MustAppend(CompactionRecords.Batch("other", "v"));
            stand.Log.Roll();
            stand.Flush();
            stand.Directory.Clean(stand.Log, long.MaxValue);
            return CompactionRecords.Of(stand.ReadAll()).Exists(record => record.Key == "k");
        }
    }

    [Fact]
    public void A_failure_of_syncfs_may_be_another_programs_and_takes_no_directory_offline()
    {
        var stand = new LogStand(logs: 20);
        stand.Simulation!.Fault = (call, _) => call == "syncfs" ? DiskException.InputOutputError : 0;
        Array.ForEach(stand.Logs, log => log.Append(TestBatches.Sequence(TestBatches.Make()), AppendOrigin.Client, 1));
        stand.Flush();

        stand.Directory.CheckpointRecoveryPoints();
        stand.Directory.Prepare(
            [.. Enumerable.Range(0, 20).Select(index => new NewLog(new("new", index), Guid.NewGuid(), stand.Config))]);

        Assert.False(stand.Directory.IsOffline);
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs, log => Assert.Equal((1, 1), (log.LogEndOffset, log.LatestEpoch)));
    }

    private string Segment(long baseOffset) => _stand.LogPath(baseOffset, SegmentNames.Log);

    private PartitionLog OpenAsFollower() =>
        _stand.Directory.OpenWhatIsLeft(LogStand.Partition, LogStand.TopicId, _stand.Config, keepsDoubted: false);

    private async Task TearTheEndAsync()
    {
        await _stand.Directory.DisposeAsync();
        Disk.Shorten(Segment(4), BatchBytes + 10);
        Assert.Throws<LogCorruptException>(_stand.Start);
    }

    private IEnumerable<long> StrayLengths() => Disk.ListDirectories("/data")
        .Where(name => name.EndsWith("-stray", StringComparison.Ordinal))
        .SelectMany(name => Disk.ListFiles($"/data/{name}").Select(file => Disk.FileLength($"/data/{name}/{file}")));
}
