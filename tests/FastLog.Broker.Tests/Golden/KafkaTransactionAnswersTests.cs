using System.Buffers.Binary;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Golden;

/// <summary>
/// Requests about transactions that were sent to Apache Kafka 4.0.0, one after another, are sent to this broker in the
/// same order. Producer ids are replaced by those that this broker gave; all else of the answers is compared.
/// </summary>
public sealed class KafkaTransactionAnswersTests : IAsyncLifetime
{
    private const long FirstRecordedId = 0xcd;
    private const int ProducersCount = 6;

    private static readonly ApiKey[] Apis =
    [
        ApiKey.AddPartitionsToTxn, ApiKey.AddOffsetsToTxn, ApiKey.TxnOffsetCommit, ApiKey.EndTxn,
        ApiKey.WriteTxnMarkers,
    ];

    private readonly long[] _ids = new long[ProducersCount];
    private TestBroker _broker = null!;
    private TestClient _client = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await TestBroker.StartAsync(
            "offsets.topic.num.partitions=4", "transaction.state.log.num.partitions=2");
        _client = _broker.Connect();
        _client.CreateTopic("gen-topic", 2);
        _client.Send(new FindCoordinatorRequest { Key = "gen-tg" }, 1);
        for (var i = 0; i < ProducersCount; i++)
        {
            var producer = new TransactionalClient(_client, $"gen-txn-{i}");
            producer.Init();
            _ids[i] = producer.ProducerId;
        }
    }

    public async ValueTask DisposeAsync()
    {
        _client.Dispose();
        await _broker.DisposeAsync();
    }

    [Fact]
    public void Partitions_offsets_ends_and_markers()
    {
        var rows = Apis.SelectMany(GoldenRow.Of)
            .Where(row => row.Client == "generated")
            .OrderBy(row => BinaryPrimitives.ReadInt32BigEndian(row.Request.AsSpan(4)))
            .ToArray();
        Assert.True(rows.Length >= 30);
        foreach (var row in rows)
        {
            if (row.Api == ApiKey.TxnOffsetCommit && row.Version < 5)
            {
                AddOffsets(row.Version);
            }

            Assert.Equal(
                $"{row.Api} v{row.Version} {TextOf(row, row.Response)}",
                $"{row.Api} v{row.Version} {TextOf(row, Ask(row))}");
        }

        static string TextOf(GoldenRow row, byte[] response) => row.Api != ApiKey.WriteTxnMarkers
            ? Convert.ToHexStringLower(response)
            // Kafka's order is that of a hash table.
            : string.Join(' ', TestClient.Decode<WriteTxnMarkersResponse>(response, row.Api, row.Version, out _).Markers
                .SelectMany(marker => marker.Topics)
                .SelectMany(topic => topic.Partitions.Select(p => $"{topic.Name}-{p.PartitionIndex} {p.ErrorCode}"))
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public void InitProducerId_with_its_errors()
    {
        new TransactionalClient(_client, "gen-txn-i3").Init();
        var rows = GoldenRow.Of(ApiKey.InitProducerId).Where(row => row.Client == "generated").ToArray();
        Assert.True(rows.Length >= 10);
        foreach (var row in rows)
        {
            var (kafka, ours) = (Decode(row, row.Response), Decode(row, Ask(row)));
            Assert.Equal((kafka.ErrorCode, kafka.ProducerEpoch), (ours.ErrorCode, ours.ProducerEpoch));
        }

        static InitProducerIdResponse Decode(GoldenRow row, byte[] response) =>
            TestClient.Decode<InitProducerIdResponse>(response, row.Api, row.Version, out _);
    }

    // The producer had named the group before; its request looked like that of a client, of which the row was kept.
    private void AddOffsets(int producer)
    {
        var request = new AddOffsetsToTxnRequest
        {
            TransactionalId = $"gen-txn-{producer}",
            ProducerId = _ids[producer],
            ProducerEpoch = 0,
            GroupId = "gen-tg",
        };
        Assert.Equal(ErrorCode.None, _client.Send(request, 3).ErrorCode);
    }

    private byte[] Ask(GoldenRow row)
    {
        var request = (byte[])row.Request.Clone();
        for (var i = 8; i + sizeof(long) <= request.Length; i++)
        {
            var recorded = BinaryPrimitives.ReadInt64BigEndian(request.AsSpan(i)) - FirstRecordedId;
            if (recorded is >= 0 and < ProducersCount)
            {
                BinaryPrimitives.WriteInt64BigEndian(request.AsSpan(i), _ids[recorded]);
                i += sizeof(long) - 1;
            }
        }

        byte[] frame = [0, 0, 0, 0, .. request];
        BinaryPrimitives.WriteInt32BigEndian(frame, request.Length);
        return _client.SendBytes(frame).ToArray();
    }
}
