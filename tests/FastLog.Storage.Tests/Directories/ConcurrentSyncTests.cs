using FastLog.Storage.Tests.Flushing;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Storage.Tests.Directories;

/// <summary>A group commit syncs several segments at once, so they finish in any order.</summary>
[Trait("Speed", "Slow")]
public sealed class ConcurrentSyncTests
{
    private const int LogsCount = 8;

    private static readonly byte[] Small = TestBatches.Make(1, "small");
    private static readonly byte[] Large = TestBatches.Make(1, new string('v', CommitJournal.DataBytesMax));

    [Fact]
    public async Task The_segments_of_a_commit_are_synced_at_the_same_time()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk);
        using var all = new Barrier(LogsCount - 2);
        disk.OnSyncing = path => Assert.True(
            !path.EndsWith(SegmentNames.Log, StringComparison.Ordinal) || all.SignalAndWait(60_000));

        AppendToAll(directory, logs, round: 0);
        directory.Flusher.WaitUntilIdle();

        Assert.Equal(1, all.CurrentPhaseNumber);
        Assert.All(logs, log => Assert.Equal(1, log.DurableEndOffset));
        disk.OnSyncing = null;
        await directory.DisposeAsync();
    }

    [Fact]
    public void No_sync_begins_after_a_failed_one()
    {
        var failure = new DiskException("fdatasync", "file", DiskException.InputOutputError);
        List<int> synced = [];

        Assert.Same(failure, Assert.Throws<DiskException>(
            () => new SyncThreads("test", 1).Run(5, number => synced.Add(number == 2 ? throw failure : number))));

        Assert.Equal([0, 1], synced);
    }

    [Fact]
    public void A_full_disk_on_other_threads_does_not_hide_a_failed_sync()
    {
        var threads = new SyncThreads("test", 4);
        using var all = new Barrier(4);
        for (var round = 0; round < 100; round++)
        {
            var failure = Assert.Throws<DiskException>(() => threads.Run(4, number =>
            {
                Assert.True(all.SignalAndWait(60_000));
                throw new DiskException(number == round % 4 ? "fdatasync" : "pwrite", "file", DiskException.OutOfSpace);
            }));
            Assert.Equal("fdatasync", failure.Operation);
        }

        threads.Stop();
    }

    [Theory]
    [InlineData(DiskException.InputOutputError)]
    [InlineData(DiskException.OutOfSpace)]
    public void Writes_that_could_not_be_started_are_not_acknowledged_by_the_sync_after_them(int error)
    {
        var stand = new LogStand(logs: 2, options: LogStand.WritingThrough with { CommitJournalBytes = 0 });
        stand.Simulation!.StartFault = path => path == stand.LogPath(0, SegmentNames.Log) ? error : 0;
        Array.ForEach(stand.Logs, log => Append(log, Small));

        stand.Flush();

        Assert.Equal((0, true), (stand.Log.DurableEndOffset, stand.Directory.IsOffline));
    }

    [Fact]
    public void A_failed_sync_of_the_journal_is_not_made_good_by_the_one_that_forgets_a_log()
    {
        var stand = new LogStand();
        using var journal = new CommitJournal(stand.Files, stand.RootPath, 10_000, stand.Clock);
        Append(stand.Log, Small);
        Assert.True(stand.Log.Commits.TryBeginFlush(stand.Directory, out var flush));
        Assert.True(journal.TryCommit([flush]));
        stand.Simulation!.Fault = (call, _) => call == "fdatasync" ? DiskException.InputOutputError : 0;
        Assert.Throws<DiskException>(() => journal.TryCommit([flush]));
        stand.Simulation.Fault = null;

        Assert.Throws<DiskException>(() => journal.Forget(stand.Log.Commits));
    }

    [Fact]
    public async Task The_journal_goes_on_beside_the_sync_of_a_segment_but_not_for_its_log()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, journalBytes: 1 << 20);
        using var sync = new Barrier(2);
        disk.OnSyncing = path => Assert.True(!path.EndsWith(SegmentNames.Log, StringComparison.Ordinal)
            || (sync.SignalAndWait(60_000) && sync.SignalAndWait(60_000)));
        Append(logs[0], Large);
        Assert.True(sync.SignalAndWait(60_000));

        Append(logs[0], Small);
        Append(logs[1], Small);

        await Wait.UntilAsync(() => logs[1].DurableEndOffset == 1);
        Assert.Equal(0, logs[0].DurableEndOffset);
        disk.OnSyncing = null;
        Assert.True(sync.SignalAndWait(60_000));
        directory.Flusher.WaitUntilIdle();
        Assert.Equal((1, 2), (logs[0].RecoveryPoint, logs[0].DurableEndOffset));
        directory.StopFlusher();
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_round_that_passes_another_is_acknowledged_only_if_that_succeeds_too(bool fails)
    {
        const int ValueBytes = 60_000;
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, logsCount: 20, 64 << 20);
        Append(logs[0], Small);
        directory.Flusher.WaitUntilIdle();
        using var sync = new Barrier(2);
        disk.OnSyncing = _ => Assert.True(sync.SignalAndWait(60_000) && sync.SignalAndWait(60_000));
        Append(logs[0], Small);
        Assert.True(sync.SignalAndWait(60_000));
        disk.OnSyncing = null;
        var hasPassed = false;
        disk.OnSynced = () => Volatile.Write(ref hasPassed, true);

        directory.HoldCommits();
        Array.ForEach(logs, log => Append(log, TestBatches.Make(1, new string('v', ValueBytes))));
        directory.ReleaseCommits();
        await Wait.UntilAsync(() => Volatile.Read(ref hasPassed));
        Assert.Equal(1, logs.Sum(log => log.DurableEndOffset));
        disk.Fault = (call, _) => fails && call == "fdatasync" ? DiskException.InputOutputError : 0;
        Assert.True(sync.SignalAndWait(60_000));
        directory.Flusher.WaitUntilIdle();
        directory.StopFlusher();

        Assert.Equal(fails ? 1 : logs.Length + 2, logs.Sum(log => log.DurableEndOffset));
        disk.Fault = null;
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Fact]
    public async Task The_journal_answers_the_other_logs_while_one_of_its_round_rolls()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, journalBytes: 1 << 20);
        Append(logs[0], Small);
        directory.Flusher.WaitUntilIdle();
        using var sync = new Barrier(2);
        disk.OnSyncing = _ => Assert.True(sync.SignalAndWait(60_000) && sync.SignalAndWait(60_000));
        directory.HoldCommits();
        Array.ForEach(logs[..2], log => Append(log, Small));
        directory.ReleaseCommits();
        Assert.True(sync.SignalAndWait(60_000));
        disk.OnSyncing = _ =>
        {
            disk.OnSyncing = null;
            Assert.True(sync.SignalAndWait(60_000));
            Assert.True(SpinWait.SpinUntil(() => logs[1].DurableEndOffset == 1, 60_000));
        };

        logs[0].Roll();

        directory.Flusher.WaitUntilIdle();
        Assert.Equal(2, logs[0].DurableEndOffset);
        directory.StopFlusher();
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Fact]
    public void A_summary_that_meets_a_sync_is_written_by_the_next_round()
    {
        var stand = new LogStand();
        byte[] HeaderAfterRound()
        {
            Append(stand.Log, Small);
            stand.Flush();
            return stand.Simulation!.ReadAll(stand.JournalPath)[..JournalHeader.BlockBytes];
        }

        var before = HeaderAfterRound();
        stand.Simulation!.OnSyncing = _ => stand.Directory.WriteBehind();

        Assert.Equal(before, HeaderAfterRound());
        Assert.NotEqual(before, HeaderAfterRound());
    }

    [Fact]
    public async Task Rounds_that_overlap_with_cuts_and_changes_of_the_half_lose_nothing()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, logsCount: 60, journalBytes: 16 << 20);
        var medium = TestBatches.Make(1, new string('v', 60_000));
        for (var round = 0; round < 8; round++)
        {
            Array.ForEach(logs, log => Append(log, medium));
            logs[round * 7].TruncateTo(round / 2);
            directory.Flusher.WaitUntilIdle();
        }

        directory.StopFlusher();
        Assert.All(logs, log => Assert.Equal(log.LogEndOffset, log.DurableEndOffset));
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Fact]
    public async Task The_journal_goes_on_while_a_log_that_it_forgets_is_synced()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, journalBytes: 1 << 20);
        Append(logs[0], Small);
        directory.Flusher.WaitUntilIdle();
        disk.OnSyncing = _ =>
        {
            disk.OnSyncing = null;
            Append(logs[1], Small);
            Assert.True(SpinWait.SpinUntil(() => logs[1].DurableEndOffset == 1, 60_000));
        };

        logs[0].Set.Home.ForgetJournaled(logs[0].Commits);

        Assert.Equal(1, logs[1].DurableEndOffset);
        directory.StopFlusher();
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Fact]
    public void A_failed_sync_of_the_logs_names_is_final_for_the_other_steps_too()
    {
        var stand = new LogStand();
        stand.Simulation!.Fault = (call, _) => call == "fsync" ? DiskException.InputOutputError : 0;
        Assert.Throws<DiskException>(stand.Log.Set.Home.SyncNames);
        stand.Simulation.Fault = null;

        Assert.Throws<DiskException>(stand.Log.Set.Home.SyncNames);
    }

    [Fact]
    public async Task Many_logs_catch_up_before_the_journal_forgets_them()
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk, logsCount: 70, journalBytes: 64 * 1024);
        directory.HoldCommits();
        Array.ForEach(logs, log => Append(log, Small));
        directory.ReleaseCommits();
        directory.Flusher.WaitUntilIdle();
        Assert.All(logs, log => Assert.Equal(0, log.RecoveryPoint));

        // One log goes on until the journal is back in its first half.
        for (var position = 0L; position <= directory.Journal!.Position; directory.Flusher.WaitUntilIdle())
        {
            position = directory.Journal!.Position;
            Append(logs[0], TestBatches.Make(1, new string('v', 10_000)));
        }

        directory.StopFlusher();
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    [Theory]
    [InlineData(40_000, true)]
    [InlineData(100_000, false)]
    public void Only_what_is_small_is_written_twice(int mediumBytes, bool areMediumJournaled)
    {
        const int RoundsCount = 12;
        var medium = TestBatches.Make(1, new string('v', mediumBytes));
        var options = LogStand.Options with { CommitJournalBytes = 64 << 20 };
        var stand = new LogStand(logs: 12, options: options);
        for (var round = 0; round < RoundsCount; round++)
        {
            Array.ForEach(stand.Logs, log => Append(log, log.Partition.Partition < 2 ? Small : medium));
            stand.Flush();
        }

        Assert.All(stand.Logs, log => Assert.Equal(RoundsCount, log.DurableEndOffset));
        Assert.All(stand.Logs[..2], log => Assert.True(log.Commits.NeedsCatchUp));
        Assert.All(stand.Logs[2..], log => Assert.Equal(areMediumJournaled, log.Commits.NeedsCatchUp));
    }

    // The first round of many logs is larger than what an empty half usually takes.
    [Theory]
    [InlineData(2, 140)]
    [InlineData(100, 1)]
    [InlineData(100, 5)]
    public void A_power_cut_takes_nothing_from_halves_that_were_left_early(int logsCount, int roundsCount)
    {
        var medium = TestBatches.Make(1, new string('v', 50_000));
        var stand = new LogStand(logs: logsCount, options: LogStand.Options with { CommitJournalBytes = 64 << 20 });
        for (var round = 0; round < roundsCount; round++)
        {
            stand.Directory.RunCatchUp();
            Array.ForEach(stand.Logs, log => Append(log, medium));
            stand.Flush();
        }

        Assert.Equal(roundsCount, stand.CommitsCount(inJournal: true));
        Assert.True(logsCount > 2 || stand.Log.RecoveryPoint > 0);
        stand.CutPower(survival: 0);

        Assert.All(stand.Logs, log => Assert.Equal(roundsCount, LogStand.ReadAll(log).Count));
    }

    [Theory]
    [InlineData("t-3/00000000000000000000.log", 3)]
    [InlineData(CommitJournal.FileName, 0)]
    public async Task What_a_failed_sync_covered_is_not_acknowledged(string failing, int unacknowledged)
    {
        var disk = new SimulatedFileSystem(1);
        var (directory, logs) = Open(disk);
        disk.Fault = (call, path) => call == "fdatasync" && path.EndsWith(failing, StringComparison.Ordinal)
            ? DiskException.InputOutputError
            : 0;

        AppendToAll(directory, logs, round: 0);
        await Wait.UntilAsync(() => directory.IsOffline);

        directory.StopFlusher();
        Assert.Equal(0, logs[unacknowledged].DurableEndOffset);
        disk.Fault = null;
        await AssertDurableSurvives(disk, logs, survival: 0);
    }

    // The journal comes round and the logs catch up meanwhile. From the step on, nothing reaches the disk any more.
    [Fact]
    public async Task A_power_cut_at_any_step_takes_nothing_acknowledged()
    {
        var isOver = false;
        for (var steps = 0; !isOver; steps++)
        {
            var disk = new SimulatedFileSystem(steps);
            var (directory, logs) = Open(disk);
            var stepsLeft = steps;
            disk.Fault = (call, _) => call is "fdatasync" or "fsync" or "pwrite" && --stepsLeft < 0
                ? DiskException.InputOutputError
                : 0;
            for (var round = 0; round < 6 && !directory.IsOffline; round++)
            {
                AppendToAll(directory, logs, round);
                directory.Flusher.WaitUntilIdle();
            }

            directory.StopFlusher();
            isOver = stepsLeft >= 0;
            Assert.True(!isOver || logs.All(log => log.DurableEndOffset == 6));
            disk.Fault = null;
            await AssertDurableSurvives(disk, logs, survival: steps % 3 * 0.5, failedAppendsMax: isOver ? 0 : 1);
        }
    }

    private static (LogDirectory Directory, PartitionLog[] Logs) Open(
        SimulatedFileSystem disk, int logsCount = LogsCount, int journalBytes = 2400)
    {
        var options = LogStand.Options with { CommitJournalBytes = journalBytes };
        var directory = LogDirectory.Open("/data", options, disk, new ManualClock(), NullLogger.Instance);
        var partitions = Enumerable.Range(0, logsCount).Select(number => new TopicPartition("t", number));
        return (directory, [.. partitions.Select(each => directory.CreateOrOpen(each, LogStand.TopicId, new()))]);
    }

    // Two logs go through the journal, and two others in the next round.
    private static void AppendToAll(LogDirectory directory, PartitionLog[] logs, int round)
    {
        directory.HoldCommits();
        foreach (var log in logs)
        {
            Append(log, (log.Partition.Partition + round) % LogsCount < 2 ? Small : Large);
        }

        directory.ReleaseCommits();
    }

    private static void Append(PartitionLog log, byte[] batch) =>
        log.Append(TestBatches.Sequence(batch), AppendOrigin.Client, leaderEpoch: 0);

    // An append whose write failed is not counted by its log, and may be whole on the disk all the same.
    private static async Task AssertDurableSurvives(
        SimulatedFileSystem disk, PartitionLog[] before, double survival, long failedAppendsMax = 0)
    {
        disk.Crash(survival);
        var (directory, after) = Open(disk, before.Length);
        await using (directory)
        {
            foreach (var (was, log) in before.Zip(after))
            {
                var count = LogStand.ReadAll(log).Count;
                Assert.InRange(count, was.DurableEndOffset, was.LogEndOffset + failedAppendsMax);
                failedAppendsMax -= Math.Max(0, count - was.LogEndOffset);
            }
        }
    }
}
