using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Handlers;

/// <summary>
/// Transactions from the first request to what read_committed shows, as old and new producers run them.
/// </summary>
public sealed class TransactionTests(BrokerFixture fixture) : HandlerTests(fixture)
{
    private const short OldProduce = 9;
    private const short NewProduce = 12;
    private const short OldEnd = 3;
    private const short NewEnd = 5;

    [Theory]
    [InlineData(OldProduce, OldEnd)]
    [InlineData(NewProduce, NewEnd)]
    public void Committed_records_are_shown_and_aborted_ones_are_not(short produce, short end)
    {
        var topic = NewTopic();
        var producer = NewProducer();
        for (var i = 0; i < 6; i++)
        {
            Assert.Equal(ErrorCode.None, produce == OldProduce ? producer.Add(topic) : ErrorCode.None);
            Assert.Equal(ErrorCode.None, producer.Produce(Client, topic, $"{i}", produce));
            Assert.Equal(ErrorCode.None, producer.End(isCommit: i % 2 == 0, end));
        }

        Wait.Until(() => Client.EndOffset(topic) == 12 && LastStable(topic) == 12);
        Assert.Equal(["0", "2", "4"], Committed(topic));
    }

    [Fact]
    public void An_open_transaction_is_not_shown_until_it_ends()
    {
        var topic = NewTopic();
        var producer = NewProducer();
        producer.Produce(Client, topic, "open", NewProduce);
        Client.Produce(topic, TestBatch.Of("plain"));

        Assert.Empty(Committed(topic));

        producer.End(isCommit: true, NewEnd);
        Wait.Until(() => LastStable(topic) == 3);
        Assert.Equal(["open", "plain"], Committed(topic));
    }

    [Theory]
    [InlineData(OldProduce, ErrorCode.InvalidTxnState)]
    [InlineData(11, ErrorCode.TransactionAbortable)]
    public void A_partition_that_was_not_named_is_refused(short version, ErrorCode error)
    {
        var (named, other) = (NewTopic(), NewTopic());
        var producer = NewProducer();
        producer.Add(named);

        Assert.Equal(error, producer.Produce(Client, other, "x", version));
        Assert.Equal(ErrorCode.None, producer.Produce(Client, named, "x", version));
        Assert.Equal(0, Client.EndOffset(other));
    }

    [Fact]
    public void A_batch_that_comes_after_the_end_opens_no_transaction()
    {
        var topic = NewTopic();
        var producer = NewProducer();
        producer.Add(topic);
        producer.Produce(Client, topic, "in time", OldProduce);
        producer.End(isCommit: true, OldEnd);
        Wait.Until(() => LastStable(topic) == 2);

        Assert.Equal(ErrorCode.InvalidTxnState, producer.Produce(Client, topic, "late", OldProduce));
        Assert.Equal(2, LastStable(topic));
    }

    [Fact]
    public void Batches_behind_the_first_of_a_transaction_keep_their_order()
    {
        var topic = NewTopic();
        var producer = NewProducer();
        var frames = Enumerable.Range(0, 5)
            .SelectMany(i => Client.Frame(producer.Request(topic, $"{i}"), NewProduce)).ToArray();

        Client.SendOnly(frames);

        for (var i = 0; i < 5; i++)
        {
            var answer = Client.Receive<ProduceResponse>(ApiKey.Produce, NewProduce).Responses[0].PartitionResponses[0];
            Assert.Equal((ErrorCode.None, (long)i), (answer.ErrorCode, answer.BaseOffset));
        }

        producer.End(isCommit: true, NewEnd);
    }

    [Fact]
    public void A_batch_after_a_first_one_that_was_too_large_is_out_of_order()
    {
        var topic = NewTopic(1, ("max.message.bytes", "1000"));
        var producer = NewProducer();

        Assert.Equal(ErrorCode.MessageTooLarge, producer.Produce(Client, topic, new('x', 1000), NewProduce));
        Assert.Equal(ErrorCode.OutOfOrderSequenceNumber, producer.Produce(Client, topic, "after", NewProduce));

        Assert.Equal(ErrorCode.None, producer.End(isCommit: false, NewEnd));
        Assert.Equal(ErrorCode.None, producer.Produce(Client, topic, "next", NewProduce));
    }

    [Fact]
    public void A_new_producer_fences_the_one_before()
    {
        var topic = NewTopic();
        var id = NewName();
        var (first, second) = (new TransactionalClient(Client, id), new TransactionalClient(Client, id));
        first.Init();
        first.Produce(Client, topic, "zombie", NewProduce);

        second.Init();

        Assert.Equal(ErrorCode.InvalidProducerEpoch, first.Produce(Client, topic, "zombie", NewProduce));
        Assert.Equal(ErrorCode.ProducerFenced, first.End(isCommit: true, NewEnd));
        Assert.Equal(ErrorCode.None, second.Produce(Client, topic, "heir", NewProduce));
        Assert.Equal(ErrorCode.None, second.End(isCommit: true, NewEnd));
        Wait.Until(() => LastStable(topic) == 4);
        Assert.Equal(["heir"], Committed(topic));
    }

    [Fact]
    public void Offsets_count_when_the_transaction_is_committed()
    {
        var topic = NewTopic();
        var (group, id) = (NewName(), NewName());
        var producer = new TransactionalClient(Client, id);
        producer.Init();
        Client.Send(new FindCoordinatorRequest { Key = group }, 3);

        Assert.Equal(ErrorCode.None, Commit(7));
        Assert.Equal("Empty", Client.Send(new DescribeGroupsRequest { Groups = { group } }, 5).Groups[0].GroupState);
        producer.End(isCommit: false, NewEnd);
        Wait.Until(() => Fetch().ErrorCode == ErrorCode.None);
        Assert.Equal(-1, Fetch().CommittedOffset);
        Assert.Equal(ErrorCode.None, Commit(9));
        Assert.Equal(ErrorCode.UnstableOffsetCommit, Fetch().ErrorCode);
        producer.End(isCommit: true, NewEnd);
        Wait.Until(() => Fetch().ErrorCode == ErrorCode.None);
        Assert.Equal(9, Fetch().CommittedOffset);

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
            entry.Name = topic;
            entry.Partitions.Add().CommittedOffset = offset;
            ErrorCode error = default;
            Wait.Until(() =>
            {
                error = Client.Send(request, 5).Topics[0].Partitions[0].ErrorCode;
                return error != ErrorCode.CoordinatorLoadInProgress;
            });
            return error;
        }

        OffsetFetchResponse.OffsetFetchResponsePartitions Fetch()
        {
            var request = new OffsetFetchRequest { RequireStable = true };
            var asked = request.Groups.Add();
            asked.GroupId = group;
            asked.Topics = new();
            var entry = asked.Topics.Add();
            entry.Name = topic;
            entry.PartitionIndexes.Add(0);
            return Client.Send(request, 8).Groups[0].Topics[0].Partitions[0];
        }
    }

    [Fact]
    public void Transactions_are_described_and_listed()
    {
        var topic = NewTopic();
        var id = NewName();
        var producer = new TransactionalClient(Client, id);
        producer.Init(timeoutMs: 12_345);
        producer.Produce(Client, topic, "x", NewProduce);
        var describe = new DescribeTransactionsRequest();
        describe.TransactionalIds.AddRange([id, "nobody's"]);

        var described = Client.Send(describe, 0).TransactionStates;

        Assert.Equal(("Ongoing", 12_345, producer.ProducerId), (
            described[0].TransactionState, described[0].TransactionTimeoutMs, described[0].ProducerId));
        Assert.Equal(topic, Assert.Single(described[0].Topics).Topic);
        Assert.Equal(ErrorCode.TransactionalIdNotFound, described[1].ErrorCode);
        var list = new ListTransactionsRequest { DurationFilter = -1 };
        list.StateFilters.AddRange(["Ongoing", "Weird"]);
        var listed = Client.Send(list, 1);
        Assert.Equal("Weird", Assert.Single(listed.UnknownStateFilters));
        Assert.Contains(listed.TransactionStates, state => state.TransactionalId == id);
        producer.End(isCommit: false, NewEnd);
    }

    private TransactionalClient NewProducer()
    {
        var producer = new TransactionalClient(Client, NewName());
        producer.Init();
        return producer;
    }

    private long LastStable(string topic) => Client.FetchOne(topic, 0).LastStableOffset;

    private List<string?> Committed(string topic)
    {
        var request = RecordRequests.Fetch().From(topic, 0);
        request.IsolationLevel = 1;
        var answer = Client.Send(request, 12).Only();
        // Of the aborted ones the consumer is told, and leaves them out: one of each producer here.
        var aborted = (answer.AbortedTransactions ?? []).Select(transaction => transaction.FirstOffset).ToHashSet();
        return [.. FetchedRecord.AllOf(answer.Records)
            .Where(record => record.Value is { Length: > 0 } value && value[0] > 31 && !aborted.Contains(record.Offset))
            .Select(record => record.Value)];
    }
}
