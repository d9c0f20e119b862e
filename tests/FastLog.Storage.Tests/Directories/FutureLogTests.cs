using FastLog.Records;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests;

/// <summary>A log that moves from one directory to another while it is written, read, cut and shortened.</summary>
public sealed class FutureLogTests : IAsyncDisposable
{
    private const int CopiedBytes = 400;

    private static readonly LogConfig SmallSegments = new()
    {
        SegmentBytes = 1000,
        IndexIntervalBytes = 100,
        IsCompacted = true,
        DeleteRetentionMs = 0,
    };

    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly ManualClock _clock = new();
    private LogDirectory _a;
    private LogDirectory _b;

    public FutureLogTests()
    {
        (_a, _b) = (Open("/a"), Open("/b"));
    }

    public async ValueTask DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
    }

    [Fact]
    public void Each_run_of_a_copy_is_sent_to_the_disk_before_the_next_one_is_read()
    {
        var log = Create(_a);
        Append(log, 5, "before");
        var future = _b.BeginMove(log);
        List<long> writtenEnds = [];
        _files.OnWriteBack = (position, sizeInBytes) => writtenEnds.Add(position + sizeInBytes);

        var copiedBytes = future.Copy(CopiedBytes);

        Assert.Equal([copiedBytes!.Value], writtenEnds);
    }

    [Fact]
    public void Whoever_holds_the_log_goes_on_with_it_in_the_other_directory()
    {
        var log = Create(_a);
        Append(log, 5, "before");
        var future = _b.BeginMove(log);
        Assert.Equal((5, 0L), (future.OffsetLag, future.SizeInBytes));

        while (future.Copy(CopiedBytes) > 0)
        {
            Assert.Same(future, Assert.Single(_b.Futures));
        }

        Append(log, 1, "meanwhile");
        Assert.Equal(1, future.OffsetLag);
        var before = LogStand.ReadAll(log);
        future.TakePlace();

        Assert.Equal("/b/orders-0", log.DirectoryPath);
        LogStand.AssertHolds(before, log);
        Assert.Equal(6, log.DurableEndOffset);
        Append(log, 1, "after");
        _b.RunFlusher();
        Assert.Equal((7, 7), (log.LogEndOffset, log.DurableEndOffset));
        Assert.Equal((null, log), (_a.Find(log.Partition), _b.Find(log.Partition)));
        Assert.False(_files.DirectoryExists("/a/orders-0"));
        Assert.False(_files.FileExists("/b/orders-0/moved-from"));
        Assert.Empty(_b.Futures);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_proof_that_a_start_is_older_than_tiering_moves_with_the_log(bool isOlder)
    {
        var log = Create(_a);
        Append(log, 5, "before");
        log.Config = SmallSegments with { MayBecomeTiered = isOlder };
        log.AdvanceLogStart(3);
        log.Config = SmallSegments;
        var future = _b.BeginMove(log);
        while (future.Copy(CopiedBytes) > 0)
        {
        }

        future.TakePlace();
        _files.Crash(survival: 0);
        Reopen();

        Assert.Equal((3, isOlder), (Create(_b).LogStartOffset, Create(_b).HasUntieredStart));
    }

    [Fact]
    public void A_power_cut_leaves_no_copy_without_its_log()
    {
        _b.BeginMove(Create(_a));

        _files.Crash(survival: 0);
        Reopen();

        Assert.Equal(Assert.Single(_b.ArrivingPartitions()), Assert.Single(_a.ExistingPartitions()));
    }

    [Fact]
    public void What_was_queued_for_a_sync_in_the_old_directory_is_synced_in_the_new_one()
    {
        var log = Create(_a);
        var future = _b.BeginMove(log);
        future.Copy(CopiedBytes);
        Append(log, 1, "queued in a");
        future.TakePlace();
        Append(log, 1, "queued still, so not in b");

        // The directory it came from finds it in its queue, and must not vouch for it.
        _a.RunFlusher();
        Assert.Equal(1, log.DurableEndOffset);
        _b.RunFlusher();

        Assert.Equal(2, log.DurableEndOffset);
        _files.Crash(survival: 0);
        Reopen();
        Assert.Equal(2, Create(_b).LogEndOffset);
    }

    [Fact]
    public void A_move_that_is_turned_back_leaves_nothing()
    {
        var log = Create(_a);
        Append(log, 3, "v");
        var future = _b.BeginMove(log);
        future.Copy(CopiedBytes);

        future.Cancel();

        Assert.Empty(_b.Futures);
        Assert.Empty(_b.ArrivingPartitions());
        Assert.Equal("/a/orders-0", log.DirectoryPath);
        Append(log, 1, "v");
        Assert.Equal(4, log.LogEndOffset);
        _b.Space.Removal.RemoveDue();
        Assert.Empty(_files.ListDirectories("/b"));
    }

    [Fact]
    public void A_start_finds_the_move_and_begins_anew()
    {
        var log = Create(_a);
        Append(log, 3, "v");
        _a.RunFlusher();
        _b.BeginMove(log).Copy(CopiedBytes);
        _files.Crash(survival: 0);
        Reopen();

        Assert.Equal(
            new ExistingPartition(LogStand.Partition, LogStand.TopicId), Assert.Single(_b.ArrivingPartitions()));
        log = Create(_a);
        Assert.Equal(3, log.LogEndOffset);
        var future = _b.BeginMove(log);
        Assert.Equal(3, future.OffsetLag);
        Assert.Single(_files.ListDirectories("/b"), name => name.EndsWith("-future", StringComparison.Ordinal));
        future.Copy(CopiedBytes);
        future.TakePlace();

        Assert.Equal(3, LogStand.ReadAll(log).Count);
    }

    [Fact]
    public void A_log_ends_where_it_did_although_compaction_took_its_last_records()
    {
        var log = Create(_a);
        Append(log, 20, "v", key: "k");
        _a.RunFlusher();
        log.Roll();
        _a.RunFlusher();
        _a.Clean(log, log.LogEndOffset);
        Append(log, 1, "v", key: "last");
        log.Roll();
        _a.RunFlusher();
        _a.Clean(log, log.LogEndOffset);
        var (before, end) = (LogStand.ReadAll(log), log.LogEndOffset);

        var future = _b.BeginMove(log);
        future.Copy(CopiedBytes);
        Assert.True(log.Compaction.IsRunning);
        Finish(future);

        Assert.Equal(end, log.LogEndOffset);
        Assert.Equal(before, LogStand.ReadAll(log));
        Append(log, 1, "next");
        Assert.Equal(end + 1, log.LogEndOffset);
        Assert.False(log.Compaction.IsRunning);
    }

    [Fact]
    public void A_full_disk_leaves_the_log_where_it_is_and_the_move_can_go_on_later()
    {
        var log = Create(_a);
        Append(log, 10, new string('v', 300));
        var future = _b.BeginMove(log);
        future.Copy(CopiedBytes);
        _files.Fault = (step, path) =>
            step == "pwrite" && path.StartsWith("/b/", StringComparison.Ordinal) ? DiskException.OutOfSpace : 0;

        Assert.Throws<DiskException>(() => future.Copy(CopiedBytes));
        Append(log, 1, "goes on");
        _files.Fault = null;
        Finish(future);

        Assert.Equal(11, LogStand.ReadAll(log).Count);
        Assert.False(_b.IsOffline);
    }

    [Fact]
    [Trait("Speed", "Slow")]
    public void Whatever_happens_meanwhile_the_copy_is_the_log()
    {
        for (var seed = 0; seed < 300; seed++)
        {
            new History(seed).Run();
        }
    }

    private static void Append(PartitionLog log, int count, string text, string? key = null)
    {
        for (var i = 0; i < count; i++)
        {
            var batch = TestBatches.Make(text: text, keyOf: _ => key ?? "k" + log.LogEndOffset);
            Assert.Equal(
                AppendError.None, log.Append(TestBatches.Sequence(batch), AppendOrigin.Client, leaderEpoch: 0).Error);
        }
    }

    private static void Finish(FutureLog future)
    {
        while (future.Copy(CopiedBytes) > 0 || !future.IsNear)
        {
        }

        future.TakePlace();
    }

    private static PartitionLog Create(LogDirectory directory) =>
        directory.CreateOrOpen(LogStand.Partition, LogStand.TopicId, SmallSegments);

    private LogDirectory Open(string path) =>
        LogDirectory.OpenWith(path, LogStand.Options, _files, _clock, NullLogger.Instance, startsFlusher: false);

    private void Reopen() => (_a, _b) = (Open("/a"), Open("/b"));

    /// <summary>One log under random changes, moving to and fro.</summary>
    private sealed class History(int seed)
    {
        private readonly Random _random = new(seed);
        private readonly SimulatedFileSystem _files = new(seed);

        public void Run()
        {
            LogDirectory[] directories = [Open("/a"), Open("/b")];
            var log = directories[0].CreateOrOpen(LogStand.Partition, LogStand.TopicId, SmallSegments);
            for (var move = 1; move <= 3; move++)
            {
                var (home, next) = (directories[(move + 1) % 2], directories[move % 2]);
                Change(log, home, _random.Next(20));
                var future = next.BeginMove(log);
                for (var step = _random.Next(30); step > 0; step--)
                {
                    Change(log, home, 1);
                    future.Copy(_random.Next(1, 2000));
                }

                while (future.Copy(CopiedBytes) > 0)
                {
                }

                Change(log, home, _random.Next(3));
                var before = State(log);
                future.TakePlace();
                Assert.True(before == State(log), $"seed {seed}: {before} became {State(log)}");
                Assert.Equal(log.LogEndOffset, log.DurableEndOffset);
                Change(log, next, _random.Next(5));
                next.RunFlusher();
            }

            var kept = State(log);
            _files.Crash(_random.Next(3) / 2.0);
            var found = Open("/b").CreateOrOpen(LogStand.Partition, LogStand.TopicId, SmallSegments);
            Assert.True(kept == State(found), $"seed {seed}: {kept} became {State(found)} in a crash");
            Assert.False(_files.DirectoryExists("/a/orders-0"));
        }

        private static string State(PartitionLog log) =>
            $"{log.LogStartOffset} to {log.LogEndOffset}: "
            + string.Join(' ', LogStand.ReadAll(log).Select(batch => Convert.ToHexString(batch.AsSpan(0, 24))));

        private void Change(PartitionLog log, LogDirectory home, int count)
        {
            for (; count > 0; count--)
            {
                switch (_random.Next(12))
                {
                    case 0:
                        log.TruncateTo(_random.NextInt64(log.LogStartOffset, log.LogEndOffset + 1));
                        break;
                    case 1:
                        log.AdvanceLogStart(_random.NextInt64(log.LogStartOffset, log.LogEndOffset + 1));
                        break;
                    case 2:
                        log.Roll();
                        break;
                    case 3 when _random.Next(5) == 0:
                        log.TruncateFullyAndStartAt(log.LogEndOffset + _random.Next(5));
                        break;
                    case 4 or 5:
                        home.RunFlusher();
                        break;
                    default:
                        var records = TestBatches.Make(_random.Next(1, 5), new string('v', _random.Next(200)));
                        var epoch = Math.Max(0, log.LatestEpoch) + (_random.Next(8) == 0 ? 1 : 0);
                        log.Append(TestBatches.Sequence(records), AppendOrigin.Client, epoch);
                        break;
                }
            }
        }

        private LogDirectory Open(string path) => LogDirectory.OpenWith(
            path, LogStand.Options, _files, new ManualClock(), NullLogger.Instance, startsFlusher: false);
    }
}
