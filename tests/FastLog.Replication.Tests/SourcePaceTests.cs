using FastLog.Protocol.Messages;
using FastLog.Replication.Mirroring;

namespace FastLog.Replication.Tests;

public sealed class SourcePaceTests
{
    private const int Allowed = 32 << 20;

    private readonly SourcePace _pace = new();

    [Fact]
    public void A_quota_shrinks_fetches_only_if_the_pause_did_not_help_and_they_grow_again()
    {
        _pace.OnAnswer(Allowed, 0, throttleMs: int.MaxValue, Backlog.None, nowMs: 0);
        Assert.Equal((Allowed, 60_000), (_pace.BytesOf(Allowed), _pace.PauseMs));

        _pace.OnAnswer(Allowed, 0, throttleMs: 5, Backlog.None, nowMs: 0);
        _pace.OnAnswer(1 << 20, 1 << 20, throttleMs: 0, Backlog.Served, nowMs: 59_000);
        Assert.Equal((1 << 20, 0), (_pace.BytesOf(Allowed), _pace.PauseMs));

        _pace.OnAnswer(1 << 20, 1 << 20, throttleMs: 0, Backlog.Served, nowMs: 60_000);
        Assert.Equal(Allowed, _pace.BytesOf(Allowed));
    }

    [Fact]
    public void A_partition_that_others_crowd_out_neither_lengthens_the_wait_nor_counts_as_stalled()
    {
        _pace.OnAnswer(Allowed, Allowed, 0, Backlog.Unserved, nowMs: 7);
        Assert.Equal((0, 7), (_pace.WaitMs, _pace.BusyUntilMs));

        _pace.OnAnswer(Allowed, 100, 0, Backlog.Unserved, nowMs: 8);
        _pace.OnAnswer(Allowed, 100, 0, Backlog.Served, nowMs: 9);
        Assert.Equal((500, 7), (_pace.WaitMs, _pace.BusyUntilMs));

        _pace.OnAnswer(Allowed, 0, 0, Backlog.None, nowMs: 10);
        Assert.Equal(0, _pace.WaitMs);
    }

    [Fact]
    public void A_partition_that_a_session_leaves_out_is_still_behind()
    {
        var (session, id) = (new SourceSession(), Guid.NewGuid());
        session.OnRequest(Asking(epoch: 0, offset: 10), nowMs: 0);
        var answer = new FetchResponse
        {
            Responses = { new() { TopicId = id, Partitions = { new() { HighWatermark = 12 } } } },
        };
        Assert.Equal(Backlog.Unserved, session.OnAnswer(answer, nowMs: 0));
        Assert.Empty(session.Stuck(nowMs: 4_999));

        session.OnRequest(new() { SessionEpoch = 1 }, nowMs: 5_000);
        Assert.Equal(Backlog.Unserved, session.OnAnswer(new(), nowMs: 5_000));
        Assert.Equal(12, Assert.Single(session.Stuck(nowMs: 5_000)).SourceEnd);

        // A leader that names another replica has records, and only withholds them.
        answer.Responses[0].Partitions[0].PreferredReadReplica = 2;
        session.OnAnswer(answer, nowMs: 5_000);
        Assert.Empty(session.Stuck(nowMs: 5_000));

        session.OnRequest(Asking(epoch: 2, offset: 12), nowMs: 5_000);
        Assert.Equal(Backlog.None, session.OnAnswer(new(), nowMs: 5_000));

        FetchRequest Asking(int epoch, long offset) => new()
        {
            SessionEpoch = epoch,
            Topics = { new() { TopicId = id, Partitions = { new() { FetchOffset = offset } } } },
        };
    }
}
