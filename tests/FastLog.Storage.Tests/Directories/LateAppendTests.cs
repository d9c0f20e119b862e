using FastLog.Storage.Flushing;

namespace FastLog.Storage.Tests.Directories;

/// <summary>What is appended to a log after its round has begun, while it waits for the sync of its segment.</summary>
public sealed class LateAppendTests
{
    private static readonly byte[] Large = TestBatches.Make(1, new string('v', CommitJournal.DataBytesMax));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_segment_step_commits_all_that_was_appended_before_it_began(bool gathers)
    {
        var stand = Open(gathers);
        var before = stand.Directory.Flusher.Files;

        CommitAfterTheJournal(stand, meanwhile: () => stand.MustAppend(Large));

        Assert.Equal(3, stand.Log.DurableEndOffset);
        Assert.Equal(before + new CommitTally(1, 1, 2L * Large.Length), stand.Directory.Flusher.Files);
        stand.CutPower(survival: 0);
        Assert.Equal(3, stand.ReadAll().Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_is_appended_during_a_sync_waits_for_the_next(bool gathers)
    {
        var stand = Open(gathers);

        var durableEnds = CommitWhile(stand, () => stand.MustAppend(Large));

        Assert.Equal([2, 3], durableEnds);
        stand.CutPower(survival: 0);
        Assert.Equal(3, stand.ReadAll().Count);
    }

    [Theory]
    [InlineData("roll", 2, 3)]
    [InlineData("cut", 1, 2)]
    public void What_follows_a_roll_or_a_cut_waits_for_the_next_commit(string change, long durableEnd, int logEnd)
    {
        var stand = Open(gathers: true);

        var durableEnds = CommitWhile(stand, () =>
        {
            if (change == "roll")
            {
                stand.Log.Roll();
            }
            else
            {
                stand.Log.TruncateTo(1);
            }

            stand.MustAppend(Large);
        });

        Assert.Equal([durableEnd, logEnd], durableEnds);
        stand.CutPower(survival: 0);
        Assert.Equal(logEnd, stand.ReadAll().Count);
    }

    [Fact]
    public void The_journal_goes_on_where_such_a_sync_has_ended()
    {
        var stand = Open(gathers: true);
        CommitAfterTheJournal(stand, meanwhile: () => stand.MustAppend(Large));

        stand.Append();
        stand.Flush();

        Assert.Equal((3, 4), (stand.Log.RecoveryPoint, stand.Log.DurableEndOffset));
        stand.CutPower(survival: 0);
        Assert.Equal(4, stand.ReadAll().Count);
    }

    [Fact]
    public void A_log_that_is_queued_after_its_commit_costs_no_sync()
    {
        var stand = Open(gathers: true);
        stand.Append();
        stand.Flush();
        Assert.True(stand.Log.Commits.NeedsCatchUp);
        var before = (stand.Simulation!.Steps["fdatasync"], stand.Directory.FlushCounts);

        stand.Directory.Flusher.Enqueue(stand.Log.Commits);
        stand.Flush();

        Assert.Equal(before, (stand.Simulation.Steps["fdatasync"], stand.Directory.FlushCounts));
    }

    [Fact]
    public void A_new_segment_gets_its_name_synced_although_it_has_no_records()
    {
        var stand = Open(gathers: true);
        stand.Log.Roll();

        stand.Flush();

        stand.Simulation!.Crash(survival: 0);
        Assert.True(stand.Files.FileExists(stand.LogPath(1, SegmentNames.Log)));
    }

    /// <summary>Two logs with one durable batch each.</summary>
    private static LogStand Open(bool gathers)
    {
        var options = gathers ? LogStand.Options : LogStand.WritingThrough;
        var stand = new LogStand(logs: 2, options: options);
        AppendToBoth(stand);
        stand.Flush();
        return stand;
    }

    // One round: the second log goes through the journal, and then the first one to its segment.
    private static void CommitAfterTheJournal(LogStand stand, Action meanwhile)
    {
        stand.Logs[1].Append(TestBatches.Sequence(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0);
        stand.MustAppend(Large);
        OnNextSync(stand, meanwhile);
        stand.Flush();
    }

    /// <summary>Does something while a step syncs both logs.</summary>
    /// <returns>The first log's durable end after that step, and after the next.</returns>
    private static long[] CommitWhile(LogStand stand, Action meanwhile)
    {
        var durableEnd = -1L;
        stand.Logs[1].Append(TestBatches.Sequence(Large), AppendOrigin.Client, leaderEpoch: 0);
        stand.MustAppend(Large);
        OnNextSync(stand, () =>
        {
            meanwhile();
            stand.Simulation!.OnSyncing = _ => durableEnd = durableEnd < 0 && stand.Logs[1].DurableEndOffset == 2
                ? stand.Log.DurableEndOffset
                : durableEnd;
        });
        stand.Flush();
        return [durableEnd, stand.Log.DurableEndOffset];
    }

    private static void AppendToBoth(LogStand stand) =>
        Array.ForEach(stand.Logs, log => log.Append(TestBatches.Sequence(Large), AppendOrigin.Client, leaderEpoch: 0));

    private static void OnNextSync(LogStand stand, Action action) => stand.Simulation!.OnSynced = () =>
    {
        stand.Simulation.OnSynced = null;
        action();
    };
}
