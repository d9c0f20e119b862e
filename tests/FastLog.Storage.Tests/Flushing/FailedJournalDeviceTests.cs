namespace FastLog.Storage.Tests.Flushing;

/// <summary>The device of log.flush.journal.dir fails, while the log directory is well.</summary>
public sealed class FailedJournalDeviceTests
{
    private const string Fast = "/fast";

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
        var options = LogStand.Options with { JournalDirectory = Fast, BusyAppendsMin = 0 };
        var stand = new LogStand(disk, logs: 2, options: options);
        for (var round = 0; round < 3; round++)
        {
            Array.ForEach(stand.Logs, log => log.Append(new(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0));
            stand.Flush();
        }

        Assert.All(stand.Logs, log => Assert.Equal(0, log.CurrentSegments[^1].Log.WrittenEnd));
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
