using System.Text;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>
/// What brokers were caught with whose transactions were trusted. Each mistake has a test that sends the very requests
/// which led to it.
/// </summary>
public sealed class TransactionMistakesTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    private const short OldProduce = 9;
    private const short NewProduce = 12;
    private const short OldEnd = 3;
    private const short NewEnd = 5;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_late_EndTxn_does_not_end_the_next_transaction(bool isCommit)
    {
        var (topic, id) = (NewTopic(), NewName());
        var producer = NewProducer(id);
        producer.Produce(Client, topic, "first", NewProduce);
        var late = EndOf(producer, id, isCommit);
        Assert.Equal(ErrorCode.None, producer.End(isCommit, NewEnd));
        Assert.Equal(ErrorCode.None, producer.Produce(Client, topic, "second", NewProduce));

        Assert.Equal(ErrorCode.ProducerFenced, Client.Send(late, NewEnd).ErrorCode);

        Assert.Equal(2, LastStable(topic));
        Assert.Equal(ErrorCode.None, producer.End(!isCommit, NewEnd));
        Wait.Until(() => LastStable(topic) == 4);
        Assert.Equal([isCommit ? "first" : "second"], Client.ReadCommitted(topic));
    }

    [Fact]
    public void A_late_batch_or_AddPartitionsToTxn_does_not_reach_the_next_transaction()
    {
        var (topic, other, id) = (NewTopic(), NewTopic(), NewName());
        var producer = NewProducer(id);
        producer.Produce(Client, topic, "first", NewProduce);
        var late = producer.Request(other, "late");
        var lateName = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = id,
            V3AndBelowProducerId = producer.ProducerId,
            V3AndBelowProducerEpoch = producer.Epoch,
        };
        var named = lateName.V3AndBelowTopics.Add();
        named.Name = other;
        named.Partitions.Add(0);
        producer.End(isCommit: true, NewEnd);
        Assert.Equal(ErrorCode.None, producer.Produce(Client, topic, "second", NewProduce));

        Assert.Equal(
            ErrorCode.InvalidProducerEpoch,
            Client.Send(late, NewProduce).Responses[0].PartitionResponses[0].ErrorCode);
        Assert.Equal(
            ErrorCode.ProducerFenced,
            Client.Send(lateName, 3).ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode);

        Assert.Equal(0, Client.EndOffset(other));
        var describe = new DescribeTransactionsRequest();
        describe.TransactionalIds.Add(id);
        Assert.Equal([topic], Client.Send(describe, 0).TransactionStates[0].Topics.Select(entry => entry.Topic));
        producer.End(isCommit: true, NewEnd);
    }

    [Fact]
    public void A_late_marker_does_not_end_the_next_transaction_and_an_operators_does()
    {
        var topic = NewTopic();
        var producer = NewProducer(NewName());
        producer.Produce(Client, topic, "first", NewProduce);
        producer.End(isCommit: true, NewEnd);
        Wait.Until(() => LastStable(topic) == 2);
        producer.Produce(Client, topic, "second", NewProduce);
        var marker = MarkerOf(producer, topic, isCommit: true);

        Assert.Equal(ErrorCode.InvalidProducerEpoch, Write(marker, "broker-1-txn-marker-sender"));

        Assert.Equal(2, LastStable(topic));
        Assert.Equal(ErrorCode.None, Write(MarkerOf(producer, topic, isCommit: false), "adminclient-1"));
        Assert.Equal(4, LastStable(topic));
        Assert.Equal(["first"], Client.ReadCommitted(topic));
    }

    [Fact]
    public void A_sequence_used_again_after_an_abort_is_not_answered_with_the_aborted_offset()
    {
        var (topic, id) = (NewTopic(), NewName());
        var producer = NewProducer(id);
        producer.Add(topic);
        Assert.Equal(ErrorCode.None, Produce("aborted"));
        producer.End(isCommit: false, OldEnd);
        producer.Add(topic);

        var error = Produce("new");

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, error);
        producer.End(isCommit: false, OldEnd);

        ErrorCode Produce(string value)
        {
            var batch = TestBatch.Build(
                builder => builder.TryAppend(
                    TestBatch.NowMs, default, keyIsNull: true, Encoding.UTF8.GetBytes(value), valueIsNull: false),
                producerId: producer.ProducerId,
                epoch: producer.Epoch,
                baseSequence: 0,
                isTransactional: true);
            var request = RecordRequests.Produce(topic, -1, (0, batch));
            request.TransactionalId = id;
            return Client.Send(request, OldProduce).Responses[0].PartitionResponses[0].ErrorCode;
        }
    }

    [Fact]
    public void A_commit_whose_answer_was_lost_is_neither_undone_nor_done_twice()
    {
        var (topic, input, group, id) = (NewTopic(), NewTopic(), NewName(), NewName());
        Client.Send(new FindCoordinatorRequest { Key = group }, 3);
        var producer = NewProducer(id);
        producer.Produce(Client, topic, "made of 0 to 4", NewProduce);
        Wait.Until(() => Commit(5) == ErrorCode.None);
        var (commit, abort) = (EndOf(producer, id, isCommit: true), EndOf(producer, id, isCommit: false));
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, NewEnd));

        // The consumer would go back and process everything again if any of these told of an abort.
        EndTxnResponse again = null!;
        Wait.Until(() => (again = Client.Send(commit, NewEnd)).ErrorCode != ErrorCode.ConcurrentTransactions);
        Assert.Equal((ErrorCode.None, producer.Epoch), (again.ErrorCode, again.ProducerEpoch));
        Assert.Equal(ErrorCode.InvalidTxnState, Client.Send(abort, NewEnd).ErrorCode);

        Assert.Equal(5, Groups.OffsetRequests.Fetch(Client, group)[(input, 0)]);
        Assert.Equal(["made of 0 to 4"], Client.ReadCommitted(topic));
        Assert.Equal(2, LastStable(topic));

        ErrorCode Commit(long offset)
        {
            var request = new TxnOffsetCommitRequest
            {
                TransactionalId = id,
                GroupId = group,
                ProducerId = producer.ProducerId,
                ProducerEpoch = producer.Epoch,
            };
            var entry = request.Topics.Add();
            entry.Name = input;
            entry.Partitions.Add().CommittedOffset = offset;
            return Client.Send(request, 5).Topics[0].Partitions[0].ErrorCode;
        }
    }

    [Fact]
    public void An_aborted_transaction_is_not_read_from_its_middle_either()
    {
        var topic = NewTopic();
        var (aborted, committed) = (NewProducer(NewName()), NewProducer(NewName()));
        foreach (var value in (string[])["a", "b", "c"])
        {
            aborted.Produce(Client, topic, $"aborted {value}", NewProduce);
            committed.Produce(Client, topic, value, NewProduce);
        }

        aborted.End(isCommit: false, NewEnd);
        Assert.Empty(Client.ReadCommitted(topic));
        committed.End(isCommit: true, NewEnd);
        Wait.Until(() => LastStable(topic) == 8);

        for (var offset = 0; offset < 8; offset++)
        {
            Assert.Equal(new[] { "a", "b", "c" }[Math.Min(offset / 2, 3)..], Client.ReadCommitted(topic, offset));
        }
    }

    [Fact]
    public void Two_open_transactions_do_not_read_each_other()
    {
        var (first, second) = (NewTopic(), NewTopic());
        var (one, other) = (NewProducer(NewName()), NewProducer(NewName()));
        one.Produce(Client, first, "one", NewProduce);
        other.Produce(Client, second, "other", NewProduce);

        Assert.Empty(Client.ReadCommitted(second));
        Assert.Empty(Client.ReadCommitted(first));

        one.End(isCommit: true, NewEnd);
        Wait.Until(() => LastStable(first) == 2);
        Assert.Equal(["one"], Client.ReadCommitted(first));
        Assert.Empty(Client.ReadCommitted(second));
        other.End(isCommit: true, NewEnd);
    }

    [Fact]
    public async Task What_was_read_as_committed_is_there_for_who_comes_after_a_restart()
    {
        await using var broker = await TestBroker.StartAsync();
        using (var client = broker.Connect())
        {
            client.CreateTopic("t");
            var committed = new TransactionalClient(client, "committed");
            var open = new TransactionalClient(client, "open");
            committed.Init();
            open.Init();
            committed.Produce(client, "t", "first", NewProduce);
            open.Produce(client, "t", "open", NewProduce);
            committed.Produce(client, "t", "behind", NewProduce);
            committed.End(isCommit: true, NewEnd);
            Wait.Until(() => client.ReadCommitted("t").Count == 1);
        }

        await broker.RestartAsync();

        // Nobody is shown less than others saw before, nor what is still undecided.
        using var later = broker.Connect();
        Wait.Until(() => later.FetchOne("t", 0).ErrorCode == ErrorCode.None);
        Assert.Equal(["first"], later.ReadCommitted("t"));
        var heir = new TransactionalClient(later, "open");
        heir.Init();
        Wait.Until(() => later.ReadCommitted("t").Count == 2);
        Assert.Equal(["first", "behind"], later.ReadCommitted("t"));
    }

    [Fact]
    public void A_late_InitProducerId_does_not_abort_the_transaction_of_who_followed()
    {
        var (topic, id) = (NewTopic(), NewName());
        var first = NewProducer(id);
        var late = new InitProducerIdRequest
        {
            TransactionalId = id,
            TransactionTimeoutMs = 60_000,
            ProducerId = first.ProducerId,
            ProducerEpoch = first.Epoch,
        };
        var second = NewProducer(id);
        second.Produce(Client, topic, "heir", NewProduce);

        Assert.Equal(ErrorCode.ProducerFenced, Client.Send(late, 5).ErrorCode);

        Assert.Equal(ErrorCode.None, second.End(isCommit: true, NewEnd));
        Wait.Until(() => LastStable(topic) == 2);
        Assert.Equal(["heir"], Client.ReadCommitted(topic));
    }

    [Theory]
    [InlineData(OldProduce)]
    [InlineData(NewProduce)]
    public void A_produce_with_the_batches_of_two_producers_writes_nothing(short version)
    {
        var topic = NewTopic(partitions: 2);
        var (producer, other) = (NewProducer(NewName()), NewProducer(NewName()));
        producer.Add(topic);
        producer.Add(topic, 1);
        var request = producer.Request(topic, "own");
        request.TopicData[0].PartitionData.Add(other.Request(topic, "foreign", 1).TopicData[0].PartitionData[0]);

        var answers = Client.Send(request, version).Responses[0].PartitionResponses;

        Assert.All(answers, answer => Assert.Equal(ErrorCode.InvalidProducerIdMapping, answer.ErrorCode));
        Assert.Equal((0L, 0L), (Client.EndOffset(topic), Client.EndOffset(topic, 1)));
    }

    [Fact]
    public async Task The_batch_behind_one_that_waited_too_long_for_the_coordinator_is_to_be_sent_again_too()
    {
        var files = new FaultyFileSystem();
        using var isWritable = new ManualResetEventSlim();
        await using var broker = await TestBroker.StartAsync(files, _ => []);
        using var client = broker.Connect();
        client.CreateTopic("t");
        client.CreateTopic("slow");
        var producer = new TransactionalClient(client, "x");
        producer.Init();
        producer.Produce(client, "slow", "before", NewProduce);
        files.Fault = (call, path) =>
        {
            if (call == "pwrite" && path.Contains("/slow-0/", StringComparison.Ordinal))
            {
                isWritable.Wait();
            }

            return 0;
        };
        producer.End(isCommit: true, NewEnd);
        var (first, second) = (producer.Request("t", "first"), producer.Request("t", "second"));

        var refusal = Send(first);
        isWritable.Set();

        Assert.Equal(ErrorCode.NotEnoughReplicas, refusal);
        Assert.Equal(ErrorCode.None, producer.Add("t"));
        Assert.Equal(ErrorCode.NotEnoughReplicas, Send(second));
        Assert.Equal((ErrorCode.None, ErrorCode.None), (Send(first), Send(second)));

        ErrorCode Send(ProduceRequest request) =>
            client.Send(request, NewProduce).Responses[0].PartitionResponses[0].ErrorCode;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_transaction_in_a_new_epoch_begins_with_sequence_0(bool isKnown)
    {
        var topic = NewTopic();
        var producer = NewProducer(NewName());
        if (isKnown)
        {
            producer.Produce(Client, topic, "before", NewProduce);
            producer.End(isCommit: true, NewEnd);
            Wait.Until(() => LastStable(topic) == 2);
        }

        _ = producer.Request(topic, "never sent");

        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, producer.Produce(Client, topic, "second", NewProduce));
        Assert.Equal(isKnown ? 2 : 0, Client.EndOffset(topic));
    }

    private static EndTxnRequest EndOf(TransactionalClient producer, string id, bool isCommit) => new()
    {
        TransactionalId = id,
        ProducerId = producer.ProducerId,
        ProducerEpoch = producer.Epoch,
        Committed = isCommit,
    };

    private static WriteTxnMarkersRequest MarkerOf(TransactionalClient producer, string topic, bool isCommit)
    {
        var request = new WriteTxnMarkersRequest();
        var marker = request.Markers.Add();
        (marker.ProducerId, marker.ProducerEpoch) = (producer.ProducerId, producer.Epoch);
        (marker.TransactionResult, marker.CoordinatorEpoch) = (isCommit, 100);
        var entry = marker.Topics.Add();
        entry.Name = topic;
        entry.PartitionIndexes.Add(0);
        return request;
    }

    private ErrorCode Write(WriteTxnMarkersRequest request, string clientId)
    {
        Client.SendOnly(Client.Frame(request, 1, clientId));
        return Client.Receive<WriteTxnMarkersResponse>(ApiKey.WriteTxnMarkers, 1)
            .Markers[0].Topics[0].Partitions[0].ErrorCode;
    }

    private TransactionalClient NewProducer(string id)
    {
        var producer = new TransactionalClient(Client, id);
        producer.Init();
        return producer;
    }

    private long LastStable(string topic) => Client.FetchOne(topic, 0).LastStableOffset;
}
