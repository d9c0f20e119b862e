using System.Buffers.Binary;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Golden;

/// <summary>
/// What Apache Kafka 4.0.0 told of transactions and producers is told by this broker too, once its transactions stand
/// as Kafka's did.
/// </summary>
public sealed class KafkaTransactionViewsTests : IAsyncLifetime
{
    private const string OwnClient = "generated";
    private const string JavaClient = "Apache Kafka Java client 4.0.0";
    private const long OngoingProducer = 0xcf;

    private readonly Dictionary<string, TransactionalClient> _producers = [];
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync("transaction.state.log.num.partitions=2");
        _client = _broker.Connect();
        _client.CreateTopic("gen-topic", 2);
        _client.Send(new FindCoordinatorRequest { Key = "gen-tg" }, 1);
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public void DescribeTransactions_of_an_open_one_a_committed_one_and_none()
    {
        OpenAsRecorded();
        var committed = ProducerOf("jt1");
        committed.Produce(_client, "gen-topic", "x", version: 12);
        committed.End(isCommit: true, version: 5);
        Wait.Until(() => _client.Send(new ListTransactionsRequest { StateFilters = { "CompleteCommit" } }, 0)
            .TransactionStates.Count == 1);
        foreach (var row in GoldenRow.Of(ApiKey.DescribeTransactions))
        {
            Assert.Equal(Told(row.Response, row), Told(Ask(row), row));
        }

        static List<string> Told(byte[] response, GoldenRow row) =>
        [
            .. TestClient.Decode<DescribeTransactionsResponse>(response, row.Api, row.Version, out _).TransactionStates
                .Select(state => $"{state.ErrorCode} {state.TransactionalId} {state.TransactionState} "
                    + $"{state.TransactionTimeoutMs} {state.ProducerId > 0} {state.ProducerEpoch} "
                    + $"{state.TransactionStartTimeMs > 0} {string.Join(' ', state.Topics.Select(NameOf))}"),
        ];

        // The group has another partition among fewer.
        static string NameOf(DescribeTransactionsResponse.TopicData topic) => topic.Topic.StartsWith('_')
            ? $"{topic.Topic} {topic.Partitions.Count}"
            : $"{topic.Topic} {string.Join(',', topic.Partitions)}";
    }

    [Fact]
    public void ListTransactions_with_every_filter()
    {
        OpenAsRecorded();
        var rows = Rows(ApiKey.ListTransactions, OwnClient);
        Assert.Equal(5, rows.Length);
        foreach (var row in rows)
        {
            Assert.Equal(Told(row.Response, row), Told(Ask(row), row));
        }

        // Kafka knew many others, of clients that were recorded before.
        static List<string> Told(byte[] response, GoldenRow row)
        {
            var list = TestClient.Decode<ListTransactionsResponse>(response, row.Api, row.Version, out _);
            return
            [
                $"{row.Version} {list.ErrorCode} {string.Join(' ', list.UnknownStateFilters)}",
                .. list.TransactionStates
                    .Where(state => state.TransactionalId is "gen-txn-1" or "gen-txn-2")
                    .Select(state => $"{state.TransactionalId} {state.TransactionState}")
                    .Order(StringComparer.Ordinal),
            ];
        }
    }

    [Fact]
    public void DescribeProducers_with_what_is_not_there()
    {
        OpenAsRecorded();
        var row = Assert.Single(Rows(ApiKey.DescribeProducers, OwnClient));

        Assert.Equal(Told(row.Response, row), Told(Ask(row), row));

        static List<string> Told(byte[] response, GoldenRow row) =>
        [
            .. TestClient.Decode<DescribeProducersResponse>(response, row.Api, row.Version, out _).Topics
                .SelectMany(topic => topic.Partitions.Select(p =>
                    $"{topic.Name} {p.PartitionIndex} {p.ErrorCode} {p.ErrorMessage is null} "
                    + $"{p.ActiveProducers.Count > 0}")),
        ];
    }

    [Fact]
    public void DescribeProducers_of_one_that_committed_and_one_without_transactions()
    {
        _client.CreateTopic("j2");
        var producer = ProducerOf("jt1");
        producer.Produce(_client, "j2", "x", version: 12);
        producer.End(isCommit: true, version: 5);
        var idempotent = ProducerOf("other").ProducerId;
        string[] values = [.. Enumerable.Range(0, 0xb2 + 1).Select(number => $"{number}")];
        _client.Produce("j2", TestBatch.Idempotent(idempotent, 0, 0, values));
        var row = Assert.Single(Rows(ApiKey.DescribeProducers, JavaClient));

        // The marker follows the answer to the producer.
        Wait.Until(() => Told(row.Response, row).SequenceEqual(Told(Ask(row), row)));

        static IEnumerable<string> Told(byte[] response, GoldenRow row) =>
            TestClient.Decode<DescribeProducersResponse>(response, row.Api, row.Version, out _)
                .Topics.Single().Partitions.Single().ActiveProducers
                .Select(producer => $"{producer.ProducerEpoch} {producer.LastSequence} {producer.LastTimestamp > 0} "
                    + $"{producer.CoordinatorEpoch} {producer.CurrentTxnStartOffset}")
                .Order(StringComparer.Ordinal);
    }

    [Fact]
    public void ListTransactions_of_all_that_Kafka_had()
    {
        var row = Assert.Single(Rows(ApiKey.ListTransactions, JavaClient));
        var kafka = Decode(row.Response);
        Assert.True(kafka.Count > 90);
        foreach (var (id, state) in kafka)
        {
            var producer = ProducerOf(id);
            if (state != "Empty")
            {
                producer.Add("gen-topic");
                producer.End(isCommit: state == "CompleteCommit", version: 4);
            }
        }

        // Markers follow the answers to the producers.
        Wait.Until(() => Decode(Ask(row)).All(transaction => !transaction.State.StartsWith("Prepare")));
        Assert.Equal(kafka, Decode(Ask(row)));

        List<(string Id, string State)> Decode(byte[] response) =>
        [
            .. TestClient.Decode<ListTransactionsResponse>(response, row.Api, row.Version, out _).TransactionStates
                .Select(state => (state.TransactionalId, state.TransactionState))
                .OrderBy(state => state.TransactionalId, StringComparer.Ordinal),
        ];
    }

    private static GoldenRow[] Rows(ApiKey api, string client) =>
        [.. GoldenRow.Of(api).Where(row => row.Client == client)];

    private TransactionalClient ProducerOf(string id)
    {
        if (!_producers.TryGetValue(id, out var producer))
        {
            _producers[id] = producer = new TransactionalClient(_client, id);
            producer.Init();
        }

        return producer;
    }

    // One transaction is aborted, another open in two partitions and in that of a group.
    private void OpenAsRecorded()
    {
        var aborted = ProducerOf("gen-txn-1");
        aborted.Add("gen-topic");
        aborted.Produce(_client, "gen-topic", "x", version: 9);
        aborted.End(isCommit: false, version: 1);
        var open = ProducerOf("gen-txn-2");
        open.Add("gen-topic", 0);
        open.Add("gen-topic", 1);
        open.Produce(_client, "gen-topic", "x", version: 9);
        var request = new AddOffsetsToTxnRequest
        {
            TransactionalId = "gen-txn-2",
            ProducerId = open.ProducerId,
            ProducerEpoch = open.Epoch,
            GroupId = "gen-tg",
        };
        Assert.Equal(ErrorCode.None, _client.Send(request, 3).ErrorCode);
        Wait.Until(() => _client.Send(new ListTransactionsRequest { StateFilters = { "CompleteAbort" } }, 0)
            .TransactionStates.Count == 1);
    }

    private byte[] Ask(GoldenRow row)
    {
        var request = (byte[])row.Request.Clone();
        for (var i = 8; i + sizeof(long) <= request.Length && _producers.ContainsKey("gen-txn-2"); i++)
        {
            if (BinaryPrimitives.ReadInt64BigEndian(request.AsSpan(i)) == OngoingProducer)
            {
                BinaryPrimitives.WriteInt64BigEndian(request.AsSpan(i), _producers["gen-txn-2"].ProducerId);
            }
        }

        byte[] frame = [0, 0, 0, 0, .. request];
        BinaryPrimitives.WriteInt32BigEndian(frame, request.Length);
        return _client.SendBytes(frame).ToArray();
    }
}
