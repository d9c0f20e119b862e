using FastLog.Broker.Requests;
using FastLog.Broker.Tests.Harness;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Producers;

/// <summary>What a transaction waits for, on a broker whose markers or whose coordinator stand still.</summary>
public sealed class TransactionWaitsTests : IAsyncDisposable
{
    private const string Id = "tx";
    private const short OldProduce = 9;
    private const short NewProduce = 12;
    private const short OldEnd = 3;
    private const short NewEnd = 5;

    private readonly FaultyFileSystem _files = new();
    private readonly ManualResetEventSlim _thawed = new(initialState: true);
    private TestBroker _broker = null!;
    private TestClient _client = null!;
    private TestClient _other = null!;
    private Connection _connection = null!;
    private TransactionalClient _producer = null!;
    private int _sparePartition;

    private ConnectionState State => (ConnectionState)_connection.State!;

    public async ValueTask DisposeAsync()
    {
        _thawed.Set();
        _client.Dispose();
        _other.Dispose();
        await _broker.DisposeAsync();
        _thawed.Dispose();
    }

    [Theory]
    [InlineData(ApiKey.AddPartitionsToTxn)]
    [InlineData(ApiKey.AddOffsetsToTxn)]
    [InlineData(ApiKey.InitProducerId)]
    [InlineData(ApiKey.EndTxn)]
    public async Task A_client_that_comes_before_the_markers_needs_one_request(ApiKey api)
    {
        await StartAsync();
        _client.Send(new FindCoordinatorRequest { Key = "group" }, 3);
        CommitWithoutMarkers(api == ApiKey.EndTxn ? NewEnd : OldEnd);
        var (producerId, epoch) = (_producer.ProducerId, _producer.Epoch);

        var error = api switch
        {
            ApiKey.AddPartitionsToTxn => ErrorOf(SendAndThaw(AddRequest("t", 0), 3)),
            ApiKey.AddOffsetsToTxn => SendAndThaw(
                new AddOffsetsToTxnRequest
                {
                    TransactionalId = Id,
                    ProducerId = producerId,
                    ProducerEpoch = epoch,
                    GroupId = "group",
                },
                3).ErrorCode,
            ApiKey.InitProducerId => SendAndThaw(
                new InitProducerIdRequest
                {
                    TransactionalId = Id,
                    TransactionTimeoutMs = 60_000,
                    ProducerId = -1,
                    ProducerEpoch = -1,
                },
                4).ErrorCode,
            _ => SendAndThaw(
                new EndTxnRequest { TransactionalId = Id, ProducerId = producerId, ProducerEpoch = epoch },
                NewEnd).ErrorCode,
        };

        Assert.Equal(ErrorCode.None, error);
    }

    [Fact]
    public async Task A_client_is_told_to_come_again_when_the_markers_take_too_long()
    {
        await StartAsync(waitMsMax: 1);
        CommitWithoutMarkers(OldEnd);

        Assert.Equal(ErrorCode.ConcurrentTransactions, ErrorOf(_client.Send(AddRequest("t", 0), 3)));
    }

    [Fact]
    public async Task A_broker_and_an_old_repeated_end_do_not_wait_for_the_markers()
    {
        await StartAsync();
        CommitWithoutMarkers(OldEnd);
        var request = new AddPartitionsToTxnRequest();
        var entry = request.Transactions.Add();
        (entry.TransactionalId, entry.ProducerId, entry.ProducerEpoch) = (Id, _producer.ProducerId, _producer.Epoch);
        entry.Topics.AddRange(AddRequest("t", 0).V3AndBelowTopics.AsSpan());

        var answer = _client.Send(request, 5).ResultsByTransaction[0].TopicResults[0].ResultsByPartition[0];

        Assert.Equal(ErrorCode.ConcurrentTransactions, answer.PartitionErrorCode);
        Assert.Equal(ErrorCode.ConcurrentTransactions, _producer.End(isCommit: true, OldEnd));
    }

    [Fact]
    public async Task A_late_batch_of_an_ending_transaction_is_refused_and_not_kept_for_the_next()
    {
        await StartAsync();
        CommitWithoutMarkers(OldEnd);

        _client.SendOnly(_client.Frame(_producer.Request("t", "late"), OldProduce));

        Assert.Equal(ErrorCode.NotEnoughReplicas, Receive(OldProduce).ErrorCode);
    }

    [Theory]
    [InlineData(OldProduce)]
    [InlineData(NewProduce)]
    public async Task Produces_ask_side_by_side_and_are_appended_in_order(short version)
    {
        await StartAsync();
        Add(version == OldProduce ? [0, 1] : []);
        FreezeCoordinator();

        Line(
            version,
            _producer.Request("t", "a"),
            _producer.Request("t", "b", partition: 1),
            RecordRequests.Produce("t", -1, (0, TestBatch.Of("without a transaction"))),
            _producer.Request("t", "c"));

        Assert.Equal(0, State.BatchesCount);
        ThawCoordinator();
        Assert.Equal([0, 0, 1, 2], Enumerable.Range(0, 4).Select(_ => ReceiveOffset(version)));
    }

    [Fact]
    public async Task A_refused_partition_does_not_fail_those_beside_it()
    {
        await StartAsync();
        Add(0, 2);
        FreezeCoordinator();

        Line(OldProduce, [.. Enumerable.Range(0, 3).Select(partition => _producer.Request("t", "x", partition))]);

        ThawCoordinator();
        Assert.Equal(
            [ErrorCode.None, ErrorCode.InvalidTxnState, ErrorCode.None],
            Enumerable.Range(0, 3).Select(_ => Receive(OldProduce).ErrorCode));
    }

    [Fact]
    public async Task A_full_line_holds_its_connection()
    {
        await StartAsync();
        FreezeCoordinator();
        var large = RecordRequests.Produce("t", -1, (0, TestBatch.Sized(800_000)));
        Line(NewProduce, _producer.Request("t", "a"), large, large, large);

        _client.SendOnly(_client.Frame(_producer.Request("t", "b"), NewProduce));

        Wait.Until(() => _connection.Admission.IsWaitingForOthers);
        Assert.Equal(4, State.Line.JoinedCount);
        ThawCoordinator();
        Assert.Equal([0, 1, 2, 3, 4], Enumerable.Range(0, 5).Select(_ => ReceiveOffset(NewProduce)));
    }

    [Fact]
    public async Task A_partition_that_was_verified_ahead_needs_no_coordinator()
    {
        await StartAsync();
        VerifyAhead();
        FreezeCoordinator();
        var before = State.BatchesCount;

        _client.SendOnly(_client.Frame(_producer.Request("t", "x", partition: 2), OldProduce));

        Wait.Until(() => State.BatchesCount == before + 1);
        ThawCoordinator();
        Assert.Equal(2, ReceiveOffset(OldProduce));
    }

    [Fact]
    public async Task Verifying_ahead_admits_no_batch_outside_of_its_transaction()
    {
        await StartAsync();
        VerifyAhead();
        Assert.Equal(ErrorCode.InvalidTxnState, _producer.Produce(_client, "t", "not added", OldProduce, partition: 3));

        Assert.Equal(ErrorCode.None, _producer.End(isCommit: false, OldEnd));
        Add(0);

        Assert.Equal(ErrorCode.InvalidTxnState, _producer.Produce(_client, "t", "late", OldProduce, partition: 2));
    }

    [Theory]
    [InlineData(NewProduce, ErrorCode.None)]
    [InlineData(OldProduce, ErrorCode.InvalidTxnState)]
    public async Task A_marker_that_overtakes_the_answer_fails_only_a_late_batch(short version, ErrorCode expected)
    {
        await StartAsync();
        Add(version == OldProduce ? [0] : []);
        FreezeCoordinator();
        Line(version, _producer.Request("t", "x"));
        var markers = new WriteTxnMarkersRequest();
        var marker = markers.Markers.Add();
        (marker.ProducerId, marker.ProducerEpoch) = (_producer.ProducerId, _producer.Epoch);
        marker.Topics.Add().Name = "t";
        marker.Topics[0].PartitionIndexes.Add(0);
        using var coordinator = _broker.Connect();

        coordinator.SendOnly(coordinator.Frame(markers, 1));

        Wait.Until(() => _broker.Server.Replicas.Find("t", 0)!.EndOffsetFor(ReadIsolation.LogEnd) == 1);
        ThawCoordinator();
        Assert.Equal(expected, Receive(version).ErrorCode);
    }

    private static ErrorCode ErrorOf(AddPartitionsToTxnResponse response) =>
        response.ResultsByTopicV3AndBelow[0].ResultsByPartition[0].PartitionErrorCode;

    private async Task StartAsync(int waitMsMax = 600_000)
    {
        _broker = await TestBroker.StartAsync(_files, home =>
        [
            $"log.dirs={home}/data",
            $"metadata.log.dir={home}/metadata",
            "log.flush.journal.bytes=0",
            "transaction.state.log.num.partitions=1",
            "offsets.topic.num.partitions=1",
            $"add.partitions.to.txn.retry.backoff.max.ms={waitMsMax}",
        ]);
        _client = _broker.Connect();
        _client.CreateTopic("t", 4);
        _client.CreateTopic("spare", 2);
        _connection = _broker.Server.Connections.Single();
        _other = _broker.Connect();
        _producer = new TransactionalClient(_client, Id);
        _producer.Init();
    }

    private void Add(params int[] partitions) =>
        Assert.All(partitions, partition => Assert.Equal(ErrorCode.None, _producer.Add("t", partition)));

    private AddPartitionsToTxnRequest AddRequest(string topic, int partition)
    {
        var request = new AddPartitionsToTxnRequest
        {
            V3AndBelowTransactionalId = Id,
            V3AndBelowProducerId = _producer.ProducerId,
            V3AndBelowProducerEpoch = _producer.Epoch,
        };
        request.V3AndBelowTopics.Add().Name = topic;
        request.V3AndBelowTopics[0].Partitions.Add(partition);
        return request;
    }

    private void Freeze(string call, string folder)
    {
        _thawed.Reset();
        _files.Fault = (made, path) =>
        {
            if (made == call && path.Contains($"/{folder}/", StringComparison.Ordinal))
            {
                _thawed.Wait();
            }

            return 0;
        };
    }

    private void CommitWithoutMarkers(short version)
    {
        Add(1);
        Freeze("pwrite", "t-1");
        Assert.Equal(ErrorCode.None, _producer.End(isCommit: true, version));
    }

    private TResponse SendAndThaw<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : IResponse, new()
    {
        var before = State.RequestsCount;
        _client.SendOnly(_client.Frame(request, version));
        Wait.Until(() => State.RequestsCount > before);

        // The coordinator answers others meanwhile.
        var described = _other.Send(new DescribeTransactionsRequest { TransactionalIds = { Id } }, 0);
        Assert.Equal("PrepareCommit", described.TransactionStates[0].TransactionState);
        Assert.False(_client.HasResponse);
        _thawed.Set();
        return _client.Receive<TResponse>(request.ApiKey, version);
    }

    /// <summary>The coordinator answers nobody while one of its records is not durable.</summary>
    private void FreezeCoordinator()
    {
        Freeze("fdatasync", "__transaction_state-0");
        var spare = new TopicPartition("spare", _sparePartition++);
        _other.SendOnly(_other.Frame(AddRequest(spare.Topic, spare.Partition), 3));
        var isAdded = false;
        Wait.Until(() =>
        {
            _broker.Server.Coordinators!.Transactions.Coordinator.Shards.Run(
                Id, (shard, _) => isAdded = shard.Find(Id)!.Partitions.Contains(spare), _ => { });
            return isAdded;
        });
    }

    private void ThawCoordinator()
    {
        _thawed.Set();
        Assert.Equal(ErrorCode.None, ErrorOf(_other.Receive<AddPartitionsToTxnResponse>(ApiKey.AddPartitionsToTxn, 3)));
    }

    /// <summary>Sends produces, and waits until all of them are in the line.</summary>
    private void Line(short version, params ProduceRequest[] requests)
    {
        Wait.Until(() => State.Line.IsEmpty);
        foreach (var request in requests)
        {
            _client.SendOnly(_client.Frame(request, version));
        }

        Wait.Until(() => !State.Line.IsEmpty && State.Line.JoinedCount == requests.Length);
    }

    /// <summary>One transaction writes to all four partitions. The next adds three and writes to two.</summary>
    private void VerifyAhead()
    {
        Add(0, 1, 2, 3);
        Assert.All([0, 1, 2, 3], partition =>
            Assert.Equal(ErrorCode.None, _producer.Produce(_client, "t", "x", OldProduce, partition)));
        Assert.Equal(ErrorCode.None, _producer.End(isCommit: true, OldEnd));
        Add(0, 1, 2);
        FreezeCoordinator();
        Line(OldProduce, _producer.Request("t", "x"), _producer.Request("t", "x", partition: 1));
        ThawCoordinator();
        Assert.Equal([2, 2], [ReceiveOffset(OldProduce), ReceiveOffset(OldProduce)]);
    }

    private ProduceResponse.PartitionProduceResponse Receive(short version) =>
        _client.Receive<ProduceResponse>(ApiKey.Produce, version).Responses[0].PartitionResponses[0];

    private long ReceiveOffset(short version)
    {
        var answer = Receive(version);
        Assert.Equal(ErrorCode.None, answer.ErrorCode);
        return answer.BaseOffset;
    }
}
