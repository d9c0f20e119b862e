using FastLog.Records;

namespace FastLog.Storage.Tests.Repair;

/// <summary>A log of three segments with ten batches each is damaged while open, and mended from a copy.</summary>
public sealed class PatchTests
{
    private const int InputOutputError = 5;

    private LogStand _stand = null!;
    private List<byte[]> _whole = null!;

    public PatchTests() => Write();

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private PartitionLog Log => _stand.Log;

    private int BatchBytes => _whole[0].Length;

    public static TheoryData<int> Offsets => [0, 9, 10, 14, 15, 25, 29];

    [Theory]
    [MemberData(nameof(Offsets))]
    [Trait("Speed", "Slow")]
    public void Any_flipped_bit_of_a_batch_is_never_served_and_is_found_and_replaced(int offset)
    {
        for (var place = 0; place < BatchBytes; place++)
        {
            foreach (var bit in place < RecordBatchHeader.CrcOffset ? [0, 1, 4, 7] : (int[])[place % 8])
            {
                Write();
                Flip(offset, place, bit);
                AssertNothingWrongIsServed();
                Assert.Equal(ReadStatus.Corrupt, StatusAt(offset));

                Write();
                Flip(offset, place, bit);
                ScrubAll();
                var range = Assert.Single(Log.Repair.FindDamage());
                Assert.InRange(offset, range.FirstOffset, range.EndOffset - 1);
                Assert.True(Log.Repair.TryApply(PatchOf(range)));
                Assert.Empty(Log.Repair.FindDamage());
                LogStand.AssertHolds(_whole, Log);
            }
        }
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(10, 7)]
    [InlineData(20, 7)]
    public void A_segment_that_is_cut_short_under_the_process_is_filled_again(int segment, int tornBytes)
    {
        Disk.Shorten(Segment(segment), 4 * BatchBytes + tornBytes);
        _stand.Clock.Advance(VerifiedBytes.TrustMs);

        AssertNothingWrongIsServed();

        var range = Assert.Single(Log.Repair.FindDamage());
        Assert.Equal(new DamagedRange(segment, segment + 4, segment + 10), range);
        Assert.True(Log.Repair.TryApply(PatchOf(range)));
        Assert.Equal(_whole, _stand.ReadAll());
        Assert.Equal(30, _stand.MustAppend(TestBatches.Make(1), leaderEpoch: 4).BaseOffset);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    [InlineData(20)]
    public void A_segment_that_is_deleted_while_it_is_open_is_written_anew(int segment)
    {
        Disk.DeleteFile(Segment(segment));

        Log.Repair.RestoreIfDeleted(segment + 3);

        Assert.Equal(10 * BatchBytes, Disk.FileLength(Segment(segment)));
        Assert.Equal(_whole, _stand.ReadAll());
        Assert.Equal(30, _stand.MustAppend(TestBatches.Make(1), leaderEpoch: 4).BaseOffset);
    }

    [Fact]
    public void A_segment_that_the_disk_cannot_read_is_replaced()
    {
        Disk.Fault = (call, path) => call == "pread" && path == Segment(10) ? InputOutputError : 0;

        Assert.Equal(ReadStatus.StorageError, StatusAt(12));

        var range = Assert.Single(Log.Repair.FindDamage());
        Assert.Equal(new DamagedRange(10, 10, 20), range);
        Assert.True(Log.Repair.TryApply(PatchOf(range)));
        Assert.Equal(_whole, _stand.ReadAll());
    }

    [Fact]
    public void A_stop_at_any_step_leaves_the_damaged_segment_or_the_whole_one()
    {
        HashSet<ReadStatus> seen = [];
        for (var (step, isThrough) = (0, false); !isThrough; step++)
        {
            foreach (var survival in (double[])[0, 0.5, 1])
            {
                Write();
                Flip(25);
                ScrubAll();
                var patch = PatchOf(Assert.Single(Log.Repair.FindDamage()));
                Disk.StepsToCrash = step;
                isThrough = Record.Exception(() => Log.Repair.TryApply(patch)) is null;
                Disk.StepsToCrash = -1;
                _stand.CutPower(survival);

                Assert.Equal(30, Log.LogEndOffset);
                AssertNothingWrongIsServed();
                Assert.All(Enumerable.Range(0, 30).Except([25]), one => Assert.Equal(ReadStatus.Ok, StatusAt(one)));
                Assert.True(!isThrough || StatusAt(25) == ReadStatus.Ok);
                seen.Add(StatusAt(25));
            }
        }

        Assert.Equal(2, seen.Count);
    }

    [Fact]
    public async Task What_no_copy_has_stays_damaged_until_it_is_skipped()
    {
        Array.ForEach([11, 14, 15], offset => Flip(offset));
        ScrubAll();
        Assert.Equal([new(10, 11, 12), new(10, 14, 16)], Log.Repair.FindDamage());

        var damaged = Disk.ReadAll(Segment(10));
        Assert.True(Log.Repair.TryApply(PatchOf(new DamagedRange(10, 11, 12))));
        var kept = Path.Combine(_stand.RootPath, Assert.Single(Strays()), Path.GetFileName(Segment(10)));
        Assert.Equal(damaged, Disk.ReadAll(kept));
        await _stand.RestartCleanly();

        Assert.Equal((ReadStatus.Ok, ReadStatus.Corrupt, ReadStatus.Ok), (StatusAt(11), StatusAt(15), StatusAt(16)));
        Assert.Equal([new(10, 14, 16)], Log.Repair.FindDamage());
        var patch = Log.Repair.BeginPatch(10);
        patch.Skip(14, 16);
        Assert.True(Log.Repair.TryApply(patch));
        Assert.Empty(Log.Repair.FindDamage());
        var standIns = _stand.ReadAll()[14..16].ConvertAll(batch => new RecordBatchView(batch).Header);
        Assert.Equal([(0, 2), (0, 4)], standIns.Select(header => (header.RecordsCount, header.PartitionLeaderEpoch)));
        Assert.Equal(_whole[16], LogStand.Take(Log.ReadRecords(14, 1, long.MaxValue, atLeastOneBatch: true)));
        Assert.Single(Strays());
    }

    [Fact]
    public void A_repair_begins_only_when_the_disk_has_room_for_it()
    {
        Flip(25);
        ScrubAll();
        var patch = PatchOf(Assert.Single(Log.Repair.FindDamage()));
        Disk.CapacityBytes = 1L << 40;
        Disk.CapacityBytes -= Disk.SpaceOf(_stand.RootPath).UsableBytes - (1 << 20);

        Assert.True(Assert.Throws<DiskException>(() => Log.Repair.TryApply(patch)).IsOutOfSpace);

        Assert.False(Disk.FileExists(Segment(30)));
        Assert.Equal(30, _stand.MustAppend(TestBatches.Make(1), leaderEpoch: 4).BaseOffset);
        Disk.CapacityBytes = long.MaxValue;
        Assert.True(Log.Repair.TryApply(patch));
        Assert.Empty(Strays());
    }

    [Fact]
    public void A_table_of_epochs_that_is_older_than_the_recovery_point_is_rebuilt()
    {
        _stand.MustAppend(TestBatches.Make(1), leaderEpoch: 4);
        Disk.WriteAll(_stand.PathOf(LeaderEpochFile.Name), "0\n1\n2 0\n"u8);

        _stand.Kill();

        Assert.Equal([new(2, 0), new(4, 15)], Log.EpochEntries());
    }

    [Theory]
    [InlineData(10)]
    [InlineData(15)]
    public void A_lost_segment_takes_no_records_that_the_leader_before_never_committed(int epochFrom)
    {
        Write(epochFrom, isCheckpointed: false);
        Disk.DeleteFile(Segment(10));
        _stand.Kill();
        byte[] diverged = [.. Enumerable.Range(10, 10).SelectMany(at => TestBatches.Stored([.. _whole[at]], at, 2))];

        Assert.Equal(new(2, epochFrom), Log.EndOffsetForEpoch(2));
        Assert.Equal(epochFrom, Log.Repair.BeginPatch(0).Add(10, 20, diverged, []));
    }

    [Theory]
    [InlineData(false, 20)]
    [InlineData(true, 25)]
    public void An_epoch_that_was_cut_off_does_not_come_back_in_a_hole(bool isFileOutdated, int nextEpochFrom)
    {
        Write();
        var file = new LeaderEpochFile(Disk, Log.DirectoryPath);
        var outdated = file.Read();
        Log.TruncateTo(15);
        Assert.Equal([new(2, 0)], file.Read());
        for (var offset = 15; offset < 30; offset++)
        {
            _stand.MustAppend(TestBatches.Make(1), leaderEpoch: offset < nextEpochFrom ? 2 : 5);
            if (offset == 19)
            {
                Log.Roll();
            }
        }

        _stand.Flush();
        file.Write(isFileOutdated ? outdated : file.Read());
        Disk.Shorten(Segment(10), 5 * BatchBytes);
        _stand.Kill();

        Assert.Equal([new(2, 0), new(5, nextEpochFrom)], Log.EpochEntries());
    }

    [Fact]
    public void A_sealed_segment_that_ends_within_a_batch_is_no_torn_write()
    {
        Write(isCheckpointed: false);
        Disk.Shorten(Segment(10), (4 * BatchBytes) + 30);
        _stand.Kill();

        Assert.Equal(30, Log.LogEndOffset);
        Assert.True(Log.Repair.TryApply(PatchOf(Assert.Single(Log.Repair.FindDamage()))));
        Assert.Equal(_whole, _stand.ReadAll());
    }

    [Theory]
    [InlineData(19)]
    [InlineData(20)]
    [Trait("Speed", "Slow")]
    public void A_flipped_bit_at_a_roll_without_a_checkpoint_is_replaced_and_costs_no_segment(int offset)
    {
        for (var bit = 0; bit < 8 * BatchBytes; bit++)
        {
            Write(isCheckpointed: false);
            Flip(offset, bit / 8, bit % 8);
            _stand.Kill();
            Log.Damage.Others = new OtherReplicas(HaveCopies: true);

            Assert.Equal((bit, 30), (bit, Log.LogEndOffset));
            ScrubAll();
            Assert.True(Log.Repair.FindDamage().All(range => Log.Repair.TryApply(PatchOf(range))), $"bit {bit}");
            Assert.True(_whole.SelectMany(b => b).SequenceEqual(_stand.ReadAll().SelectMany(b => b)), $"bit {bit}");
        }
    }

    [Fact]
    public void Zeros_behind_a_sealed_segment_cost_no_later_one()
    {
        Write(isCheckpointed: false);
        Disk.WriteAll(Segment(10), [.. _whole[10..20].SelectMany(batch => batch), .. new byte[100]]);
        _stand.Kill();

        Assert.Equal(_whole, _stand.ReadAll());
    }

    [Fact]
    public void A_lost_first_segment_keeps_its_epochs_without_a_checkpoint()
    {
        Write(epochFrom: 5, isCheckpointed: false);
        Disk.DeleteFile(Segment(0));
        _stand.Kill();

        Assert.Equal([new(2, 0), new(4, 5)], Log.EpochEntries());
    }

    [Theory]
    [InlineData(10)]
    [InlineData(15)]
    public void A_patch_tells_where_an_epoch_began_when_the_table_is_lost_too(int epochFrom)
    {
        Write(epochFrom, isCheckpointed: false);
        Disk.DeleteFile(Path.Combine(Log.DirectoryPath, LeaderEpochFile.Name));
        Disk.DeleteFile(Segment(10));
        _stand.Kill();
        Assert.Equal([new(2, 0), new(4, 20)], Log.EpochEntries());

        ScrubAll();
        Assert.True(Log.Repair.TryApply(PatchOf(Assert.Single(Log.Repair.FindDamage()))));

        Assert.Equal([new(2, 0), new(4, epochFrom)], Log.EpochEntries());
        Assert.Equal(_whole, _stand.ReadAll());
    }

    [Fact]
    public void A_wrong_epoch_within_a_copy_moves_no_start()
    {
        byte[] batches = [.. _whole[11], .. TestBatches.Stored([.. _whole[12]], 12, leaderEpoch: 4), .. _whole[13]];

        Assert.Equal(12, Log.Repair.BeginPatch(10).Add(11, 15, batches, []));
        Assert.Equal([new(2, 0), new(4, 15)], Log.EpochEntries());
    }

    [Fact]
    public void A_patch_takes_no_batch_that_the_log_never_had()
    {
        var patch = Log.Repair.BeginPatch(10);
        byte[] damaged = [.. _whole[11][..^1], 77];

        Assert.Equal(11, patch.Add(11, 12, TestBatches.Stored([.. _whole[11]], 11, leaderEpoch: 3), []));
        Assert.Equal(11, patch.Add(11, 12, damaged, []));
        Assert.Equal(11, patch.Add(11, 13, _whole[12], []));
        Assert.Equal(11, patch.Add(11, 12, _whole[11], [new AbortedTransaction(7, 3)]));
        Assert.True(patch.IsEmpty);

        Assert.Equal(12, patch.Add(11, 12, _whole[11], []));
        Log.TruncateTo(28);
        Assert.False(Log.Repair.TryApply(patch));
    }

    [Fact]
    public void A_value_that_comes_back_from_a_less_compacted_copy_goes_before_its_tombstone()
    {
        _stand = new LogStand(config: new LogConfig { IsCompacted = true, SegmentBytes = 1000, DeleteRetentionMs = 1 });
        (string, string?)[] records = [("a", "1"), ("b", "1"), ("k", "old"), ("c", "1"), ("k", null)];
        foreach (var (key, value) in records)
        {
            _stand.MustAppend(CompactionRecords.Batch(key, value));
        }

        _whole = _stand.ReadAll();
        Clean();
        Flip(1);
        ScrubAll();

        var range = Assert.Single(Log.Repair.FindDamage());
        Assert.Equal(new DamagedRange(0, 1, 3), range);
        Assert.True(Log.Repair.TryApply(PatchOf(range)));
        Assert.Equal(5, _stand.ReadAll().Count);
        _stand.Clock.Advance(1000);
        _stand.MustAppend(CompactionRecords.Batch("d", "1"));
        Clean();
        Assert.Equal(["a", "b", "c", "d"], CompactionRecords.Consume(Log, Log.LogEndOffset).Keys);

        void Clean()
        {
            Log.Roll();
            _stand.Flush();
            _stand.Directory.Clean(Log, long.MaxValue);
        }
    }

    [Theory]
    [InlineData(30)]
    [InlineData(32)]
    public void An_epoch_in_which_this_broker_led_and_wrote_nothing_moves_no_other(long offset)
    {
        Log.BeginEpoch(5);

        _stand.MustAppend(TestBatches.Stored(TestBatches.Make(), offset, 4), AppendOrigin.Replication, leaderEpoch: -1);

        Assert.Equal([new(2, 0), new(4, 15)], Log.EpochEntries());
    }

    [Fact]
    public async Task Batches_that_agree_are_believed_more_than_the_table_of_epochs()
    {
        await _stand.Directory.DisposeAsync();
        Disk.WriteAll(_stand.PathOf(LeaderEpochFile.Name), "0\n2\n2 0\n4 25\n"u8);
        _stand.Start();
        Log.Damage.Others = new OtherReplicas(HaveCopies: true);

        ScrubAll();

        Assert.Null(Log.Damage.Offset);
    }

    [Fact]
    public void Digests_add_up_and_tell_another_epoch()
    {
        var digest = Log.Scrub.Step(10, 20, int.MaxValue).Digest;

        Assert.Equal(
            Assert.NotNull(digest), Log.Scrub.Step(10, 13, int.MaxValue).Digest + Log.Scrub.Step(13, 20, 9999).Digest);
        Write(epochFrom: 16);
        Assert.NotEqual(digest, Assert.NotNull(Log.Scrub.Step(10, 20, int.MaxValue).Digest));
    }

    [Fact]
    public async Task On_a_real_disk_scrubbing_reads_whole_and_damaged_segments()
    {
        var root = Directory.CreateTempSubdirectory().FullName;
        _stand = new LogStand(new PosixFileSystem(), root: root);
        try
        {
            for (var i = 0; i < 30; i++)
            {
                _stand.MustAppend(TestBatches.Make(7, new string('v', 10_001)));
            }

            Log.Roll();
            _stand.Flush();
            Assert.Equal(Log.SizeInBytes, ScrubAll());
            Assert.Null(Log.Damage.Offset);
            using (var file = _stand.Files.Open(Segment(0), FileOpenMode.ReadWrite))
            {
                file.Write(Log.SizeInBytes / 2 + 1000, "?"u8);
            }

            ScrubAll();
            Assert.Equal([new(0, 105, 112)], Log.Repair.FindDamage());
        }
        finally
        {
            await _stand.Directory.DisposeAsync();
            Directory.Delete(root, recursive: true);
        }
    }

    private void Write(int epochFrom = 15, bool isCheckpointed = true)
    {
        _stand = new LogStand(
            config: new LogConfig { IndexIntervalBytes = 200 },
            options: LogStand.WritingThrough with { CommitJournalBytes = 0 });
        for (var offset = 0; offset < 30; offset++)
        {
            if (offset is 10 or 20)
            {
                Log.Roll();
            }

            _stand.MustAppend(TestBatches.Make(1, $"{offset:00}"), leaderEpoch: offset < epochFrom ? 2 : 4);
        }

        _stand.Flush();
        if (isCheckpointed)
        {
            _stand.Directory.CheckpointRecoveryPoints();
        }

        _whole = _stand.ReadAll();
        Log.Damage.Others = new OtherReplicas(HaveCopies: true);
    }

    private List<string> Strays() =>
        [.. Disk.ListDirectories(_stand.RootPath).Where(name => name.EndsWith("-stray", StringComparison.Ordinal))];

    private string Segment(long offset) => _stand.LogPath(offset, SegmentNames.Log);

    private void Flip(int offset, int place = RecordBatchHeader.SizeInBytes, int bit = 0)
    {
        Disk.FlipBit(Segment(offset / 10 * 10), offset % 10 * BatchBytes + place, bit);
        _stand.Clock.Advance(VerifiedBytes.TrustMs);
    }

    private long ScrubAll()
    {
        var sizeInBytes = 0L;
        for (var offset = 0L; offset < Log.LogEndOffset;)
        {
            var step = Log.Scrub.Step(offset, Log.LogEndOffset, bytesMax: 200);
            (offset, sizeInBytes) = (step.NextOffset, sizeInBytes + step.SizeInBytes);
        }

        return sizeInBytes;
    }

    private SegmentPatch PatchOf(DamagedRange range)
    {
        var patch = Log.Repair.BeginPatch(range.SegmentOffset);
        byte[] batches = [.. _whole.Skip((int)range.FirstOffset).SelectMany(batch => batch)];
        Assert.Equal(range.EndOffset, patch.Add(range.FirstOffset, range.EndOffset, batches, []));
        return patch;
    }

    private ReadStatus StatusAt(long offset)
    {
        var read = Log.Read(offset, 1, long.MaxValue, atLeastOneBatch: true);
        read.Lease?.Dispose();
        return read.Status;
    }

    private void AssertNothingWrongIsServed()
    {
        for (var offset = 0; offset < 30; offset++)
        {
            var read = Log.Read(offset, 3 * BatchBytes, upperBoundOffset: offset + 2 + offset % 5, true);
            Assert.Equal(read.Status == ReadStatus.Ok, read.SizeInBytes > 0);
            var expected = _whole[offset..(int)read.NextOffset].SelectMany(batch => batch);
            Assert.Equal([.. expected], LogStand.Take(read) ?? []);
        }
    }
}
