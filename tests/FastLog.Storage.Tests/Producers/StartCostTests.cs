using FastLog.Platform.Sharing;
using FastLog.Storage.Segments;
using FastLog.Storage.Values;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Producers;

/// <summary>A start after a crash reads what was written lately, and the running broker pays little for that.</summary>
public sealed class StartCostTests
{
    private const int BatchBytes = 8_000;
    private const int RecentBytesMax = 16 * BatchBytes;

    private static readonly SnapshotRule Rule = SnapshotRule.Default with
    {
        LogBytesMin = 4 * BatchBytes,
        EarlyBytesMin = 20 * BatchBytes,
        LogsMax = 4,
    };

    private static readonly LogDirectoryOptions Options = LogStand.Options with { SnapshotRule = Rule };

    [Theory]
    [InlineData(1, true)]
    [InlineData(1, false)]
    [InlineData(long.MaxValue, true)]
    public void A_start_reads_no_more_with_ten_times_the_records(long flushMessages, bool doTimesRise)
    {
        var stand = new LogStand(config: new LogConfig { FlushMessages = flushMessages }, options: Options);
        foreach (var count in (int[])[30, 300])
        {
            Fill(stand, stand.Log, count, doTimesRise);
            stand.Directory.CheckpointBusyLogs();
            var end = stand.Log.LogEndOffset;
            Fill(stand, stand.Log, 2, doTimesRise);

            Assert.InRange(BytesReadAfterPowerCut(stand), 1, RecentBytesMax);
            Assert.InRange(stand.Log.LogEndOffset, end, end + 2);
        }
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    public void Nor_with_segments_that_are_too_small_for_an_early_checkpoint(long flushMessages)
    {
        var stand = new LogStand(config: new LogConfig { FlushMessages = flushMessages }, options: Options);
        FillSegments(stand, 30);
        Fill(stand, stand.Log, 5);

        stand.Directory.CheckpointBusyLogs();

        Assert.InRange(BytesReadAfterPowerCut(stand), 1, RecentBytesMax);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    public void A_log_that_has_rolled_gets_its_point_stored_once_although_no_snapshot_is_due(long flushMessages)
    {
        var stand = new LogStand(config: new LogConfig { FlushMessages = flushMessages }, options: Options);
        FillSegments(stand, 10);

        stand.Directory.CheckpointBusyLogs();

        Assert.Empty(Marked(stand));
        Assert.Equal(stand.Log.LogEndOffset, stand.Directory.Checkpoints.RecoveryPoints[LogStand.Partition]);
        var writtenBytes = stand.Simulation!.WrittenBytes;
        stand.Directory.CheckpointBusyLogs();
        Assert.Equal(writtenBytes, stand.Simulation.WrittenBytes);
    }

    [Theory]
    [InlineData("stop")]
    [InlineData("roll")]
    [InlineData("truncation")]
    [InlineData("deletion")]
    public async Task It_reads_as_little_right_after_a(string occasion)
    {
        var stand = new LogStand(options: Options);
        Fill(stand, stand.Log, 200);
        stand.Directory.CheckpointRecoveryPoints();
        Fill(stand, stand.Log, 5);
        stand.Directory.CheckpointRecoveryPoints();
        switch (occasion)
        {
            case "stop":
                Fill(stand, stand.Log, 100);
                await stand.RestartCleanly();
                break;
            case "roll":
                stand.Log.Roll();
                break;
            case "truncation":
                stand.Log.TruncateTo(203);
                break;
            default:
                stand.Log.AdvanceLogStart(100);
                break;
        }

        Fill(stand, stand.Log, 1);

        Assert.InRange(BytesReadAfterPowerCut(stand), 1, RecentBytesMax);
    }

    [Fact]
    public void A_time_index_that_has_lost_its_largest_timestamp_is_filled_again()
    {
        var stand = new LogStand(options: Options);
        Fill(stand, stand.Log, 10);
        var largestMs = stand.Clock.NowMs + 1_000;
        stand.MustAppend(TestBatches.Make(timestampMs: largestMs));
        Fill(stand, stand.Log, 10);
        stand.Directory.CheckpointRecoveryPoints();
        stand.Simulation!.Shorten(stand.LogPath(0, SegmentNames.TimeIndex), TimeIndex.EntrySizeBytes);

        stand.Kill();

        Assert.Equal(largestMs, stand.Log.MaxTimestampMs);
    }

    [Fact]
    public void A_checkpoint_takes_a_bounded_number_of_snapshots_and_the_largest_logs_first()
    {
        var stand = new LogStand(logs: 10, options: Options);
        for (var i = 0; i < 10; i++)
        {
            Fill(stand, stand.Logs[i], i + 1);
        }

        stand.Directory.CheckpointBusyLogs();
        Assert.Equal([6, 7, 8, 9], Marked(stand));

        // The rest is too little for an early checkpoint, and three logs are too small for any snapshot.
        var writtenBytes = stand.Simulation!.WrittenBytes;
        stand.Directory.CheckpointBusyLogs();
        Assert.Equal(writtenBytes, stand.Simulation.WrittenBytes);
        stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal([3, 4, 5, 6, 7, 8, 9], Marked(stand));
    }

    [Fact]
    public void A_checkpoint_ends_its_snapshots_at_a_budget_and_still_writes_all_points()
    {
        var rule = Rule with { PassBytesMax = ProducerSnapshot.SizeOf(0) + 1 };
        var stand = new LogStand(logs: 3, options: Options with { SnapshotRule = rule });
        for (var i = 0; i < 3; i++)
        {
            Fill(stand, stand.Logs[i], i + 5);
        }

        stand.Directory.CheckpointRecoveryPoints();

        Assert.Equal([1, 2], Marked(stand));
        Assert.Equal([5, 6, 7], stand.Logs.Select(log => stand.Directory.Checkpoints.RecoveryPoints[log.Partition]));
        stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal([0, 1, 2], Marked(stand));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_log_without_new_records_takes_no_new_snapshot(bool isClean)
    {
        var stand = new LogStand(options: Options);
        Fill(stand, stand.Log, 10);
        stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal(0, stand.Log.Snapshots.DueBytes);

        if (isClean)
        {
            await stand.RestartCleanly();
        }
        else
        {
            stand.Kill();
        }

        Assert.Equal(0, stand.Log.Snapshots.DueBytes);
    }

    [Fact]
    public void Snapshots_of_a_million_producers_add_at_most_an_eighth_to_the_writes()
    {
        var snapshotBytes = ProducerSnapshot.SizeOf(1_000_000);

        Assert.False(SnapshotRule.Default.IsDue((int)(8 * snapshotBytes) - 1, snapshotBytes));
        Assert.True(SnapshotRule.Default.IsDue((int)(8 * snapshotBytes), snapshotBytes));
    }

    [Fact]
    public async Task A_large_snapshot_goes_to_the_disk_in_pieces_that_take_turns()
    {
        var disk = new SimulatedFileSystem(1);
        var options = Options with { SnapshotRule = Rule with { LogBytesMin = 1_000, LogBytesPerSnapshotByte = 1 } };
        await using var directory = LogDirectory.Open("/data", options, disk, new ManualClock(), NullLogger.Instance);
        var log = directory.CreateOrOpen(LogStand.Partition, LogStand.TopicId, new LogConfig());
        for (var id = 0; id < 100; id++)
        {
            var batch = TestBatches.Make(producerId: id, producerEpoch: 0, baseSequence: 0);
            log.Append(TestBatches.Sequence(batch), AppendOrigin.Client, 0);
        }

        List<(int SizeInBytes, bool HasTurn)> pieces = [];
        disk.OnWritten = (path, bytes) =>
        {
            if (path.Contains("snapshot", StringComparison.Ordinal) && bytes.Length > 0)
            {
                var next = directory.Disk.Device.TakeTurnAsync(BacklogKind.Snapshots, int.MaxValue);
                pieces.Add((bytes.Length, !next.IsCompleted));
                _ = EndAsync(next);
            }
        };

        directory.CheckpointRecoveryPoints();

        disk.OnWritten = null;
        Assert.Equal([(1_000, true), (1_000, true), (1_000, true), (1_000, true), (610, true)], pieces);
        var stored = disk.ReadAll(SegmentNames.PathOf(log.DirectoryPath, 100, SegmentNames.Snapshot));
        Assert.Equal(ProducerSnapshot.Encode(log.Producers.Table), stored);

        static async Task EndAsync(Task<DiskTurn> turn) => (await turn.ConfigureAwait(false)).Dispose();
    }

    private static IEnumerable<int> Marked(LogStand stand) => stand.Logs
        .Where(log => IndexMark.Among(stand.Files.ListFiles(log.DirectoryPath)).Count > 0)
        .Select(log => log.Partition.Partition);

    private static void Fill(LogStand stand, PartitionLog log, int count, bool doTimesRise = true)
    {
        for (var i = 0; i < count; i++)
        {
            stand.Clock.NowMs += doTimesRise ? 1 : 0;
            var batch = TestBatches.Make(text: new string('x', BatchBytes), timestampMs: stand.Clock.NowMs);
            Assert.Equal(AppendError.None, log.Append(TestBatches.Sequence(batch), AppendOrigin.Client, 0).Error);
        }

        stand.Flush();
    }

    private static void FillSegments(LogStand stand, int count)
    {
        for (var i = 0; i < count; i++)
        {
            Fill(stand, stand.Log, 3);
            stand.Log.Roll();
        }

        stand.Flush();
    }

    // Each block counts once, as it does for a cold page cache.
    private static int BytesReadAfterPowerCut(LogStand stand)
    {
        HashSet<(string Path, long Block)> blocks = [];
        stand.Simulation!.OnRead = (path, position, sizeInBytes) =>
        {
            for (var at = position; at < position + sizeInBytes && path != stand.JournalPath; at += 512)
            {
                blocks.Add((path, at / IFile.BlockBytes));
            }
        };
        stand.CutPower(survival: 0);
        stand.Simulation.OnRead = null;
        return blocks.Count * IFile.BlockBytes;
    }
}
