using System.Buffers;
using FastLog.Records;
using FastLog.Storage.Gathering;

namespace FastLog.Storage.Tests.Logs;

/// <summary>Logs with few appends go through memory too, and hold neither space nor memory for long.</summary>
public sealed class QuietLogTests
{
    private static readonly byte[] Batch = TestBatches.Make(1, new string('x', 600));

    [Theory]
    [InlineData(300)]
    [InlineData(3_000)]
    [InlineData(20_000)]
    public void Nearly_all_appends_of_a_steady_log_need_no_thread_of_the_disk_and_it_never_rests(int gapMs)
    {
        var stand = new LogStand();
        AppendEvery(stand, gapMs, count: 5);
        var truncationsCount = 0;
        stand.Simulation!.Fault = (call, _) => (truncationsCount += call == "ftruncate" ? 1 : 0) * 0;

        Assert.InRange(AppendEvery(stand, gapMs, count: 100), 0, 2);

        Assert.Equal(0, truncationsCount);
        stand.CutPower(survival: 0);
        Assert.Equal(105, stand.ReadAll().Count);
    }

    [Fact]
    public void A_lone_append_reserves_only_its_blocks_and_its_rest_costs_no_sync()
    {
        var stand = new LogStand();
        AppendEvery(stand, gapMs: 120_000, count: 1);
        List<string> calls = [];
        stand.Simulation!.Fault = (call, path) =>
        {
            calls.Add(path.EndsWith(SegmentNames.Log, StringComparison.Ordinal) ? call : "");
            return 0;
        };

        AppendEvery(stand, gapMs: 120_000, count: 10);

        Assert.Contains("pwrite", calls);
        Assert.DoesNotContain(calls, call => call is "ftruncate" or "fdatasync");
        Assert.False(stand.Log.Gathering.IsGathering);
        Assert.Equal(0, stand.Log.Set.Resources.TailCache!.UsedBytes);
        Assert.Equal(stand.Log.SizeInBytes, stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log)));
    }

    [Fact]
    public void A_log_that_falls_silent_gives_its_reserved_space_back_within_a_minute()
    {
        var stand = new LogStand();
        AppendEvery(stand, gapMs: 2_000, count: 50);
        var usedBytes = stand.Simulation!.UsedBytes();

        Pass(stand, 50_000);

        Assert.False(stand.Log.Gathering.IsGathering);
        Assert.InRange(stand.Simulation.UsedBytes(), 0, usedBytes - 1);
        Assert.Equal(stand.Log.SizeInBytes, stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log)));
    }

    [Fact]
    public void A_crowd_of_quiet_logs_leaves_memory_to_a_busy_one_and_has_none_after_the_next_pass()
    {
        const int ChunksCount = 16;
        var options = LogStand.Options with { AppendBufferBytes = ChunksCount * TailCache.ChunkBytes };
        var stand = new LogStand(logs: 100, options: options);
        var cache = stand.Log.Set.Resources.TailCache!;
        Array.ForEach([stand.Log, stand.Log, .. stand.Logs], log => Assert.Equal(AppendError.None, Append(log).Error));
        Assert.Equal(ChunksCount * 3 / 4 * TailCache.ChunkBytes, cache.UsedBytes);

        for (var i = 0; i < 60; i++)
        {
            Append(stand.Log);
        }

        Assert.Equal(0, stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log)));
        stand.Flush();
        Pass(stand, 2_000);
        Assert.InRange(cache.UsedBytes, 0, TailCache.ChunkBytes);
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs[1..], log => Assert.Equal(1, log.LogEndOffset));
    }

    [Fact]
    public void A_full_disk_refuses_the_append_of_a_quiet_log_before_it_is_acknowledged()
    {
        var stand = new LogStand();
        stand.Simulation!.CapacityBytes = stand.Simulation.UsedBytes() + 100;

        Assert.False(TryAppendToMemory(stand.Log));
        Assert.Equal(AppendError.NoSpace, Append(stand.Log).Error);

        Assert.Equal((0, false), (stand.Log.LogEndOffset, stand.Directory.IsOffline));
    }

    [Fact]
    public void What_fits_the_reserved_block_of_a_log_at_rest_is_written_out_even_on_a_full_disk()
    {
        var stand = new LogStand();
        AppendEvery(stand, gapMs: 120_000, count: 1);
        stand.Simulation!.CapacityBytes = stand.Simulation.UsedBytes();

        Assert.Equal(0, AppendEvery(stand, gapMs: 120_000, count: 1));

        Assert.Equal((2, false), (stand.Log.DurableEndOffset, stand.Directory.IsOffline));
        Assert.Equal(2 * Batch.Length, stand.Files.FileLength(stand.LogPath(0, SegmentNames.Log)));
    }

    [Fact]
    public void Logs_that_fall_silent_together_rest_in_a_tenth_of_each_period()
    {
        var stand = new LogStand(logs: 30, options: LogStand.Options with { DirectBytesPerSecondMin = int.MaxValue });
        for (var i = 0; i < 20; i++)
        {
            Array.ForEach(stand.Logs, log => Append(log));
        }

        stand.Flush();
        stand.Simulation!.Fault = (call, _) =>
        {
            stand.Clock.Advance(call == "ftruncate" ? 10 : 0);
            return 0;
        };

        for (var restedCount = 10; restedCount <= 30; restedCount += 10)
        {
            stand.Clock.NowMs += 5_000;
            stand.Directory.WriteBehind(TimeSpan.FromSeconds(1));
            Assert.Equal(restedCount, stand.Logs.Count(log => !log.Gathering.IsGathering));
        }
    }

    [Fact]
    public void A_rest_leaves_a_preallocated_segment_its_space()
    {
        var stand = new LogStand(config: new() { Preallocate = true, SegmentBytes = 1024 * 1024 });
        AppendEvery(stand, gapMs: 100, count: 20);
        var usedBytes = stand.Simulation!.UsedBytes();

        Pass(stand, 60_000);

        Assert.False(stand.Log.Gathering.IsGathering);
        Assert.InRange(stand.Simulation.UsedBytes(), usedBytes, long.MaxValue);
    }

    [Fact]
    public void A_record_without_a_timestamp_is_young_while_the_old_file_lacks_it()
    {
        var stand = new LogStand(config: new() { RetentionMs = 60_000 });
        var batch = TestBatches.Make(1, timestampMs: -1);
        stand.MustAppend(batch);
        stand.Flush();
        Pass(stand, 10_000);
        stand.Clock.NowMs += 120_000;
        stand.MustAppend(batch);
        stand.Flush();

        var ageFromMs = SegmentAge.FromMs(stand.Log.Set, stand.Log.Set.Segments[^1], stand.Clock.NowMs - 60_000);

        Assert.Equal(stand.Clock.NowMs, ageFromMs);
    }

    [Fact]
    public void Append_times_rise_with_the_offsets_when_one_producer_overtakes_another()
    {
        var stand = new LogStand(config: new() { MessageTimestampType = TimestampType.LogAppendTime });
        stand.MustAppend(Batch);
        AppendResult overtaking = default;
        using var slow = new OvertakenBatch(() =>
        {
            stand.Clock.NowMs += 3;
            overtaking = Append(stand.Log);
        });

        Assert.True(stand.Log.TryAppendToMemory(
            new(slow.Bytes), AppendOrigin.Client, leaderEpoch: 0, guard: null, out _, out var overtaken));

        Assert.Equal((1, 2), (overtaking.BaseOffset, overtaken.BaseOffset));
        Assert.Equal(overtaking.LogAppendTimeMs, overtaken.LogAppendTimeMs);
    }

    /// <returns>How many of the appends needed the disk.</returns>
    private static int AppendEvery(LogStand stand, int gapMs, int count)
    {
        var atDiskCount = 0;
        for (var i = 0; i < count; i++)
        {
            if (!TryAppendToMemory(stand.Log))
            {
                stand.MustAppend(Batch);
                atDiskCount++;
            }

            stand.Flush();
            Pass(stand, gapMs);
        }

        return atDiskCount;
    }

    private static void Pass(LogStand stand, int ms)
    {
        for (; ms > 0; ms -= 1_000)
        {
            stand.Clock.NowMs += Math.Min(ms, 1_000);
            stand.Directory.WriteBehind();
        }
    }

    private static AppendResult Append(PartitionLog log) =>
        log.Append(new ReadOnlySequence<byte>(Batch), AppendOrigin.Client, leaderEpoch: 0);

    private static bool TryAppendToMemory(PartitionLog log) =>
        log.TryAppendToMemory(new(Batch), AppendOrigin.Client, leaderEpoch: 0, guard: null, out _, out _);

    /// <summary>Lets something happen when the log first looks at the batch, which is before it takes its lock.
    /// </summary>
    private sealed class OvertakenBatch(Action? overtake) : MemoryManager<byte>
    {
        public Memory<byte> Bytes => CreateMemory(Batch.Length);

        public override Span<byte> GetSpan()
        {
            Interlocked.Exchange(ref overtake, null)?.Invoke();
            return Batch;
        }

        public override MemoryHandle Pin(int elementIndex = 0) => throw new NotSupportedException();

        public override void Unpin() => throw new NotSupportedException();

        protected override void Dispose(bool disposing) => overtake = null;
    }
}
