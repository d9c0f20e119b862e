using FastLog.Coordination.Transactions;
using FastLog.Protocol;

namespace FastLog.Coordination.Tests.Transactions;

/// <summary>InitProducerId: who gets which epoch, and who is fenced.</summary>
public sealed class TransactionProducerTests : IDisposable
{
    private readonly TransactionStand _stand = new();

    public void Dispose() => _stand.Dispose();

    [Fact]
    public void Every_producer_of_an_id_gets_the_next_epoch()
    {
        var first = _stand.Init();
        var second = _stand.Init();

        Assert.Equal((ErrorCode.None, (short)0), (first.ErrorCode, first.ProducerEpoch));
        Assert.Equal((first.ProducerId, (short)1), (second.ProducerId, second.ProducerEpoch));
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Add(first.ProducerId, first.ProducerEpoch, 0));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(900_001)]
    public void A_timeout_out_of_bounds_is_refused(int timeoutMs) =>
        Assert.Equal(ErrorCode.InvalidTransactionTimeout, _stand.Init(timeoutMs: timeoutMs).ErrorCode);

    [Fact]
    public void The_transaction_of_the_producer_before_is_aborted_first()
    {
        var first = _stand.Init();
        _stand.Add(first.ProducerId, 0, 0, 1);

        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Init().ErrorCode);

        var order = Assert.Single(_stand.Orders);
        Assert.Equal((false, (short)1), (order.Marker.IsCommitted, order.Marker.ProducerEpoch));
        Assert.Equal(2, order.Partitions.Count);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Init().ErrorCode);
        _stand.Complete();
        Assert.Equal((first.ProducerId, (short)2), (_stand.Init().ProducerId, _stand.State.ProducerEpoch));
    }

    [Fact]
    public void A_producer_that_aborts_by_asking_for_a_new_epoch_does_not_fence_itself()
    {
        var id = _stand.Init().ProducerId;
        _stand.Add(id, 0, 0);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Init(id, 0).ErrorCode);
        _stand.Complete();

        var (next, again) = (_stand.Init(id, 0), _stand.Init(id, 0));

        Assert.Equal(((short)2, (short)2), (next.ProducerEpoch, again.ProducerEpoch));
    }

    [Fact]
    public void A_producer_that_is_an_epoch_ahead_aborts_the_open_transaction_and_fences_its_producer()
    {
        var id = _stand.Init().ProducerId;
        _stand.Add(id, 0, 0);

        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Init(id, 1).ErrorCode);
        _stand.Complete();

        Assert.Equal(ErrorCode.ProducerFenced, _stand.Init(id, 0).ErrorCode);
        Assert.Equal((short)2, _stand.Init(id, 1).ProducerEpoch);
    }

    [Fact]
    public void A_producer_that_missed_the_answer_gets_the_same_epoch_again()
    {
        var first = _stand.Init();
        var next = _stand.Init(first.ProducerId, 0);
        var again = _stand.Init(first.ProducerId, 0);

        Assert.Equal(((short)1, (short)1), (next.ProducerEpoch, again.ProducerEpoch));
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Init(first.ProducerId + 1, 0).ErrorCode);
        _stand.Init();
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Init(first.ProducerId, 0).ErrorCode);
    }

    [Fact]
    public void A_producer_that_missed_the_end_of_its_transaction_goes_on_even_after_a_restart()
    {
        var producer = _stand.Init();
        _stand.Add(producer.ProducerId, 0, 0);
        _stand.End(producer.ProducerId, 0, isCommit: true, movesEpoch: true);
        _stand.Complete();
        _stand.Restart();

        Assert.Equal((short)1, _stand.Init(producer.ProducerId, 0).ProducerEpoch);
    }

    [Fact]
    public void An_id_whose_epochs_are_used_up_is_followed_by_another()
    {
        var first = _stand.Init();
        _stand.MoveToEpoch(Transaction.EpochMax);

        var next = _stand.Init();

        Assert.Equal((ErrorCode.None, (short)0), (next.ErrorCode, next.ProducerEpoch));
        Assert.NotEqual(first.ProducerId, next.ProducerId);
        Assert.Equal(first.ProducerId, _stand.State.PreviousProducerId);
    }

    [Fact]
    public void The_last_epoch_can_still_be_fenced()
    {
        var first = _stand.Init();
        _stand.MoveToEpoch(Transaction.EpochMax);
        _stand.Add(first.ProducerId, Transaction.EpochMax, 0);

        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Init().ErrorCode);
        Assert.Equal(short.MaxValue, _stand.Orders[0].Marker.ProducerEpoch);
        _stand.Complete();
        Assert.Equal((short)0, _stand.Init().ProducerEpoch);
    }

    [Fact]
    public void An_overdue_transaction_is_aborted_and_its_producer_fenced()
    {
        var producer = _stand.Init();
        _stand.Add(producer.ProducerId, 0, 0);
        _stand.Time.Advance(TransactionStand.TimeoutMs - 1);
        Assert.Equal(TransactionState.Ongoing, _stand.State.State);

        _stand.Time.Advance(1);

        Assert.Equal(TransactionState.PrepareAbort, _stand.State.State);
        Assert.Equal(
            ErrorCode.ProducerFenced, _stand.End(producer.ProducerId, 0, isCommit: true, movesEpoch: false).ErrorCode);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_clock_that_jumps_back_keeps_no_transaction_open(bool isRestarted)
    {
        const int DayMs = 86_400_000;
        var producer = _stand.Init();
        _stand.Add(producer.ProducerId, 0, 0);
        _stand.Time.NowMs -= DayMs;
        if (isRestarted)
        {
            _stand.Restart();
        }

        _stand.Time.Advance(TransactionStand.TimeoutMs);

        Assert.Equal(TransactionState.PrepareAbort, _stand.State.State);
    }

    [Fact]
    public void An_id_that_nobody_uses_is_forgotten()
    {
        using var stand = new TransactionStand(new TransactionCoordinatorOptions { IdExpirationMs = 50_000 });
        var producer = stand.Init();
        stand.Time.Advance(40_000);
        stand.Add(producer.ProducerId, 0, 0);
        stand.End(producer.ProducerId, 0, isCommit: true, movesEpoch: false);
        stand.Complete();
        stand.Time.Advance(49_999);
        Assert.Equal(1, stand.Shard.IdsCount);
        stand.Time.Advance(1);
        Assert.Equal(0, stand.Shard.IdsCount);
        stand.Restart();
        Assert.Equal(0, stand.Shard.IdsCount);
    }
}
