using FastLog.Coordination.Tests.Groups;
using FastLog.Coordination.Tests.Transactions;
using FastLog.Coordination.Transactions;

namespace FastLog.Coordination.Tests.Runtime;

/// <summary>The wall clock moves while no time passes, as when it is set or the machine was suspended.</summary>
public sealed class CorrectedClockTests
{
    private const long DayMs = 24 * 60 * 60 * 1000;

    [Theory]
    [InlineData(8 * DayMs)]
    [InlineData(-8 * DayMs)]
    public void An_offset_is_stored_with_the_corrected_time_and_the_jump_expires_none(long jumpMs)
    {
        using var bench = new GroupBench();
        bench.Commit(partition: 0, offset: 41);
        bench.Time.NowMs += jumpMs;
        bench.Commit(partition: 1, offset: 42);
        Expire();

        Assert.Equal(bench.Time.NowMs, bench.Shard.Offsets.Find("g", "t", 1)?.CommitTimestampMs);
        Assert.Equal((41, 42), (bench.OffsetAfterReload(partition: 0), bench.OffsetAfterReload(partition: 1)));

        bench.Time.Advance(15 * DayMs);
        Expire();
        Assert.Null(bench.Shard.Offsets.Find("g"));

        void Expire()
        {
            bench.Runner.Run((shard, turn) => shard.OffsetProtocol.Expire(turn, "g"), _ => Assert.Fail("refused"));
            bench.Time.Advance(0);
        }
    }

    [Theory]
    [InlineData(8 * DayMs, false)]
    [InlineData(8 * DayMs, true)]
    [InlineData(-8 * DayMs, false)]
    [InlineData(-8 * DayMs, true)]
    public void A_transaction_gets_exactly_its_timeout_after_a_correction(long jumpMs, bool isRestarted)
    {
        using var stand = new TransactionStand();
        stand.Time.NowMs += jumpMs;
        var producer = stand.Init();
        stand.Add(producer.ProducerId, producer.ProducerEpoch, 0);
        Assert.Equal(stand.Time.NowMs, stand.State.StartMs);
        stand.Time.Advance(TransactionStand.TimeoutMs - 2);
        if (isRestarted)
        {
            stand.Restart();
        }

        stand.Time.NowMs += jumpMs;
        stand.Add(producer.ProducerId, producer.ProducerEpoch, 1);
        stand.Time.Advance(1);
        Assert.Equal(TransactionState.Ongoing, stand.State.State);
        stand.Time.Advance(1);
        Assert.Equal(TransactionState.PrepareAbort, stand.State.State);
    }
}
