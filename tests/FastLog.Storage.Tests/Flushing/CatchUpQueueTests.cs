using FastLog.Storage.Flushing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Tests.Flushing;

/// <summary>Which logs of a full half of the journal are due to be synced in their segments.</summary>
public sealed class CatchUpQueueTests
{
    private const int LogsCount = 20;

    private readonly LogStand _stand = new(logs: LogsCount);
    private readonly CatchUpQueue _queue = new();
    private readonly CatchUp _half;

    public CatchUpQueueTests()
    {
        Array.ForEach(_stand.Logs, log => log.Append(new(TestBatches.Make(1)), AppendOrigin.Client, leaderEpoch: 0));
        _stand.Flush();
        _queue.Add(_half = CatchUp.OfHalf(Commits, isPaced: true, onDone: () => { }), nowMs: 0);
    }

    private LogCommits[] Commits => Array.ConvertAll(_stand.Logs, log => log.Commits);

    [Fact]
    public void All_logs_are_due_at_once_when_the_other_half_has_filled() =>
        Assert.Equal((LogsCount, _half), Take(nowMs: 0, filledShare: 1));

    [Fact]
    public void On_an_idle_broker_time_alone_frees_the_half_with_one_wake_up_for_each_log()
    {
        var nowMs = 0;
        for (var count = 1; count < LogsCount; count++)
        {
            Assert.Equal((1, null), Take(nowMs, filledShare: 0));
            Assert.Equal((0, null), Take(nowMs, filledShare: 0));
            nowMs += _queue.DueInMs(nowMs, filledShare: 0);
        }

        Assert.Equal((1, _half), Take(nowMs, filledShare: 0));
        Assert.InRange(nowMs, CatchUpPace.SpreadMsMax / 2, CatchUpPace.SpreadMsMax);
        Assert.Equal(Timeout.Infinite, _queue.DueInMs(nowMs, filledShare: 0));
    }

    [Fact]
    public void Files_that_are_wanted_back_end_the_pace()
    {
        var wanted = new CatchUp(Commits, onDone: () => { });

        _queue.Add(wanted, nowMs: 0);

        Assert.Equal((LogsCount, _half), Take(nowMs: 0, filledShare: 0));
        Assert.Equal((LogsCount, wanted), Take(nowMs: 0, filledShare: 0));
    }

    [Fact]
    public void A_log_whose_segment_was_synced_since_is_left_out_although_it_has_grown()
    {
        _stand.Append(text: new string('x', 2 * LogStand.JournaledBytesMax));
        _stand.Flush();
        _stand.Append();
        _stand.Flush();

        Assert.True(_stand.Log.Commits.NeedsCatchUp);
        Assert.Equal((LogsCount - 1, _half), Take(nowMs: 0, filledShare: 1));
    }

    private (int LogsCount, CatchUp? Finished) Take(double nowMs, double filledShare)
    {
        List<IScheduledLog> logs = [];
        var finished = _queue.Take(nowMs, filledShare, logs);
        return (logs.Count, finished);
    }
}
