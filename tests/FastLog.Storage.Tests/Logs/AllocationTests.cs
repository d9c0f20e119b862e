using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests;

[CollectionDefinition(nameof(AllocationTests), DisableParallelization = true)]
public sealed class AllocationCollection;

/// <summary>Steady state on the kernel's files: nothing is allocated per append, read or group commit.</summary>
[Collection(nameof(AllocationTests))]
public sealed class AllocationTests : IDisposable
{
    private const int WarmUps = 3000;
    private const int Batches = 5000;

    private readonly string _root = Directory.CreateTempSubdirectory("fastlog-storage-").FullName;

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Fact]
    public async Task Appends_and_reads_allocate_nothing()
    {
        LogStand stand = new(new PosixFileSystem(), root: Path.Combine(_root, "data"));
        ReadOnlySequence<byte> plain = TestBatches.InPieces(TestBatches.Make(20, "some text"), 400);
        ReadOnlySequence<byte>[] idempotent =
            [.. Enumerable.Range(0, Batches).Select(i => TestBatches.Sequence(TestBatches.Make(1, producerId: 7, producerEpoch: 0, baseSequence: i)))];
        int next = 0;
        Action round = () =>
        {
            int i = next++;
            Use(stand.Log.Append(plain, AppendOrigin.Client, 1));
            Use(stand.Log.Append(idempotent[i], AppendOrigin.Client, 1));
            Use(stand.Log.Read(stand.Log.LogEndOffset - 1, 100_000, long.MaxValue, true));
            Use(stand.Log.Read(i * 17 % stand.Log.LogEndOffset, 3000, long.MaxValue, true));
        };
        long allocated = Allocations.OfSteadyState(round, WarmUps, rounds: (Batches - WarmUps) / 5);
        await stand.Directory.DisposeAsync();
        Assert.Equal(0, allocated);
    }

    // Assert.Equal would box, and allocate more than all it measures.
    private static void Use(in AppendResult result) => Assert.True(result.Error == AppendError.None);

    private static void Use(in ReadResult result)
    {
        Assert.True(result.SizeInBytes > 0);
        result.Lease!.Dispose();
    }

    [Fact]
    public async Task Group_commits_allocate_nothing_on_the_flushers_thread()
    {
        // Code that is not yet optimized allocates, and the runtime replaces it in the background.
        await Wait.UntilAsync(async () => await MeasureCommitsAsync() == 0, "the flusher's code is warm");

        Assert.Equal(0, await MeasureCommitsAsync());
    }

    private static async Task<long> MeasureCommitsAsync()
    {
        using ScratchDirectory scratch = new();
        // The journal stays in one half: a change of halves lists the logs that are to catch up.
        LogDirectoryOptions options = LogStand.Options with { CommitJournalBytes = 64 << 20 };
        LogDirectory directory = LogDirectory.Open(
            scratch.Path, options, new PosixFileSystem(), TimeProvider.System, NullLogger.Instance);
        ThreadMeter meter = new();
        PartitionLog[] logs =
            [.. Enumerable.Range(0, 4).Select(i => directory.CreateOrOpen(new TopicPartition("t", i), LogStand.TopicId, new LogConfig()))];
        Array.ForEach(logs, log => log.Listener = meter);
        ReadOnlySequence<byte> batch = TestBatches.Sequence(TestBatches.Make(3));
        AppendAndFlush(directory, logs, batch, 100);
        meter.Restart();
        AppendAndFlush(directory, logs, batch, 100);
        await directory.DisposeAsync();
        Assert.True(meter.CallsCount >= 100);
        return meter.AllocatedBytes;
    }

    private static void AppendAndFlush(LogDirectory directory, PartitionLog[] logs, in ReadOnlySequence<byte> batch, int rounds)
    {
        for (int i = 0; i < rounds; i++)
        {
            // All rounds are alike, so that nothing happens for the first time after the warm-up.
            directory.HoldCommits();
            for (int n = 0; n < logs.Length; n++)
                logs[n].Append(batch, AppendOrigin.Client, 1);
            directory.ReleaseCommits();
            directory.Flusher.WaitUntilIdle();
        }
    }

    /// <summary>Called on the flusher's thread, it sees what that thread allocated since the restart.</summary>
    private sealed class ThreadMeter : ILogListener
    {
        private long _startBytes = -1;

        public int CallsCount { get; private set; }

        public long AllocatedBytes { get; private set; }

        public void Restart() => (_startBytes, CallsCount) = (-1, 0);

        public void OnAppended(PartitionLog log, long logEndOffset)
        {
        }

        public void OnDurableEndAdvanced(PartitionLog log, long durableEndOffset)
        {
            long bytes = GC.GetAllocatedBytesForCurrentThread();
            if (_startBytes < 0)
                _startBytes = bytes;
            AllocatedBytes = bytes - _startBytes;
            CallsCount++;
        }

        public void OnFailed(PartitionLog log, Exception failure)
        {
        }
    }
}
