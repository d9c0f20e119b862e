namespace FastLog.Storage.Tests.Directories;

/// <summary>What is appended to a log after its group commit has begun, while it waits for its own sync.</summary>
public sealed class LateAppendTests
{
    private static readonly byte[] Large = TestBatches.Make(1, new string('v', CommitJournal.DataBytesMax));

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_sync_commits_all_that_was_appended_before_it_began(bool gathers)
    {
        var stand = Open(gathers);

        var round = CommitAfterAnotherLog(stand, meanwhile: () => stand.MustAppend(Large));

        Assert.Equal((3, 3L * Large.Length), (stand.Log.DurableEndOffset, round.LastRoundBytes));
        stand.CutPower(survival: 0);
        Assert.Equal(3, stand.ReadAll().Count);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void What_is_appended_during_a_sync_waits_for_the_next(bool gathers)
    {
        var stand = Open(gathers);

        CommitAfterAnotherLog(stand, meanwhile: () => OnNextSync(stand, () => stand.MustAppend(Large)));

        Assert.Equal((2, 3), (stand.Log.DurableEndOffset, stand.Log.LogEndOffset));
        stand.Flush();
        stand.CutPower(survival: 0);
        Assert.Equal(3, stand.ReadAll().Count);
    }

    [Theory]
    [InlineData("roll", 2, 3)]
    [InlineData("cut", 1, 2)]
    public void What_follows_a_roll_or_a_cut_waits_for_the_next_commit(string change, long durableEnd, int logEnd)
    {
        var stand = Open(gathers: true);

        CommitAfterAnotherLog(stand, meanwhile: () =>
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

        Assert.Equal(durableEnd, stand.Log.DurableEndOffset);
        stand.Flush();
        stand.CutPower(survival: 0);
        Assert.Equal(logEnd, stand.ReadAll().Count);
    }

    [Fact]
    public void The_journal_goes_on_where_such_a_sync_has_ended()
    {
        var stand = Open(gathers: true);
        CommitAfterAnotherLog(stand, meanwhile: () => stand.MustAppend(Large));
        stand.Flush();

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
        Assert.True(stand.Log.NeedsCatchUp);
        var before = (stand.Simulation!.Steps["fdatasync"], stand.Directory.FlushCounts);

        stand.Directory.Flusher.Enqueue(stand.Log);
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
        var options = gathers ? LogStand.Options with { BusyAppendsMin = 0 } : LogStand.WritingThrough;
        var stand = new LogStand(logs: 2, options: options);
        AppendToBoth(stand);
        stand.Flush();
        return stand;
    }

    private static CommitRound CommitAfterAnotherLog(LogStand stand, Action meanwhile)
    {
        var round = stand.Directory.Flusher.Files;
        AppendToBoth(stand);
        OnNextSync(stand, meanwhile);
        round.Commit([stand.Logs[1], stand.Log]);
        return round;
    }

    private static void AppendToBoth(LogStand stand) =>
        Array.ForEach(stand.Logs, log => log.Append(TestBatches.Sequence(Large), AppendOrigin.Client, leaderEpoch: 0));

    private static void OnNextSync(LogStand stand, Action action) => stand.Simulation!.OnSynced = () =>
    {
        stand.Simulation.OnSynced = null;
        action();
    };
}
