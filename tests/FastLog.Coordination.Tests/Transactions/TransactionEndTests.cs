using FastLog.Coordination.Transactions;
using FastLog.Protocol;

namespace FastLog.Coordination.Tests.Transactions;

/// <summary>EndTxn as producers of both kinds send it, once and again.</summary>
public sealed class TransactionEndTests : IDisposable
{
    private readonly TransactionStand _stand = new();

    public void Dispose() => _stand.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_producer_that_stays_in_its_epoch(bool isCommit)
    {
        var id = Begin();

        Assert.Equal(ErrorCode.None, _stand.End(id, 0, isCommit, movesEpoch: false).ErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.End(id, 0, isCommit, movesEpoch: false).ErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.End(id, 0, !isCommit, movesEpoch: false).ErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Add(id, 0, 1));
        _stand.Complete();
        Assert.Equal(ErrorCode.None, _stand.End(id, 0, isCommit, movesEpoch: false).ErrorCode);
        Assert.Equal(ErrorCode.InvalidTxnState, _stand.End(id, 0, !isCommit, movesEpoch: false).ErrorCode);
        Assert.Equal((short)0, _stand.Orders[0].Marker.ProducerEpoch);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_producer_that_moves_to_a_new_epoch(bool isCommit)
    {
        var id = Begin();

        var ended = _stand.End(id, 0, isCommit, movesEpoch: true);

        Assert.Equal((ErrorCode.None, id, (short)1), (ended.ErrorCode, ended.ProducerId, ended.ProducerEpoch));
        Assert.Equal((short)1, _stand.Orders[0].Marker.ProducerEpoch);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.End(id, 0, isCommit, movesEpoch: true).ErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Add(id, 1, 1));
        _stand.Complete();
        var again = _stand.End(id, 0, isCommit, movesEpoch: true);
        Assert.Equal((ErrorCode.None, (short)1), (again.ErrorCode, again.ProducerEpoch));
        Assert.Equal(ErrorCode.InvalidTxnState, _stand.End(id, 0, !isCommit, movesEpoch: true).ErrorCode);
        Assert.Equal(ErrorCode.None, _stand.Add(id, 1, 1));
        // Late requests of the transaction before do not reach this one.
        Assert.Equal(ErrorCode.ProducerFenced, _stand.End(id, 0, isCommit, movesEpoch: true).ErrorCode);
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Add(id, 0, 2));
    }

    [Fact]
    public void The_last_epoch_leads_to_another_id()
    {
        var id = Begin();
        _stand.MoveToEpoch(Transaction.EpochMax);

        var ended = _stand.End(id, Transaction.EpochMax, isCommit: true, movesEpoch: true);

        Assert.Equal((ErrorCode.None, (short)0), (ended.ErrorCode, ended.ProducerEpoch));
        Assert.NotEqual(id, ended.ProducerId);
        Assert.Equal((id, short.MaxValue), (_stand.Orders[0].Marker.ProducerId, _stand.Orders[0].Marker.ProducerEpoch));
        Assert.Equal(ErrorCode.ConcurrentTransactions, _stand.Add(ended.ProducerId, 0, 0));
        _stand.Restart();
        _stand.Complete();
        Assert.Equal(
            ended.ProducerId, _stand.End(id, Transaction.EpochMax, isCommit: true, movesEpoch: true).ProducerId);
        Assert.Equal(ErrorCode.None, _stand.Add(ended.ProducerId, 0, 0));
    }

    [Fact]
    public void A_transaction_that_times_out_in_the_last_epoch_leads_to_another_id()
    {
        var id = TimeOutInLastEpoch();
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Add(id, short.MaxValue, 0));

        var ended = _stand.End(id, Transaction.EpochMax, isCommit: false, movesEpoch: true);

        Assert.Equal((ErrorCode.None, (short)0), (ended.ErrorCode, ended.ProducerEpoch));
        Assert.NotEqual(id, ended.ProducerId);
        _stand.Restart();
        Assert.Equal(
            ended.ProducerId, _stand.End(id, Transaction.EpochMax, isCommit: false, movesEpoch: true).ProducerId);
        Assert.Equal(ErrorCode.None, _stand.Add(ended.ProducerId, 0, 0));
        Assert.Equal((short)1, _stand.End(ended.ProducerId, 0, isCommit: true, movesEpoch: true).ProducerEpoch);
    }

    [Fact]
    public void InitProducerId_after_a_timeout_in_the_last_epoch_gives_another_id()
    {
        var id = TimeOutInLastEpoch();

        var (next, again) = (_stand.Init(id, Transaction.EpochMax), _stand.Init(id, Transaction.EpochMax));

        Assert.Equal((ErrorCode.None, (short)0), (next.ErrorCode, next.ProducerEpoch));
        Assert.NotEqual(id, next.ProducerId);
        Assert.Equal((next.ProducerId, (short)0), (again.ProducerId, again.ProducerEpoch));
    }

    [Theory]
    [InlineData(short.MaxValue)]
    [InlineData(short.MinValue)]
    public void A_transaction_that_was_stored_beyond_the_last_epoch_gets_markers_that_count(short stored)
    {
        Begin();
        _stand.MoveToEpoch(stored);

        _stand.TimeOut();

        Assert.Equal(short.MaxValue, _stand.Orders[0].Marker.ProducerEpoch);
        _stand.Complete();
        Assert.Equal((short)0, _stand.Init().ProducerEpoch);
    }

    [Theory]
    [InlineData(ErrorCode.InvalidProducerEpoch)]
    [InlineData(ErrorCode.NotLeaderOrFollower)]
    [InlineData(ErrorCode.KafkaStorageError)]
    [InlineData(ErrorCode.UnknownServerError)]
    public void A_refused_marker_is_sent_until_it_is_taken_or_the_shard_is_gone(ErrorCode refusal)
    {
        _stand.End(Begin(), 0, isCommit: true, movesEpoch: true);
        var delivery = new MarkerDelivery(_stand.Orders[0]);

        delivery.OnAnswer(new("t", 0), ErrorCode.None);
        delivery.OnAnswer(new("t", 1), refusal);

        Assert.Equal((false, 1), (delivery.IsOver, Assert.Single(delivery.Remaining).Partition));
        _stand.Restart();
        Assert.True(delivery.IsFenced);
        Assert.False(_stand.Orders[0].IsDropped);
    }

    [Fact]
    public void A_replaced_coordinator_does_not_refuse_what_its_successor_may_have_allowed()
    {
        var id = _stand.Init().ProducerId;
        _stand.MoveToEpoch(5);
        _stand.Depose();

        // A partition's leader has begun the transaction at the successor.
        Assert.Equal(ErrorCode.NotCoordinator, _stand.End(id, 5, isCommit: true, movesEpoch: true).ErrorCode);

        // The successor has given out the next epoch, or the next id.
        Assert.Equal(ErrorCode.NotCoordinator, _stand.Add(id, 6, 0));
        Assert.Equal(ErrorCode.NotCoordinator, _stand.Verify(id + 1, 0, 0));
        Assert.Equal(ErrorCode.ProducerFenced, _stand.Add(id, 4, 0));
    }

    [Fact]
    public void An_end_without_a_transaction()
    {
        var id = _stand.Init().ProducerId;

        Assert.Equal(ErrorCode.InvalidTxnState, _stand.End(id, 0, isCommit: false, movesEpoch: false).ErrorCode);
        Assert.Equal(ErrorCode.InvalidTxnState, _stand.End(id, 0, isCommit: true, movesEpoch: true).ErrorCode);
        Assert.Equal((short)1, _stand.End(id, 0, isCommit: false, movesEpoch: true).ProducerEpoch);
        Assert.Equal((TransactionState.CompleteAbort, 0), (_stand.State.State, _stand.Orders.Count));
        Assert.Equal(
            ErrorCode.InvalidProducerIdMapping,
            _stand.End(id + 1, 0, isCommit: true, movesEpoch: false).ErrorCode);
    }

    [Fact]
    public void A_coordinator_that_is_loaded_goes_on_with_the_markers()
    {
        var id = Begin();
        _stand.End(id, 0, isCommit: true, movesEpoch: true);

        _stand.Restart();

        var order = Assert.Single(_stand.Orders);
        var marker = order.Marker;
        Assert.Equal((true, id, (short)1), (marker.IsCommitted, marker.ProducerId, marker.ProducerEpoch));
        Assert.Equal(2, order.Partitions.Count);
        _stand.Complete();
        Assert.Equal(TransactionState.CompleteCommit, _stand.State.State);
        _stand.Restart();
        Assert.Empty(_stand.Orders);
    }

    private long TimeOutInLastEpoch()
    {
        var id = Begin();
        _stand.MoveToEpoch(Transaction.EpochMax);
        _stand.TimeOut();
        _stand.Complete();
        return id;
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(3_600_000)]
    public void A_timeout_is_counted_also_when_the_time_of_day_falls_behind(int behindMs)
    {
        Begin();
        _stand.Time.NowMs -= behindMs;

        _stand.TimeOut();
        _stand.Complete();

        Assert.Equal((1L, 1L), (_stand.Shard.AbortsCount, _stand.Shard.TimeoutsCount));
        Assert.Equal(_stand.Time.NowMs, _stand.State.LastUpdateMs);
        _stand.Restart();
        Assert.Equal((1L, 1L), (_stand.Shard.AbortsCount, _stand.Shard.TimeoutsCount));
    }

    private long Begin()
    {
        var id = _stand.Init().ProducerId;
        Assert.Equal(ErrorCode.None, _stand.Add(id, 0, 0, 1));
        Assert.Equal(ErrorCode.None, _stand.Add(id, 0, 1));
        return id;
    }
}
