namespace FastLog.Storage.Tests;

/// <summary>A leader whose epoch rises while producers write, as at the end of a reassignment.</summary>
public sealed class NewEpochTests
{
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
    public void An_epoch_begins_behind_the_batch_that_is_being_written()
    {
        var stand = new LogStand();
        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);
        var beginning = new Thread(() => stand.Log.BeginEpoch(2));
        stand.Simulation!.Fault = (call, _) =>
        {
            if (call == "pwrite" && beginning.ThreadState == ThreadState.Unstarted)
            {
                beginning.Start();
                Wait.Until(() => beginning.ThreadState is ThreadState.WaitSleepJoin or ThreadState.Stopped);
            }

            return 0;
        };

        stand.MustAppend(TestBatches.Make(10), leaderEpoch: 1);
        beginning.Join();

        Assert.Equal([new EpochEntry(1, 0), new EpochEntry(2, 20)], stand.Log.EpochEntries());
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
