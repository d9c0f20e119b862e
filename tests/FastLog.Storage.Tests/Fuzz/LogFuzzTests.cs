using FastLog.Storage.Tests.Fuzz;

namespace FastLog.Storage.Tests;

/// <summary>
/// Nothing reported durable is lost or changed, nothing cut is shown again, offsets never go back: up to 240,000 random
/// operations with crashes between and inside them. FASTLOG_FUZZ_SEED and FASTLOG_FUZZ_OPERATIONS choose others.
/// </summary>
[Trait("Speed", "Slow")]
public sealed class LogFuzzTests(ITestOutputHelper output)
{
    private const int Histories = 24;

    // A usual run has fewer histories, not shorter ones, so that its logs grow as old.
    private static readonly int SeedsCount =
        Setting("FASTLOG_FUZZ_OPERATIONS", 0) > 0 ? Histories : LongRun.Choose(8, whenLong: Histories);

    [Fact]
    public async Task Random_histories_agree_with_the_model()
    {
        int operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories;
        int firstSeed = TestSeed.Value;
        for (int seed = firstSeed; seed < firstSeed + SeedsCount; seed++)
            await Run(seed, operations);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(long.MaxValue)]
    public async Task So_do_those_of_logs_that_acknowledge_without_a_sync(long flushMessages)
    {
        int operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 4;
        for (int seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
            await Run(seed, operations, flushMessages);
    }

    [Fact]
    public async Task So_do_those_in_which_the_planner_sends_some_small_commits_to_their_segments()
    {
        int operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 4;
        var savingStepsCount = 0;
        for (int seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
            savingStepsCount += (await Run(seed, operations, isPlanned: true)).SavingStepsCount;

        output.WriteLine($"{savingStepsCount} steps under a saving plan");
        Assert.NotEqual(0, savingStepsCount);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(10)]
    public async Task So_do_those_in_which_calls_of_every_kind_fail(long flushMessages)
    {
        int operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 4;
        HashSet<string> seen = [];
        for (int seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
            seen.UnionWith((await Run(seed, operations, flushMessages, failsCalls: true)).Counts.Keys);

        // Which of the rarest kinds fail depends on the seed.
        string[] common = ["stat", "open", "readdir", "rename", "unlink", "ftruncate", "fsync", "pread", "pwrite"];
        Assert.All(common, call => Assert.Contains("failed " + call, seen));
        Assert.Contains("stopped by a failed call", seen);
        Assert.Contains("undone after a failed call", seen);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(long.MaxValue)]
    public async Task So_do_those_with_transactions_and_snapshots_within_segments(long flushMessages)
    {
        var operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 4;
        var markedStartsCount = 0;
        for (var seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
        {
            var fuzz = await Run(seed, operations, flushMessages, takesSnapshots: true);
            markedStartsCount += fuzz.Snapshots!.MarkedStartsCount;
        }

        output.WriteLine($"{markedStartsCount} starts of logs with a snapshot in the open segment");
        Assert.NotEqual(0, markedStartsCount);
    }

    [Fact]
    public async Task So_do_those_in_which_calls_fail_around_snapshots()
    {
        var operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 4;
        for (var seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
        {
            var fuzz = await Run(seed, operations, failsCalls: true, takesSnapshots: true);
            Assert.Contains("transact or snapshot", fuzz.Counts.Keys);
        }
    }

    [Fact]
    public async Task So_do_those_with_several_rounds_in_flight()
    {
        var operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 5;
        var (reorderedCount, failedCount) = (0, 0);
        for (var seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
        {
            var fuzz = await Run(seed, operations, overlaps: RoundMistake.None);
            reorderedCount += fuzz.Rounds!.ReorderedCount;
            failedCount += fuzz.Counts.GetValueOrDefault("failed round");
        }

        output.WriteLine($"{reorderedCount} rounds passed an earlier one, and {failedCount} failed");
        Assert.NotEqual(0, reorderedCount);
        Assert.NotEqual(0, failedCount);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(RoundMistake.None)]
    public async Task So_do_those_that_crash_while_the_journal_is_cleared(RoundMistake? overlaps)
    {
        var operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 5;
        var (crashesCount, discardsCount, emptiedCount) = (0, 0, 0);
        for (var seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
        {
            var clearing = (await Run(seed, operations, overlaps: overlaps, clearsJournal: true)).Clearing!;
            crashesCount += clearing.CrashesCount;
            discardsCount += clearing.DiscardsCount;
            emptiedCount += clearing.EmptiedCount;
        }

        output.WriteLine($"{crashesCount} crashes in clearings, {discardsCount} full disks, {emptiedCount} emptied");
        Assert.All([crashesCount, discardsCount, emptiedCount], count => Assert.NotEqual(0, count));
    }

    [Fact]
    public async Task So_do_those_in_which_calls_fail_while_the_journal_is_cleared()
    {
        var operations = Setting("FASTLOG_FUZZ_OPERATIONS", 240_000) / Histories / 5;
        for (var seed = TestSeed.Value; seed < TestSeed.Value + SeedsCount; seed++)
        {
            var fuzz = await Run(seed, operations, failsCalls: true, clearsJournal: true);
            Assert.Contains("clear journal", fuzz.Counts.Keys);
        }
    }

    [Theory]
    [InlineData(RoundMistake.EarlyAnswer)]
    [InlineData(RoundMistake.ReplayBeyondHole)]
    public async Task A_planted_mistake_with_rounds_in_flight_is_noticed(RoundMistake mistake)
    {
        for (var seed = 1; seed <= 10; seed++)
        {
            if (await Record.ExceptionAsync(() => Run(seed, 1_000, overlaps: mistake)) is { } failure)
            {
                output.WriteLine(failure.Message);
                Assert.IsType<Xunit.Sdk.XunitException>(failure.InnerException, exactMatch: false);
                await Run(seed, 1_000, overlaps: RoundMistake.None);
                return;
            }
        }

        Assert.Fail("No history has noticed the mistake.");
    }

    [Fact]
    public Task A_crash_inside_a_write_that_a_full_disk_refuses_leaves_no_batch() => Run(36454908, 10_000);

    [Fact]
    public Task A_torn_base_offset_behind_a_gap_is_cut_off_and_puts_nothing_in_doubt() => Run(8, 10_000);

    [Fact]
    public Task A_snapshot_that_is_made_again_for_a_deletion_has_the_transactions_that_were_open_there() =>
        Run(1022, 2_100, flushMessages: long.MaxValue, takesSnapshots: true);

    [Fact]
    public Task A_transaction_index_that_a_start_cannot_delete_does_not_pass_for_empty() =>
        Run(586815705, 5_000, failsCalls: true, takesSnapshots: true);

    [Fact]
    public Task A_snapshot_that_is_made_again_keeps_producers_with_many_later_batches() =>
        Run(113433777, 10_000, failsCalls: true, takesSnapshots: true);

    [Fact]
    public Task Retention_that_a_full_heap_interrupts_leaves_no_start_that_only_the_disk_has() =>
        Run(113433776, 10_000, failsCalls: true);

    [Fact]
    public Task Segments_that_a_deletion_has_left_do_not_return_when_the_log_begins_anew() =>
        Run(581367324, 20_000, failsCalls: true, takesSnapshots: true);

    [Fact]
    public Task A_truncation_lowers_a_checkpoint_whose_write_seemed_to_fail() =>
        Run(581367325, 20_000, failsCalls: true);

    [Fact]
    public Task A_log_stays_closed_while_the_journal_keeps_its_records() =>
        Run(566379148, 10_000, failsCalls: true, takesSnapshots: true);

    [Fact]
    public Task A_failed_append_behind_a_gap_leaves_no_segment_beyond_the_end_of_the_log() =>
        Run(153699737, 10_000, failsCalls: true);

    [Fact]
    public Task A_log_start_that_was_refused_does_not_stay_in_the_copy_of_its_checkpoint() =>
        Run(153699751, 20_000, failsCalls: true, takesSnapshots: true);

    private async Task<LogFuzz> Run(
        int seed,
        int operations,
        long flushMessages = 1,
        bool isPlanned = false,
        bool failsCalls = false,
        bool takesSnapshots = false,
        RoundMistake? overlaps = null,
        bool clearsJournal = false)
    {
        LogFuzz fuzz = new(seed, flushMessages, isPlanned, takesSnapshots, overlaps, clearsJournal);
        try
        {
            await (failsCalls ? fuzz.RunWithFailingCalls(operations) : fuzz.Run(operations));
            return fuzz;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"seed {seed}, {operations} operations: {failure.Message}\nafter {fuzz.Trail}", failure);
        }
        finally
        {
            string counts = string.Join(", ", fuzz.Counts.OrderBy(count => count.Key).Select(count => $"{count.Key} {count.Value}"));
            output.WriteLine($"seed {seed}: {counts}");
        }
    }

    private static int Setting(string name, int otherwise) =>
        int.TryParse(Environment.GetEnvironmentVariable(name), out int value) ? value : otherwise;
}
