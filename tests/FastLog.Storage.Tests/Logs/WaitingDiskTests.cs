using FastLog.Platform;

namespace FastLog.Storage.Tests;

/// <summary>What other threads can do with a log while one is inside a call to its disk.</summary>
public sealed class WaitingDiskTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly LogDirectoryOptions Gathering = LogStand.Options;

    private static readonly Dictionary<string, Action<LogStand>> Operations = new()
    {
        ["commit"] = stand => stand.Flush(),
        ["roll"] = stand => stand.Log.Roll(),
        ["truncation"] = stand => stand.Log.TruncateTo(1),
        ["restart"] = stand => stand.Log.TruncateFullyAndStartAt(1_000),
        ["DeleteRecords"] = stand => stand.Log.AdvanceLogStart(2),
        ["checkpoint"] = stand => stand.Directory.CheckpointRecoveryPoints(),
        ["high watermarks"] = stand => stand.Directory.CheckpointHighWatermarks([new(LogStand.Partition, 1)]),
        ["deletion"] = stand => stand.Delete(),
    };

    public static TheoryData<string> OperationNames => [.. Operations.Keys];

    [Theory]
    [MemberData(nameof(OperationNames))]
    public void Work_in_memory_waits_for_no_call_to_the_disk(string operation)
    {
        var stand = new LogStand(options: Gathering);
        stand.Append();
        stand.Append();
        stand.Log.Roll();
        stand.Append();
        var (owner, callsCount) = (Thread.CurrentThread, 0);
        stand.Simulation!.OnCall = (call, path) =>
        {
            Assert.True(Thread.CurrentThread == owner, $"work in memory has called {call} of {path}");
            callsCount++;
            Assert.True(Task.Run(() => UseMemory(stand)).Wait(Patience), $"work in memory waits for {call} of {path}");
        };

        Operations[operation](stand);

        Assert.NotEqual(0, callsCount);
    }

    [Fact]
    public void Only_a_busy_log_with_room_takes_an_append_without_its_disk()
    {
        var stand = new LogStand(config: new() { SegmentBytes = 1_000 }, options: Gathering);
        Assert.False(TryAppendToMemory(stand));
        stand.Append();
        stand.Simulation!.OnCall = (call, _) => Assert.Fail(call);

        while (TryAppendToMemory(stand))
        {
        }

        Assert.Equal((1, 1_000 / TestBatches.Make().Length), (stand.Log.SegmentCount, stand.Log.LogEndOffset));
    }

    [Theory]
    [InlineData(AppendOrigin.Client)]
    [InlineData(AppendOrigin.Replication)]
    public void A_write_that_is_fenced_on_its_way_leaves_no_record(AppendOrigin origin)
    {
        var stand = new LogStand(options: LogStand.WritingThrough);
        var isFenced = stand.OnFirst("pwrite", SegmentNames.Log, () => stand.Log.Fence(1));

        Assert.Equal(AppendError.NotLeader, stand.Append(TestBatches.Make(), origin).Error);

        Assert.True(isFenced());
        Assert.Equal(0, stand.Log.LogEndOffset);
        stand.CutPower(survival: 1);
        Assert.Empty(stand.ReadAll());
    }

    [Fact]
    public async Task A_read_from_memory_opens_no_file_and_keeps_no_lease()
    {
        var stand = new LogStand();
        stand.Append();
        stand.Log.Roll();
        await stand.RestartCleanly();

        Assert.Throws<NeedsDiskException>(() =>
        {
            using var access = DiskAccess.MemoryOnly();
            stand.ReadAll();
        });

        Assert.Single(stand.ReadAll());
        stand.Delete();
        Assert.Equal(0, stand.Directory.OpenFilesCount);
    }

    [Fact]
    public void A_write_out_that_finds_the_disk_full_fails_the_directory_and_names_that_cause()
    {
        var stand = new LogStand(options: Gathering with { CommitJournalBytes = 0 });
        stand.Append();
        stand.Simulation!.Fault = (call, _) => call == "pwrite" ? DiskException.OutOfSpace : 0;

        stand.Flush();

        var failure = Assert.IsType<DiskException>(stand.Directory.Failure);
        Assert.Equal((DiskException.OutOfSpace, false), (failure.ErrorNumber, failure.IsOutOfSpace));
    }

    private static bool TryAppendToMemory(LogStand stand) => stand.Log.TryAppendToMemory(
        new(TestBatches.Make()), AppendOrigin.Client, leaderEpoch: 1, guard: null, out _, out _);

    private static void UseMemory(LogStand stand)
    {
        var log = stand.Log;
        log.Fence(1);
        log.Listener = null;
        log.GuardTransaction(producerId: 7, producerEpoch: 0, baseSequence: 0);
        log.ActiveProducers();
        log.LastStableOffset(log.LogStartOffset);
        log.MayReadFromDisk(log.LogStartOffset, maxBytes: 1);
        stand.Directory.CheckpointedHighWatermark(log.Partition);
        // Each append asks for another commit, so there are only a few.
        _ = log.LogEndOffset < 20 && TryAppendToMemory(stand);
    }
}
