using System.Diagnostics;
using FastLog.Records;
using FastLog.Storage.Inspection;

namespace FastLog.Storage.Tests;

/// <summary>Appends that wait in memory: who sees them, when they are written, and what a crash leaves.</summary>
public sealed class GatheringTests(ITestOutputHelper output)
{
    private const int IdleMs = 5_000;

    [Theory]
    [InlineData(5_000, false)]
    [InlineData(20_000, true)]
    public void What_has_waited_goes_past_the_page_cache_only_if_it_is_much(int valueBytes, bool isDirect)
    {
        var stand = Busy();
        stand.Directory.CheckpointRecoveryPoints();
        stand.MustAppend(TestBatches.Make(1, new string('x', valueBytes)));

        stand.Directory.WriteBehind();
        stand.Directory.WriteBehind();

        var wholeBlocksBytes = ((stand.Log.SizeInBytes / IFile.BlockBytes) + 1) * IFile.BlockBytes;
        Assert.Equal(isDirect ? wholeBlocksBytes : stand.Log.SizeInBytes, FileLength(stand));
        stand.Append();
        stand.Flush();
        stand.Directory.CheckpointRecoveryPoints();
        Assert.Equal(isDirect, FileLength(stand) > stand.Log.SizeInBytes);
        var expected = stand.ReadAll();
        stand.CutPower(survival: 0);
        AssertSame(expected, stand.ReadAll());
    }

    [Fact]
    public void Records_go_through_the_page_cache_except_while_their_rate_is_high()
    {
        var stand = new LogStand(options: LogStand.Options with { DirectBytesPerSecondMin = 1_000_000 });

        // These are 0.8, 2, 0.8 and 0.4 MB/s. The way back lags.
        foreach (var (gapMs, isDirect) in ((int, bool)[])[(25, false), (10, true), (25, true), (50, false)])
        {
            for (var passedMs = 0; passedMs < 600; passedMs += gapMs)
            {
                stand.Clock.Advance(gapMs);
                stand.MustAppend(TestBatches.Make(1, new string('x', 20_000)));
                stand.Flush();
                stand.Directory.CheckpointRecoveryPoints();
            }

            // A direct write fills its last block with zeros.
            Assert.Equal(isDirect, FileLength(stand) > stand.Log.SizeInBytes);
        }

        var expected = stand.ReadAll();
        stand.CutPower(survival: 0);
        AssertSame(expected, stand.ReadAll());
    }

    [Fact]
    public void What_is_acknowledged_without_a_sync_survives_the_process()
    {
        var stand = new LogStand(config: new LogConfig { FlushMessages = long.MaxValue }, options: LogStand.Options);
        AppendMany(stand, 50);

        stand.Kill();

        Assert.Equal(50, stand.ReadAll().Count);
    }

    [Fact]
    public void What_only_the_journal_and_the_memory_had_survives_the_process()
    {
        var stand = Busy();
        var expected = stand.ReadAll();
        Assert.True(FileLength(stand) < stand.Log.SizeInBytes);

        stand.Kill();

        LogStand.AssertHolds(expected, stand.Log);
    }

    [Fact]
    public void A_replay_finds_entries_that_lie_across_the_windows_it_reads()
    {
        var stand = new LogStand(
            options: LogStand.Options with { CommitJournalBytes = 8 << 20, AppendBufferBytes = 4 << 20 });
        for (var i = 0; i < 300; i++)
        {
            stand.MustAppend(TestBatches.Make(1, new string('x', 10_000)));
            stand.Flush();
        }

        Assert.InRange(FileLength(stand), 0, 20_000);
        stand.CutPower(survival: 0);

        Assert.Equal(300, stand.ReadAll().Count);
    }

    [Fact]
    public void Gathered_appends_reach_their_file_in_one_write_within_two_seconds()
    {
        var stand = Busy();
        var writesCount = 0;
        stand.Log.ReadRecords(stand.Log.LogEndOffset, 100, long.MaxValue, atLeastOneBatch: true);
        stand.Append();
        stand.Simulation!.OnWritten = (path, _) => writesCount += path == stand.JournalPath ? 0 : 1;

        stand.Directory.WriteBehind();
        stand.Directory.WriteBehind();

        Assert.Equal((1, stand.Log.SizeInBytes), (writesCount, FileLength(stand)));
    }

    [Theory]
    [InlineData("idle")]
    [InlineData("roll")]
    [InlineData("stop")]
    public async Task The_zeros_behind_a_direct_write_go_for_good(string occasion)
    {
        var stand = Busy();
        stand.Directory.CheckpointRecoveryPoints();
        var sizeInBytes = stand.Log.SizeInBytes;
        Assert.True(FileLength(stand) > sizeInBytes && FileLength(stand) % IFile.BlockBytes == 0);

        stand.Clock.NowMs += IdleMs;
        switch (occasion)
        {
            case "idle":
                stand.Directory.WriteBehind();
                break;
            case "roll":
                stand.Log.Roll();
                break;
            default:
                await stand.Directory.DisposeAsync();
                break;
        }

        Assert.Equal(0, stand.Directory.AppendBufferUsedBytes);
        stand.Simulation!.Crash(survival: 0);
        Assert.Equal(sizeInBytes, FileLength(stand));
    }

    [Theory]
    [InlineData(400_000)]
    [InlineData(2_000_000)]
    [InlineData(3_000_000)]
    public void A_full_segment_has_no_reserved_blocks_to_give_back(int segmentBytes)
    {
        var stand = new LogStand(config: new LogConfig { SegmentBytes = segmentBytes }, options: LogStand.Options);
        var batch = TestBatches.Make(1, new string('v', 16_000));
        var bytesBefore = stand.Simulation!.UsedBytes();
        while (!stand.Log.MayRollFor(new(batch)))
        {
            stand.MustAppend(batch);
            stand.Directory.WriteBehind();
        }

        Assert.InRange(stand.Simulation.UsedBytes() - bytesBefore - stand.Log.SizeInBytes, 0, IFile.BlockBytes - 1);
    }

    [Fact]
    public void A_busy_log_tells_which_append_will_roll()
    {
        var stand = new LogStand(config: new LogConfig { SegmentBytes = 1_000 }, options: LogStand.Options);
        var batch = TestBatches.Make(1);
        while (stand.Log.SegmentCount < 4)
        {
            var expectedCount = stand.Log.SegmentCount + (stand.Log.MayRollFor(new(batch)) ? 1 : 0);
            stand.MustAppend(batch);
            Assert.Equal(expectedCount, stand.Log.SegmentCount);
        }
    }

    [Fact]
    public void A_full_disk_refuses_appends_and_takes_all_that_were_accepted()
    {
        var stand = Busy();
        stand.Simulation!.CapacityBytes = stand.Simulation.UsedBytes();
        var batch = TestBatches.Make(1, new string('x', 3_000));
        var end = stand.Log.LogEndOffset;
        while (stand.Append(batch).Error is var error && error != AppendError.NoSpace)
        {
            Assert.Equal(AppendError.None, error);
            end++;
        }

        stand.Flush();

        Assert.False(stand.Directory.IsOffline);
        Assert.Equal(end, stand.Log.DurableEndOffset);
        stand.Simulation.CapacityBytes = long.MaxValue;
        stand.CutPower(survival: 0);
        Assert.Equal(end, stand.Log.LogEndOffset);
    }

    [Theory]
    [InlineData(DiskException.InputOutputError)]
    [InlineData(DiskException.OutOfSpace)]
    public void After_a_failed_write_out_nothing_more_is_acknowledged_and_nothing_acknowledged_is_lost(int error)
    {
        var stand = Busy();
        var end = stand.Log.DurableEndOffset;
        stand.Simulation!.Fault = (call, path) => call == "pwrite" && path.EndsWith(".log") ? error : 0;
        stand.Directory.WriteBehind();
        stand.Directory.WriteBehind();
        stand.Simulation.Fault = null;

        stand.Append();
        stand.Flush();

        Assert.True(stand.Directory.IsOffline);
        Assert.Equal(end, stand.Log.DurableEndOffset);
        stand.CutPower(survival: 0);
        Assert.Equal(end, stand.Log.LogEndOffset);
    }

    [Fact]
    public void The_files_of_a_busy_log_are_found_sound()
    {
        var config = new LogConfig { IndexIntervalBytes = 0 };
        var stand = new LogStand(config: config, options: LogStand.Options);
        for (var round = 0; round < 3; round++)
        {
            // More index entries than wait in memory.
            AppendMany(stand, 600);
            stand.Flush();
            List<Finding> findings = [];
            LogVerifier.Verify(stand.Files, stand.RootPath, findings.Add);
            Assert.StartsWith("has data format 3", Assert.Single(findings).Problem, StringComparison.Ordinal);
            stand.Directory.WriteBehind();
            stand.Directory.WriteBehind();
        }
    }

    [Fact]
    public void Closing_files_that_write_directly_keeps_all_records()
    {
        var options = LogStand.Options with { AppendBufferBytes = 16 << 20 };
        var stand = new LogStand(logs: 300, options: options) { OpenFilesMax = 10 };
        stand.Kill();
        var depthMax = 0;
        stand.Simulation!.OnSyncing = _ => depthMax = Math.Max(depthMax, new StackTrace().FrameCount);
        var depth = new StackTrace().FrameCount;
        foreach (var log in stand.Logs)
        {
            log.Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, 0);
        }

        // One file's last write must not close the next one, and so on until the stack ends.
        Assert.InRange(depthMax - depth, 1, 40);
        Assert.All(stand.Logs, log => Assert.Single(LogStand.ReadAll(log)));
    }

    [Fact]
    public void Beyond_the_buffer_appends_are_written_at_once()
    {
        var stand = new LogStand(options: LogStand.Options with { AppendBufferBytes = 32 * 1024 });
        for (var i = 0; i < 40; i++)
        {
            stand.MustAppend(TestBatches.Make(1, new string('x', 5_000)));
            Assert.InRange(stand.Log.SizeInBytes - FileLength(stand), 0, 32 * 1024);
        }

        Assert.Equal(40, stand.ReadAll().Count);
    }

    [Fact]
    public async Task On_a_real_disk_readers_see_what_was_appended_while_it_changes_its_way()
    {
        var random = TestSeed.Begin(output);
        var root = Directory.CreateTempSubdirectory("fastlog-gathering-").FullName;
        try
        {
            var options = LogStand.Options with { UnreadMsMin = 0, AppendBufferBytes = 512 * 1024 };
            var config = new LogConfig { SegmentBytes = 4 * 1024 * 1024 };
            var stand = new LogStand(new PosixFileSystem(), config, root, options: options);
            List<byte[]> expected = [];
            var isDone = false;
            var flusher = Repeat(stand.Flush);
            var catchUp = Repeat(() =>
            {
                stand.Directory.RunCatchUp();
                stand.Directory.WriteBehind();
            });
            for (var offset = 0; offset < 1_500; offset++)
            {
                stand.Clock.NowMs += random.Next(100) == 0 ? IdleMs : 1;
                var text = new string((char)('a' + (offset % 26)), 1 + random.Next(1 << random.Next(17)));
                var batch = TestBatches.Make(1, text);
                stand.MustAppend(batch);
                expected.Add(TestBatches.Stored(batch, offset, 0));
                if (random.Next(4) == 0)
                {
                    var from = Math.Max(0, offset - random.Next(5));
                    AssertSame(expected[from..], stand.ReadAll(from));
                    Assert.Equal(expected[from], LogStand.Take(stand.Log.ReadRecords(from, 1, long.MaxValue, true)));
                }
            }

            Volatile.Write(ref isDone, true);
            await Task.WhenAll(flusher, catchUp);
            await stand.RestartCleanly();
            Assert.True(stand.Directory.WasCleanShutdown);
            AssertSame(expected, stand.ReadAll());
            await stand.Directory.DisposeAsync();

            Task Repeat(Action action) => Task.Factory.StartNew(
                () =>
                {
                    while (!Volatile.Read(ref isDone))
                    {
                        action();
                        Thread.Yield();
                    }
                },
                TaskCreationOptions.LongRunning);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private static void AssertSame(List<byte[]> expected, List<byte[]> found)
    {
        Assert.Equal(expected.Count, found.Count);
        Assert.All(expected.Zip(found), pair => Assert.True(pair.First.AsSpan().SequenceEqual(pair.Second)));
    }

    /// <summary>A log whose newest records are durable in the journal and not in their file.</summary>
    private static LogStand Busy()
    {
        var stand = new LogStand();
        stand.Append();
        stand.Flush();
        AppendMany(stand, 100);
        stand.Flush();
        Assert.Equal(stand.Log.LogEndOffset, stand.Log.DurableEndOffset);
        return stand;
    }

    private static void AppendMany(LogStand stand, int count)
    {
        for (var i = 0; i < count; i++)
        {
            stand.MustAppend(TestBatches.Make(1));
        }
    }

    private static long FileLength(LogStand stand) => stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log));
}
