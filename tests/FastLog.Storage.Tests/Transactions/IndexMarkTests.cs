using FastLog.Storage.Inspection;
using FastLog.Storage.Segments;
using FastLog.Storage.Transactions;
using FastLog.Storage.Values;

namespace FastLog.Storage.Tests.Transactions;

/// <summary>A start trusts the open segment's transaction index only as far as a mark proves it complete.</summary>
public sealed class IndexMarkTests
{
    // The log of these tests: an abort before the snapshot, one across it, one after it, and an open transaction.
    private const long SnapshotOffset = 4;

    private static readonly AbortedRange[] Aborts = [new(1, 0, 1), new(2, 2, 4), new(4, 5, 6)];

    // A journal would put back the records that some of these tests destroy.
    private readonly LogStand _stand = NewStand(hasJournal: false);

    private SimulatedFileSystem Disk => _stand.Simulation!;

    private string IndexPath => _stand.LogPath(0, SegmentNames.TransactionIndex);

    [Theory]
    [InlineData(0)]
    [InlineData(0.5)]
    [InlineData(1)]
    public void Aborts_on_both_sides_of_a_snapshot_outlive_a_crash(double survival)
    {
        WriteAround(_stand);

        _stand.CutPower(survival);

        AssertComplete(_stand);
        Assert.Equal(SnapshotOffset, _stand.Log.Producers.Table.Undecided.KnownFrom);
        Assert.Equal(0, _stand.Log.LastStableOffset(1));
    }

    [Theory]
    [InlineData("index gone")]
    [InlineData("index empty")]
    [InlineData("index flipped")]
    [InlineData("index flipped after the mark")]
    [InlineData("index short")]
    [InlineData("index unreadable")]
    [InlineData("mark gone")]
    [InlineData("snapshot gone")]
    [InlineData("snapshot flipped")]
    public void They_outlive_a_damaged_file_too(string damage)
    {
        WriteAround(_stand);
        var snapshot = _stand.LogPath(SnapshotOffset, SegmentNames.Snapshot);
        Action destroy = damage switch
        {
            "index gone" => () => Disk.DeleteFile(IndexPath),
            "index empty" => () => Disk.Shorten(IndexPath, 0),
            "index flipped" => () => Disk.FlipBit(IndexPath, 9, 1),
            "index flipped after the mark" => () => Disk.FlipBit(IndexPath, AbortedTransactionEntry.SizeBytes + 9, 0),
            "index short" => () => Disk.Shorten(IndexPath, AbortedTransactionEntry.SizeBytes + 5),
            "index unreadable" => () => Disk.MakeUnreadable(IndexPath, 0),
            "mark gone" => () => Disk.DeleteFile(_stand.PathOf(Marks(_stand).Single().Name)),
            "snapshot gone" => () => Disk.DeleteFile(snapshot),
            _ => () => Disk.FlipBit(snapshot, 20, 0),
        };
        destroy();

        _stand.Kill();

        AssertComplete(_stand);
    }

    [Fact]
    public void They_outlive_a_power_cut_at_each_step_of_a_checkpoint_and_of_the_start_after_it()
    {
        var (steps, isDone) = (0, false);
        for (; !isDone; steps++)
        {
            foreach (var survival in (double[])[0, 0.5, 1])
            {
                var stand = NewStand(seed: steps);
                WriteAround(stand);
                stand.Directory.CheckpointBusyLogs();
                stand.MustAppend(TestBatches.Make());
                stand.Flush();
                isDone = Survives(stand, steps, stand.Directory.CheckpointBusyLogs);
                stand.Simulation!.Crash(survival);
                Survives(stand, steps, stand.Start);

                stand.CutPower(survival);

                AssertComplete(stand);
                Assert.InRange(stand.Log.Producers.Table.Undecided.KnownFrom, 7, 8);
            }
        }

        Assert.InRange(steps, 10, 100);
    }

    [Fact]
    public void A_truncation_below_a_snapshot_takes_it_away_whenever_the_power_goes()
    {
        for (var (steps, isDone) = (0, false); !isDone; steps++)
        {
            var stand = NewStand(seed: steps);
            WriteAround(stand);
            isDone = Survives(stand, steps, () => stand.Log.TruncateTo(1));
            if (!isDone)
            {
                stand.CutPower();
                stand.Log.TruncateTo(1);
            }

            // The log passes the snapshot's offset again, with other outcomes.
            End(stand, 1, isCommit: true);
            Begin(stand, 8);
            End(stand, 8, isCommit: false);
            Begin(stand, 9);
            stand.Flush();
            stand.CutPower(0);

            Assert.Equal([new(8, 2, 3)], stand.Log.AbortedRanges(0, long.MaxValue));
            Assert.Equal(4, stand.Log.LastStableOffset(5));
            Assert.Empty(Marks(stand));
        }
    }

    [Fact]
    public void A_truncation_after_an_early_checkpoint_lowers_the_end_that_the_journal_had_reached()
    {
        var stand = NewStand();
        WriteAround(stand);
        stand.CutPower(0);
        stand.Directory.CheckpointBusyLogs();
        stand.Log.TruncateTo(2);

        stand.CutPower(0);

        Assert.Equal(2, stand.Log.LogEndOffset);
    }

    [Fact]
    public void A_snapshot_whose_log_is_truncated_while_it_is_written_gets_no_name()
    {
        Begin(_stand, 1);
        End(_stand, 1, isCommit: false);
        Begin(_stand, 2);
        var wasCut = _stand.OnFirst("pwrite", "snapshot.tmp", () => _stand.Log.TruncateTo(1));

        _stand.Directory.CheckpointBusyLogs();

        Assert.True(wasCut());
        Assert.Empty(Snapshots(_stand));
    }

    [Fact]
    public void An_abort_that_comes_while_a_snapshot_is_written_is_replayed()
    {
        Begin(_stand, 1);
        var hasCome = _stand.OnFirst("pwrite", "snapshot.tmp", () => End(_stand, 1, isCommit: false));
        _stand.Directory.CheckpointBusyLogs();
        _stand.Flush();

        _stand.CutPower(0);

        Assert.True(hasCome());
        Assert.Equal([1], Snapshots(_stand));
        Assert.Equal([Aborts[0]], _stand.Log.AbortedRanges(0, long.MaxValue));
    }

    [Fact]
    public void Readers_do_not_wait_while_a_snapshot_syncs_the_index()
    {
        Begin(_stand, 1);
        End(_stand, 1, isCommit: false);
        List<AbortedRange> found = [];
        var reader = new Thread(() => found.AddRange(_stand.Log.AbortedRanges(0, long.MaxValue)));
        var hasRead = false;
        Disk.OnSyncing = path =>
        {
            if (path == IndexPath)
            {
                reader.Start();
                hasRead = reader.Join(TimeSpan.FromMinutes(1));
            }
        };

        _stand.Directory.CheckpointBusyLogs();

        Assert.True(hasRead);
        Assert.Equal([Aborts[0]], found);
    }

    [Fact]
    public void A_snapshot_for_a_deletion_opens_no_transaction_whose_marker_is_damaged()
    {
        Begin(_stand, 1);
        End(_stand, 1, isCommit: true);
        _stand.MustAppend(TestBatches.Make());
        _stand.Log.Roll();
        _stand.MustAppend(TestBatches.Make());
        _stand.Flush();
        Disk.Zero(_stand.LogPath(0, SegmentNames.Log), _stand.ReadAll()[0].Length, 40);
        Disk.DeleteFile(_stand.LogPath(3, SegmentNames.Snapshot));
        _stand.Log.AdvanceLogStart(3);

        _stand.Kill();

        Assert.Equal(4, _stand.Log.LastStableOffset(4));
    }

    [Fact]
    public void A_log_that_has_lost_its_end_loses_the_aborts_there_although_a_mark_covers_them()
    {
        WriteAround(_stand);
        _stand.Directory.CheckpointRecoveryPoints();
        var sizeInBytes = _stand.ReadAll().Take((int)SnapshotOffset).Sum(batch => batch.Length);
        Disk.Kill();
        Disk.Shorten(_stand.LogPath(0, SegmentNames.Log), sizeInBytes);
        Assert.Throws<LogCorruptException>(_stand.Start);

        var log = _stand.Directory.OpenWhatIsLeft(LogStand.Partition, LogStand.TopicId, _stand.Config, true);

        Assert.Equal([Aborts[0]], log.AbortedRanges(0, long.MaxValue));
        Assert.Equal(2, log.LastStableOffset(SnapshotOffset));
    }

    [Fact]
    public void The_mark_of_a_lost_segment_proves_nothing_of_the_one_before()
    {
        Begin(_stand, 1);
        End(_stand, 1, isCommit: false);
        _stand.Log.Roll();
        Begin(_stand, 2);
        _stand.Flush();
        _stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal(0, Marks(_stand).Single().AbortsChecksum);
        Disk.Kill();
        Disk.DeleteFile(IndexPath);
        Disk.DeleteFile(_stand.LogPath(2, SegmentNames.Log));
        Assert.Throws<LogCorruptException>(_stand.Start);

        var log = _stand.Directory.OpenWhatIsLeft(LogStand.Partition, LogStand.TopicId, _stand.Config, true);

        Assert.Equal([Aborts[0]], log.AbortedRanges(0, long.MaxValue));
    }

    [Fact]
    public void A_segment_that_is_written_again_loses_its_marks()
    {
        WriteAround(_stand);

        Assert.True(_stand.Log.Repair.TryApply(_stand.Log.Repair.BeginPatch(0)));

        Assert.Empty(Marks(_stand));
        Assert.Equal([7], Snapshots(_stand));
        _stand.Kill();
        AssertComplete(_stand);
    }

    [Fact]
    public void A_damaged_batch_below_a_snapshot_is_refused_and_takes_no_abort_along()
    {
        WriteAround(_stand);
        _stand.Directory.CheckpointRecoveryPoints();
        var position = _stand.ReadAll()[0].Length;
        Disk.Kill();
        Disk.Zero(_stand.LogPath(0, SegmentNames.Log), position, 40);

        _stand.Start();

        Assert.Equal(ReadStatus.Corrupt, _stand.Log.Read(1, 1, long.MaxValue, atLeastOneBatch: true).Status);
        Assert.Equal([new(0, 1, 2)], _stand.Log.Repair.FindDamage());
        AssertComplete(_stand);
    }

    [Fact]
    public void A_full_disk_keeps_the_snapshot_before()
    {
        WriteAround(_stand);
        Disk.Fault = (call, path) =>
            call == "pwrite" && path.EndsWith("snapshot.tmp", StringComparison.Ordinal) ? DiskException.OutOfSpace : 0;

        _stand.Directory.CheckpointRecoveryPoints();

        Assert.False(_stand.Directory.IsOffline);
        Assert.Equal([SnapshotOffset], Snapshots(_stand));
        Assert.Empty(PartitionFiles.List(Disk, _stand.Log.DirectoryPath).Leftovers);
    }

    [Fact]
    public void Two_snapshots_stay_beside_those_of_rolls_and_go_with_their_segment()
    {
        for (var i = 1; i <= 6; i++)
        {
            _stand.MustAppend(TestBatches.Make());
            _stand.Directory.CheckpointBusyLogs();
            if (i == 2)
            {
                _stand.Log.Roll();
            }
        }

        Assert.Equal([2, 5, 6], Snapshots(_stand));
        Assert.Equal([5, 6], Marks(_stand).Select(mark => mark.Offset));

        _stand.Log.Roll();
        _stand.Log.AdvanceLogStart(6);

        Assert.Equal([6], Snapshots(_stand));
        Assert.Empty(Marks(_stand));
    }

    // Each batch makes a snapshot due, and one of two producers takes two pieces.
    private static LogStand NewStand(int seed = 1, bool hasJournal = true) => new(
        seed: seed,
        options: LogStand.OptionsOf(hasJournal) with
        {
            SnapshotRule = new SnapshotRule(LogBytesMin: 60, LogBytesPerSnapshotByte: 0, EarlyBytesMin: 0, LogsMax: 1),
        });

    private static void WriteAround(LogStand stand)
    {
        Begin(stand, 1);
        End(stand, 1, isCommit: false);
        Begin(stand, 2);
        Begin(stand, 3);
        stand.Flush();
        stand.Directory.CheckpointBusyLogs();
        End(stand, 2, isCommit: false);
        Begin(stand, 4);
        End(stand, 4, isCommit: false);
        stand.Flush();
    }

    private static void AssertComplete(LogStand stand)
    {
        Assert.Equal(Aborts, stand.Log.AbortedRanges(0, long.MaxValue));
        Assert.Equal(3, stand.Log.Producers.FirstOpenTransactionOffset);
    }

    private static void Begin(LogStand stand, long producerId) => stand.MustAppend(
        TestBatches.Make(producerId: producerId, producerEpoch: 0, baseSequence: 0, isTransactional: true));

    private static void End(LogStand stand, long producerId, bool isCommit) =>
        stand.MustAppend(TestBatches.MakeMarker(producerId, 0, isCommit, 1), AppendOrigin.Coordinator);

    private static List<IndexMark> Marks(LogStand stand) =>
        IndexMark.Among(stand.Files.ListFiles(stand.Log.DirectoryPath));

    private static List<long> Snapshots(LogStand stand) =>
        PartitionFiles.List(stand.Files, stand.Log.DirectoryPath).ProducerSnapshotOffsets;

    private static bool Survives(LogStand stand, int stepsToCrash, Action action)
    {
        stand.Simulation!.StepsToCrash = stepsToCrash;
        try
        {
            action();
            return true;
        }
        catch (SimulatedCrashException)
        {
            return false;
        }
        finally
        {
            stand.Simulation.StepsToCrash = -1;
        }
    }
}
