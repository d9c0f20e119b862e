using FastLog.Broker.Delayed;

namespace FastLog.Broker.Tests.Delayed;

public sealed class ReadPaceTests
{
    private const int Slow = ReadPace.SlowCommitMs;

    private readonly ReadPace _pace = new();

    [Fact]
    public void Reads_begin_at_once_while_commits_are_quick()
    {
        _pace.OnRead(Ms(0), Ms(5), Slow - 1);

        Assert.Equal([0, 0, 0], Pauses(nowMs: 5, Slow - 1));
    }

    [Fact]
    public void Each_read_waits_as_long_as_one_takes_and_not_for_the_others_while_commits_are_slow()
    {
        _pace.OnRead(Ms(0), Ms(5), Slow);

        Assert.Equal([5, 5, 5], Pauses(nowMs: 5, commitMs: 0));
    }

    [Fact]
    public void A_read_that_hung_holds_back_no_others_for_long_and_quick_commits_end_the_pauses()
    {
        _pace.OnRead(Ms(0), Ms(60_000), Slow);

        Assert.Equal([100, 100, 100], Pauses(nowMs: 60_000, Slow));
        Assert.Equal([0, 0, 0], Pauses(nowMs: 60_300, commitMs: 0));
    }

    private static TimeSpan Ms(long count) => TimeSpan.FromMilliseconds(count);

    private double[] Pauses(long nowMs, long commitMs) =>
        [.. Enumerable.Range(0, 3).Select(_ => _pace.PauseAt(Ms(nowMs), commitMs).TotalMilliseconds)];
}
