using FastLog.Broker.Producers;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Broker.Tests.Producers;

/// <summary>Whose refusals a connection remembers, and for how long.</summary>
public sealed class RefusedBatchesTests
{
    private readonly RefusedBatches _refused = new();

    [Fact]
    public void A_batch_that_waited_for_its_disk_does_not_undo_the_refusal_of_a_later_one()
    {
        _refused.Add("t", 0, Batch(3), ErrorCode.KafkaStorageError, nowMs: 0, number: 3);

        _refused.Remove("t", 0, Batch(0), number: 0);

        Assert.Equal(ErrorCode.KafkaStorageError, _refused.RefuseBehind("t", 0, Batch(2), number: 2));
        Assert.Equal(ErrorCode.KafkaStorageError, _refused.RefuseBehind("t", 0, Batch(4), number: 4));
        _refused.Remove("t", 0, Batch(1), number: 5);
        Assert.True(_refused.IsEmpty);
    }

    [Fact]
    public void A_producer_that_never_sends_again_is_held_back_for_a_bounded_time()
    {
        _refused.Add("t", 0, Batch(1), ErrorCode.KafkaStorageError, nowMs: 0);

        Assert.True(_refused.Has("t", 0, Batch(2), RefusedBatches.InFlightMsMax - 1));
        Assert.Equal(ErrorCode.KafkaStorageError, _refused.RefuseBehind("t", 0, Batch(2)));
        Assert.False(_refused.Has("t", 0, Batch(3), RefusedBatches.InFlightMsMax));
    }

    [Fact]
    public void A_refusal_holds_for_one_partition_and_one_epoch_of_one_producer()
    {
        _refused.Add("t", 0, Batch(1), ErrorCode.KafkaStorageError, nowMs: 0);

        Assert.False(_refused.Has("u", 0, Batch(2), 0));
        Assert.False(_refused.Has("t", 1, Batch(2), 0));
        Assert.False(_refused.Has("t", 0, Batch(2) with { ProducerId = 8 }, 0));
        Assert.False(_refused.Has("t", 0, Batch(2) with { ProducerEpoch = 1 }, 0));
    }

    [Fact]
    public void Sequence_0_is_behind_the_largest_one()
    {
        _refused.Add("t", 0, Batch(int.MaxValue), ErrorCode.NotEnoughReplicas, nowMs: 0);

        Assert.Equal(ErrorCode.NotEnoughReplicas, _refused.RefuseBehind("t", 0, Batch(0)));
        Assert.Equal(ErrorCode.None, _refused.RefuseBehind("t", 0, Batch(int.MaxValue)));
    }

    [Fact]
    public void Old_refusals_take_no_room_and_too_many_new_ones_are_logged()
    {
        var (logger, batch) = (new RecordingLogger(), Batch(1));
        var refused = new RefusedBatches(new(logger, new ManualClock()));
        const int LaterMs = RefusedBatches.InFlightMsMax;
        refused.Add("old", 0, batch, ErrorCode.NotLeaderOrFollower, nowMs: 0);
        for (var partition = 0; partition < RefusedBatches.CountMax; partition++)
        {
            refused.Add("t", partition, batch, ErrorCode.NotLeaderOrFollower, LaterMs);
        }

        Assert.True(refused.Has("t", 0, batch, LaterMs));
        Assert.Empty(logger.Lines);
        refused.Add("t", RefusedBatches.CountMax, batch, ErrorCode.NotLeaderOrFollower, LaterMs);
        Assert.Contains("limit of 65536 partitions", Assert.Single(logger.Lines));
    }

    private static RecordBatchHeader Batch(int sequence) =>
        new RecordBatchView(TestBatch.Idempotent(7, 0, sequence, "v")).Header;
}
