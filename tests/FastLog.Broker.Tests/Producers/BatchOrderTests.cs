using FastLog.Broker.Tests.Harness;
using FastLog.Broker.Tests.Replication;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Replication;

namespace FastLog.Broker.Tests.Producers;

/// <summary>What an idempotent producer is told of a batch whose predecessor was refused, here or elsewhere.</summary>
[Trait("Speed", "Slow")]
public sealed class BatchOrderTests : IAsyncLifetime
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private readonly List<ReplicaBroker> _brokers = [];
    private TestClient _first = null!;
    private TestClient _second = null!;

    public ValueTask InitializeAsync()
    {
        var config = new ReplicationConfig { FetchWaitMsMax = 100, FetchBackoffMs = 50 };
        for (var id = 1; id <= 2; id++)
        {
            _brokers.Add(new ReplicaBroker(id, Path.Combine(_scratch.Path, $"{id}"), _controller, config, null));
        }

        (_first, _second) = (_brokers[0].Connect(), _brokers[1].Connect());
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        _first.Dispose();
        _second.Dispose();
        foreach (var broker in _brokers)
        {
            await broker.DisposeAsync();
        }

        _scratch.Dispose();
    }

    [Fact]
    public void A_partition_that_was_made_between_two_batches_does_not_begin_with_the_second()
    {
        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Send(_first, 0));

        _controller.Create("t", [1]);

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, Send(_first, 1));
        AssertStored(_first, 0, 1, 2);
    }

    [Fact]
    public void A_topic_whose_id_became_known_between_two_batches_does_not_begin_with_the_second()
    {
        var id = Guid.NewGuid();
        Assert.Equal(ErrorCode.UnknownTopicId, SendById(0));

        _controller.Create(id, "t", [1]);

        Assert.Equal(ErrorCode.UnknownTopicId, SendById(1));
        Assert.Equal([ErrorCode.None, ErrorCode.None], new[] { SendById(0), SendById(1) });
        AssertStored(_first, 2);

        ErrorCode SendById(int sequence)
        {
            var request = RecordRequests.Produce("", -1, (0, Batch(sequence)));
            request.TopicData[0].TopicId = id;
            return _first.Send(request, 13).Responses[0].PartitionResponses[0].ErrorCode;
        }
    }

    [Fact]
    public void A_broker_that_began_to_lead_between_two_batches_refuses_both_alike()
    {
        _controller.Create("t", [1, 2]);
        AssertStored(_first, 0);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_second, 1));

        _controller.Elect("t", 2);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_second, 2));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_second, 3));
        AssertStored(_second, 1, 2, 3);
    }

    [Fact]
    public void A_batch_with_acks_1_does_not_overtake_one_that_found_too_few_replicas()
    {
        _controller.Create("t", [1, 2], ("min.insync.replicas", "2"));
        AssertStored(_first, 0);
        _controller.Fence(2);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_first, 1));

        Assert.Equal(ErrorCode.NotEnoughReplicas, _first.TryProduce("t", Batch(2), acks: 1).ErrorCode);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(0, true)]
    [InlineData(2, false)]
    [InlineData(2, true)]
    public void A_new_leader_waits_for_the_batch_that_went_to_the_one_before(int storedCount, bool isMoved)
    {
        _controller.Create("t", [1, 2]);
        AssertStored(_first, [.. Enumerable.Range(0, storedCount)]);
        _controller.Change("t", record =>
        {
            record.Leader = 2;
            if (isMoved)
            {
                (record.Replicas, record.Isr) = ([2], [2]);
            }
        });

        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_second, storedCount + 1));
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_second, storedCount + 2));
        AssertStored(_second, storedCount, storedCount + 1, storedCount + 2);
    }

    [Fact]
    public void A_gap_that_is_still_there_when_the_batches_come_again_is_out_of_order()
    {
        _controller.Create("t", [1, 2]);
        AssertStored(_first, 0);
        _controller.Elect("t", 2);
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_second, 2));
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_second, 3));

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(_second, 2));
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(_second, 3));
    }

    [Fact]
    public void A_leader_that_may_be_replaced_does_not_call_a_gap_out_of_order()
    {
        _controller.Create("t", [1, 2]);
        AssertStored(_first, 0);

        _brokers[0].Rivals = Rivals.Unknown;
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_first, 5));
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_first, 5));
        AssertStored(_first, 1);

        _brokers[0].Rivals = Rivals.None;
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(_first, 5));
    }

    [Fact]
    public void An_only_replica_cannot_be_replaced_and_judges_a_gap_at_once()
    {
        _controller.Create("t", [1]);
        AssertStored(_first, 0);

        _brokers[0].Rivals = Rivals.Unknown;

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, Send(_first, 5));
    }

    [Fact]
    public void A_producer_that_the_log_has_forgotten_goes_on_with_its_second_try()
    {
        _controller.Create("t", [1, 2]);
        _controller.Elect("t", 2);

        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_second, 500));
        Assert.Equal(ErrorCode.None, Send(_second, 500));
        Assert.Equal(ErrorCode.None, Send(_second, 501));
    }

    [Fact]
    public void A_refused_batch_that_another_leader_has_stored_holds_nothing_back()
    {
        _controller.Create("t", [1, 2]);
        Assert.Equal(ErrorCode.NotLeaderOrFollower, Send(_second, 0));
        AssertStored(_first, 0);

        _controller.Elect("t", 2);

        AssertStored(_second, 1);
    }

    [Theory]
    [InlineData(0, false, ErrorCode.NotEnoughReplicas)]
    [InlineData(500, false, ErrorCode.NotEnoughReplicas)]
    [InlineData(1, true, ErrorCode.OutOfOrderSequenceNumber)]
    public void No_batch_overtakes_the_parts_of_one_that_was_too_large(int first, bool isKnown, ErrorCode behind)
    {
        _controller.Create("t", [1], ("max.message.bytes", "1000"));
        AssertStored(_first, isKnown ? [0] : []);

        // As Java's producer does, with a first part that has to be split again.
        ErrorCode[] refused = [SendLarge(first, 3), Send(_first, first + 3), Send(_first, first + 4)];
        ErrorCode[] again = [SendLarge(first, 2), SendLarge(first + 2, 1)];
        var parts = Enumerable.Range(first, 3).Select(sequence => SendLarge(sequence, 1)).ToList();

        Assert.Equal([ErrorCode.MessageTooLarge, behind, behind], refused);
        Assert.Equal([ErrorCode.MessageTooLarge, behind], again);
        Assert.Equal([ErrorCode.None, ErrorCode.None, ErrorCode.None], parts);
        Assert.Equal(isKnown ? 4 : 3, _first.Produce("t", Batch(first + 3)));
    }

    [Theory]
    [InlineData(1, 0)] // A new epoch, as librdkafka, Java and our client take.
    [InlineData(0, 500)] // The same sequence for other records, as KafkaJS uses.
    [InlineData(0, 502)] // The batch that was kept back, once more.
    public void A_producer_that_gives_up_its_first_batch_as_too_large_goes_on(short epoch, int sequence)
    {
        _controller.Create("t", [1], ("max.message.bytes", "1000"));
        Assert.Equal(ErrorCode.MessageTooLarge, SendLarge(500, 2));
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_first, 502));

        Assert.Equal(0, _first.Produce("t", TestBatch.Idempotent(7, epoch, sequence, "next")));
        Assert.Equal(1, _first.Produce("t", TestBatch.Idempotent(7, epoch, sequence + 1, "last")));
    }

    [Fact]
    public void No_batch_overtakes_the_parts_in_a_restored_topic_which_takes_any_sequence()
    {
        _controller.Create("t", [1], ("max.message.bytes", "1000"));
        AssertStored(_first, 0, 1, 2, 3);
        _controller.Change("t", record => record.Leader = 1);
        var partition = _brokers[0].Replicas.Find("t", 0)!;
        partition.Replica.Log.RestoredEpoch = partition.Replica.Log.LatestEpoch;

        Assert.Equal(ErrorCode.MessageTooLarge, SendLarge(100, 2));
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(_first, 102));
        Assert.Equal([ErrorCode.None, ErrorCode.None], new[] { SendLarge(100, 1), SendLarge(101, 1) });
        Assert.Equal(6, _first.Produce("t", Batch(102)));
    }

    private ErrorCode SendLarge(int sequence, int count) => _first.TryProduce(
        "t", TestBatch.Idempotent(7, 0, sequence, [.. Enumerable.Repeat(new string('x', 600), count)])).ErrorCode;

    private static byte[] Batch(int sequence) => TestBatch.Idempotent(7, 0, sequence, $"{sequence}");

    private static ErrorCode Send(TestClient client, int sequence) => client.TryProduce("t", Batch(sequence)).ErrorCode;

    private static void AssertStored(TestClient client, params int[] sequences) =>
        Assert.Equal(sequences, sequences.Select(sequence => (int)client.Produce("t", Batch(sequence))));
}
