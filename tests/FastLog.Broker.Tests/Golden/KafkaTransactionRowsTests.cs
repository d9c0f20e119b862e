using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Broker.Tests.Golden;

/// <summary>
/// What clients and brokers asked Apache Kafka 4.0.0 about their transactions: every request that was recorded, each
/// with a broker of its own, where the transaction stands as it stood with Kafka.
/// </summary>
public sealed partial class KafkaTransactionRowsTests : IAsyncLifetime
{
    private const string ByHand = "generated";
    private const string Group = "gen-tg";
    private const string SlowTopic = "slow";
    private const int OffsetsPartitionsCount = 4;

    private readonly FaultyFileSystem _files = new();
    private readonly ManualResetEventSlim _isWritable = new(initialState: true);
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    /// <summary>The number and the sender of each row that <see cref="KafkaTransactionAnswersTests"/> does not
    /// have.</summary>
    public static IEnumerable<object[]> Rows(ApiKey api) => GoldenRow.Of(api)
        .Select((row, index) => (row, index))
        .Where(item => item.row.Client != ByHand)
        .Select(item => new object[] { item.index, item.row.Client });

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(_files, _ =>
        [
            $"offsets.topic.num.partitions={OffsetsPartitionsCount}", "transaction.state.log.num.partitions=1",
            "group.initial.rebalance.delay.ms=0",
        ]);
        _client = _broker.Connect();
        _client.Send(new FindCoordinatorRequest { Key = Group }, 1);
    }

    public async ValueTask DisposeAsync()
    {
        _isWritable.Set();
        _client.Dispose();
        await _broker.DisposeAsync();
        _isWritable.Dispose();
    }

    [Theory]
    [MemberData(nameof(Rows), ApiKey.InitProducerId)]
    public void InitProducerId(int index, string client)
    {
        var (row, request) = Read<InitProducerIdRequest>(ApiKey.InitProducerId, index, client);
        var kafka = AnswerTo<InitProducerIdResponse>(row);
        // Then the coordinator is there.
        Stand("other", 0);
        if (kafka.ErrorCode == ErrorCode.CoordinatorLoadInProgress)
        {
            // Kafka had just started, and had no ids to give yet: who comes again gets one.
            (kafka.ErrorCode, kafka.ProducerId, kafka.ProducerEpoch) = (ErrorCode.None, 0, 0);
        }

        var ours = Ask(row, request);

        Assert.Equal(kafka.ProducerId >= 0, ours.ProducerId >= 0);
        kafka.ProducerId = ours.ProducerId;
        AssertSame(row, kafka, ours);
    }

    [Theory]
    [MemberData(nameof(Rows), ApiKey.AddPartitionsToTxn)]
    public void AddPartitionsToTxn(int index, string client)
    {
        var (row, request) = Read<AddPartitionsToTxnRequest>(ApiKey.AddPartitionsToTxn, index, client);
        var kafka = AnswerTo<AddPartitionsToTxnResponse>(row);
        var ofBroker = request.Transactions.SingleOrDefault();
        foreach (var topic in ofBroker?.Topics ?? request.V3AndBelowTopics)
        {
            Create(topic.Name, topic.Partitions.Max() + 1);
        }

        var results = ofBroker is null ? kafka.ResultsByTopicV3AndBelow : kafka.ResultsByTransaction[0].TopicResults;
        var first = results[0].ResultsByPartition[0];
        var isEnding = first.PartitionErrorCode == ErrorCode.ConcurrentTransactions;
        if (ofBroker is not null)
        {
            var (id, epoch) = (ofBroker.TransactionalId, ofBroker.ProducerEpoch);
            ofBroker.ProducerId = isEnding ? BeginEnd(id, epoch, movesEpoch: true) : Stand(id, epoch).ProducerId;
        }
        else
        {
            var (id, epoch) = (request.V3AndBelowTransactionalId, request.V3AndBelowProducerEpoch);
            request.V3AndBelowProducerId =
                isEnding ? BeginEnd(id, epoch, movesEpoch: false) : Stand(id, epoch).ProducerId;
            Fence(id, first.PartitionErrorCode);
        }

        AssertSame(row, kafka, Ask(row, request));
        if (isEnding)
        {
            _isWritable.Set();
            first.PartitionErrorCode = ErrorCode.None;
            Wait.Until(() => TextOf(row, kafka) == TextOf(row, Ask(row, request)));
        }
    }

    [Theory]
    [MemberData(nameof(Rows), ApiKey.AddOffsetsToTxn)]
    [Trait("Speed", "Slow")]
    public void AddOffsetsToTxn(int index, string client)
    {
        var (row, request) = Read<AddOffsetsToTxnRequest>(ApiKey.AddOffsetsToTxn, index, client);
        request.ProducerId = Stand(request.TransactionalId, request.ProducerEpoch).ProducerId;

        AssertSame(row, AnswerTo<AddOffsetsToTxnResponse>(row), Ask(row, request));
    }

    [Theory]
    [MemberData(nameof(Rows), ApiKey.TxnOffsetCommit)]
    public void TxnOffsetCommit(int index, string client)
    {
        var (row, request) = Read<TxnOffsetCommitRequest>(ApiKey.TxnOffsetCommit, index, client);
        foreach (var topic in request.Topics)
        {
            Create(topic.Name, topic.Partitions.Max(partition => partition.PartitionIndex) + 1);
        }

        request.ProducerId = Stand(request.TransactionalId, request.ProducerEpoch).ProducerId;
        var before = new AddOffsetsToTxnRequest
        {
            TransactionalId = request.TransactionalId,
            ProducerId = request.ProducerId,
            ProducerEpoch = request.ProducerEpoch,
            GroupId = request.GroupId,
        };
        Assert.Equal(ErrorCode.None, _client.Send(before, 3).ErrorCode);
        if (request.MemberId.Length > 0)
        {
            (request.MemberId, request.GenerationId) = Join(request.GroupId);
        }

        AssertSame(row, AnswerTo<TxnOffsetCommitResponse>(row), Ask(row, request));
    }

    [Theory]
    [MemberData(nameof(Rows), ApiKey.EndTxn)]
    public void EndTxn(int index, string client)
    {
        var (row, request) = Read<EndTxnRequest>(ApiKey.EndTxn, index, client);
        var kafka = AnswerTo<EndTxnResponse>(row);
        Create("written", 1);
        var producer = Stand(request.TransactionalId, request.ProducerEpoch);
        Assert.Equal(ErrorCode.None, producer.Add("written"));
        Fence(request.TransactionalId, kafka.ErrorCode);
        kafka.ProducerId = kafka.ProducerId == request.ProducerId ? producer.ProducerId : kafka.ProducerId;
        request.ProducerId = producer.ProducerId;

        AssertSame(row, kafka, Ask(row, request));
    }

    private static (GoldenRow Row, TRequest Request) Read<TRequest>(ApiKey api, int index, string client)
        where TRequest : IRequest, new()
    {
        var row = GoldenRow.Of(api).ElementAt(index);
        Assert.Equal(client, row.Client);
        var reader = new MessageReader(row.Request);
        RequestHeader.Decode(ref reader);
        var request = new TRequest();
        request.Decode(ref reader, row.Version);
        return (row, request);
    }

    private static TResponse AnswerTo<TResponse>(GoldenRow row)
        where TResponse : IResponse, new() =>
        TestClient.Decode<TResponse>(row.Response, row.Api, row.Version, out _);

    private static void AssertSame(GoldenRow row, IResponse kafka, IResponse ours) =>
        Assert.Equal(TextOf(row, kafka), TextOf(row, ours));

    private static string TextOf(GoldenRow row, IResponse response)
    {
        using var output = new PooledBufferWriter();
        var writer = new MessageWriter(output);
        response.Encode(ref writer, row.Version);
        writer.Flush();
        return Convert.ToHexStringLower(output.WrittenSpan);
    }

    /// <summary>Sends a request under the name of its first sender: coordinators are known by it.</summary>
    private TResponse Ask<TResponse>(GoldenRow row, IRequest<TResponse> request, TestClient? to = null)
        where TResponse : IResponse, new()
    {
        var reader = new MessageReader(row.Request);
        var name = RequestHeader.Decode(ref reader).ClientId ?? "";
        to ??= _client;
        to.SendOnly(to.Frame(request, row.Version, name));
        return to.Receive<TResponse>(row.Api, row.Version);
    }

    private void Create(string topic, int partitionsCount)
    {
        if (topic != InternalTopics.ConsumerOffsets)
        {
            _client.CreateTopic(topic, partitionsCount);
        }
    }

    /// <summary>A producer in an epoch, with nothing open.</summary>
    private TransactionalClient Stand(string id, short epoch)
    {
        var producer = new TransactionalClient(_client, id);
        do
        {
            producer.Init();
        }
        while (producer.Epoch < epoch);
        return producer;
    }

    /// <summary>Another producer follows, if that is what Kafka's answer told of.</summary>
    private void Fence(string id, ErrorCode error)
    {
        if (error == ErrorCode.InvalidProducerEpoch)
        {
            new TransactionalClient(_client, id).Init();
        }
    }

    /// <summary>Commits a transaction whose marker cannot be written until <see cref="_isWritable"/> is set.</summary>
    /// <returns>The producer's id; it is in the epoch asked for.</returns>
    private long BeginEnd(string id, short epoch, bool movesEpoch)
    {
        Create(SlowTopic, 1);
        var producer = Stand(id, (short)(movesEpoch ? epoch - 1 : epoch));
        Assert.Equal(ErrorCode.None, producer.Add(SlowTopic));
        _isWritable.Reset();
        _files.Fault = (call, path) =>
        {
            if (call == "pwrite" && path.Contains($"/{SlowTopic}-0/", StringComparison.Ordinal))
            {
                _isWritable.Wait();
            }

            return 0;
        };
        Assert.Equal(ErrorCode.None, producer.End(isCommit: true, movesEpoch ? (short)5 : (short)1));
        Assert.Equal(epoch, producer.Epoch);
        return producer.ProducerId;
    }

    private (string MemberId, int Generation) Join(string group)
    {
        var request = new JoinGroupRequest
        {
            GroupId = group,
            SessionTimeoutMs = 30_000,
            RebalanceTimeoutMs = 30_000,
            ProtocolType = "consumer",
        };
        request.Protocols.Add().Name = "range";
        var joined = _client.Send(request, 3);
        Assert.Equal(ErrorCode.None, joined.ErrorCode);
        var sync = new SyncGroupRequest
        {
            GroupId = group,
            MemberId = joined.MemberId,
            GenerationId = joined.GenerationId,
        };
        Assert.Equal(ErrorCode.None, _client.Send(sync, 2).ErrorCode);
        return (joined.MemberId, joined.GenerationId);
    }
}
