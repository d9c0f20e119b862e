using FastLog.Coordination.Tests.Transactions;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Coordination.Tests.Month;

/// <summary>Nothing in the transaction coordinator grows with time alone.</summary>
public sealed class TransactionMonthTests : IDisposable
{
    private readonly TransactionStand _stand = new();

    public void Dispose() => _stand.Dispose();

    [Fact]
    public void Transactional_ids_stay_level_and_each_has_one_timer()
    {
        var last = Months.AssertLevel(_stand.Time, _stand.Shard, round =>
        {
            var passing = new InitProducerIdRequest { TransactionalId = $"of-{round}", TransactionTimeoutMs = 1_000 };
            _stand.Decide<InitProducerIdResponse>(
                (shard, turn, newId, reply) => shard.InitProducerId(turn, passing, newId, reply));
            var producer = _stand.Init();
            for (var i = 0; i < 10; i++)
            {
                Assert.Equal(ErrorCode.None, _stand.Add(producer.ProducerId, producer.ProducerEpoch, round));
                _stand.End(producer.ProducerId, producer.ProducerEpoch, isCommit: i % 2 == 0, movesEpoch: false);
                _stand.Complete();
                _stand.Time.Advance(60_000);
            }

            _stand.Add(producer.ProducerId, producer.ProducerEpoch, round);
            _stand.TimeOut();
            _stand.Complete();
            _stand.Orders.Clear();
        });

        // A timer that a transaction leaves behind would stay for the seven days of its id, and so be level too.
        Assert.Equal(7 * Months.RoundsPerDay, _stand.Shard.IdsCount);
        Assert.InRange(last["DeadlineQueue._queue"], _stand.Shard.IdsCount, (2 * _stand.Shard.IdsCount) + 10);
    }
}
