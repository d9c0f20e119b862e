using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>The device of log.flush.journal.dir fails, while the log directory is well.</summary>
public sealed class FailedJournalDeviceTests
{
    private const string Fast = "/fast";

    private static readonly LogDirectoryOptions Options =
        LogStand.Options with { JournalDirectory = Fast, SpaceReserveBytes = 16_000 };

    public static TheoryData<string> Uses => ["commit", "cut", "summary", "stop"];

    [Theory]
    [MemberData(nameof(Uses))]
    public async Task Records_in_memory_go_to_their_segments_and_the_directory_goes_on(string use)
    {
        var stand = CommitAndFail(seed: 1);

        await Use(stand, use);

        Assert.False(stand.Directory.IsOffline);
        Assert.NotNull(stand.Directory.JournalFailure);
        var durableEnds = Array.ConvertAll(stand.Logs, log => log.DurableEndOffset);
        Assert.Equal([use switch { "commit" => 4, "cut" => 1, _ => 3 }, 3], durableEnds);
        Assert.Equal(durableEnds, RestartWithoutDevice(stand).Logs.Select(log => (long)LogStand.ReadAll(log).Count));
    }

    [Fact]
    public async Task A_device_that_comes_back_does_not_undo_a_later_cut()
    {
        var stand = CommitAndFail(seed: 1);
        await Use(stand, "commit");
        stand.Log.TruncateTo(1);

        stand.Simulation!.Fault = null;
        stand.CutPower(survival: 0);

        Assert.Equal([1, 3], stand.Logs.Select(log => log.LogEndOffset));
        Assert.Null(stand.Directory.JournalFailure);
    }

    [Theory]
    [MemberData(nameof(Uses))]
    [Trait("Speed", "Slow")]
    public async Task A_power_cut_at_any_step_of_that_takes_nothing_acknowledged(string use)
    {
        for (var (steps, isOver) = (0, false); !isOver; steps++)
        {
            var stand = CommitAndFail(steps);
            stand.Simulation!.StepsToCrash = steps;
            var crash = await Record.ExceptionAsync(() => Use(stand, use));
            Assert.True(crash is null or SimulatedCrashException, crash?.ToString());
            (isOver, stand.Simulation.StepsToCrash, stand.Simulation.Fault) = (crash is null, -1, null);
            var durableEnds = Array.ConvertAll(stand.Logs, log => log.DurableEndOffset);

            stand.CutPower(survival: steps % 3 * 0.5);

            Assert.InRange(stand.ReadAll().Count, use == "cut" ? 1 : durableEnds[0], use == "cut" && isOver ? 1 : 4);
            Assert.Equal(3, LogStand.ReadAll(stand.Logs[1]).Count);
        }
    }

    [Fact]
    public async Task A_full_data_disk_does_not_keep_the_directory_from_going_on()
    {
        var stand = CommitAndFail(seed: 1);
        stand.Append();
        var isFull = true;
        var failDevice = stand.Simulation!.Fault!;
        stand.Simulation.Fault = (call, path) =>
        {
            // The disk has room again once the directory has given up some of its reserve.
            isFull &= !(call == "ftruncate" && path.Contains("reserve", StringComparison.Ordinal));
            return isFull && call == "pwrite" && path.Contains("fastlog-format", StringComparison.Ordinal)
                ? DiskException.OutOfSpace
                : failDevice(call, path);
        };

        await Use(stand, "summary");
        stand.Flush();

        Assert.Equal((false, false, 4), (isFull, stand.Directory.IsOffline, stand.Log.DurableEndOffset));
    }

    [Fact]
    public async Task The_metadata_log_is_committed_while_the_device_hangs()
    {
        var disk = CommitAndFail(seed: 1).Simulation!;
        disk.Fault = null;
        disk.Kill();
        await using var directory = LogDirectory.Open("/data", Options, disk, new ManualClock(), NullLogger.Instance);
        var log = directory.CreateOrOpen(LogStand.Partition, LogStand.TopicId, new());
        var metadata = directory.CreateOrOpen(new("__cluster_metadata", 0), Guid.NewGuid(), new());
        directory.Flusher.WaitUntilIdle();
        using var hang = new Barrier(2);
        disk.OnSyncing = _ =>
        {
            disk.OnSyncing = null;
            Assert.True(hang.SignalAndWait(60_000) && hang.SignalAndWait(60_000));
        };
        log.Append(new(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);
        Assert.True(hang.SignalAndWait(60_000));

        metadata.Append(new(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);

        await Wait.UntilAsync(() => metadata.DurableEndOffset == 1);
        Assert.Equal(3, log.DurableEndOffset);
        Assert.True(hang.SignalAndWait(60_000));
    }

    [Fact]
    public void A_segment_that_fails_too_takes_the_directory_offline_and_the_journal_stays_needed()
    {
        var stand = CommitAndFail(seed: 1);
        stand.Append();
        stand.Simulation!.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;

        stand.Flush();

        Assert.Equal((3, true), (stand.Log.DurableEndOffset, stand.Directory.IsOffline));
        stand.Simulation.Fault = null;
        stand.CutPower(survival: 0);
        Assert.All(stand.Logs, log => Assert.InRange(LogStand.ReadAll(log).Count, 3, 4));
    }

    // Two logs have three acknowledged records each, which only the journal and the memory hold.
    private static LogStand CommitAndFail(int seed)
    {
        var disk = new SimulatedFileSystem(seed);
        disk.CreateDirectory(Fast);
        disk.SyncDirectory("/");
        var stand = new LogStand(disk, logs: 2, options: Options);
        for (var round = 0; round < 3; round++)
        {
            Array.ForEach(stand.Logs, log => log.Append(new(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0));
            stand.Flush();
        }

        Assert.All(stand.Logs, log => Assert.Equal(0, log.Set.Segments[^1].Log.WrittenEnd));
        disk.Fault = (_, path) => path.StartsWith(Fast, StringComparison.Ordinal) ? DiskException.InputOutputError : 0;
        return stand;
    }

    private static async Task Use(LogStand stand, string use)
    {
        switch (use)
        {
            case "commit":
                stand.Append();
                stand.Flush();
                break;
            case "cut":
                stand.Log.TruncateTo(1);
                break;
            case "summary":
                stand.Directory.WriteBehind();
                break;
            default:
                await stand.Directory.DisposeAsync();
                break;
        }
    }

    private static LogStand RestartWithoutDevice(LogStand stand)
    {
        stand.Simulation!.Crash(survival: 0);
        return new LogStand(stand.Files, logs: 2);
    }
}
