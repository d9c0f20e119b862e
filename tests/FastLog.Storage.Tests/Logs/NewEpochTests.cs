namespace FastLog.Storage.Tests;

/// <summary>A leader whose epoch rises while producers write, as at the end of a reassignment.</summary>
public sealed class NewEpochTests
{
    [Theory]
    [InlineData(2)]
    [InlineData(7)]
    public void A_flipped_epoch_between_two_equal_ones_leaves_the_table_as_it_was(byte flipped)
    {
        var stand = new LogStand(options: LogStand.WritingThrough with { CommitJournalBytes = 0 });
        Array.ForEach([1, 3, 3, 3], epoch => stand.MustAppend(TestBatches.Make(1), leaderEpoch: epoch));
        stand.Flush();
        var path = stand.LogPath(0, SegmentNames.Log);
        var bytes = stand.Simulation!.ReadAll(path);
        bytes[(bytes.Length / 2) + 15] = flipped;
        stand.Simulation.WriteAll(path, bytes);

        stand.Kill();

        Assert.Equal([new(1, 0), new(3, 1)], stand.Log.EpochEntries());
    }

    [Fact]
    public void An_append_that_set_out_before_the_epoch_began_carries_it()
    {
        var stand = new LogStand();
        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);

        stand.Log.BeginEpoch(2);
        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);

        Assert.Equal([new EpochEntry(1, 0), new EpochEntry(2, 10)], stand.Log.EpochEntries());
    }

    [Fact]
    public void An_epoch_does_not_wait_for_the_batch_that_is_being_written_and_gets_it()
    {
        var stand = new LogStand(options: LogStand.WritingThrough);
        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);
        var beginning = new Thread(() => stand.Log.BeginEpoch(2));
        stand.Simulation!.Fault = (call, _) =>
        {
            if (call == "pwrite" && beginning.ThreadState == ThreadState.Unstarted)
            {
                beginning.Start();
                Wait.Until(() => beginning.ThreadState is ThreadState.Stopped);
            }

            return 0;
        };

        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);
        beginning.Join();

        Assert.Equal([new EpochEntry(1, 0), new EpochEntry(2, 10)], stand.Log.EpochEntries());
        Assert.Equal([TestBatches.Stored(TestBatches.Make(10), 10, leaderEpoch: 2)], stand.ReadAll(from: 10));
    }

    [Fact]
    public void An_append_from_before_another_leader_is_refused_also_when_this_broker_leads_again()
    {
        var stand = new LogStand();
        stand.Log.BeginEpoch(1);
        stand.Log.Fence(2);
        stand.Log.BeginEpoch(3);

        Assert.Equal(AppendError.NotLeader, stand.Append(TestBatches.Make(1), leaderEpoch: 1).Error);
    }
}
