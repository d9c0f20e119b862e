using System.Buffers.Binary;
using FastLog.Broker.Tests.Harness;
using FastLog.Hosting;
using FastLog.KafkaData;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;

namespace FastLog.Broker.Tests.Shares;

/// <summary>Queues that Kafka 4.2.1 and an older FastLog left half consumed: see tests/KafkaData.</summary>
[Trait("Speed", "Slow")]
public sealed class ShareMigrationTests : IAsyncLifetime
{
    private const string Unfinished = "c2 f2 h2 i2 j2 k2 l2";

    private static readonly string[] Properties =
    [
        "log.retention.ms=-1",
        "group.share.max.session.timeout.ms=600000",
        "group.share.session.timeout.ms=600000",
    ];

    private KafkaDataDirectory _directory = null!;
    private NodeHost? _host;
    private TestClient _client = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_queue_of_Kafka_goes_on_in_Kafkas_records_and_its_state_is_pruned()
    {
        _directory = new KafkaDataDirectory("queues");
        await RestartAsync("share.coordinator.state.topic.prune.interval.ms=100");
        Wait.Until(() => (_client.Progress("workers"), _client.Progress("idle")) == ("2+7", "4+8"));
        Wait.Until(() => Stored(InternalTopics.ShareGroupState).Count == 2);

        await RestartAsync();
        Assert.Equal(["idle", "workers"], Groups());
        _client.Join("workers", "jobs");
        Assert.Equal(Unfinished, Fetch());
        Assert.Equal(ErrorCode.None, _client.DeleteGroup("idle"));
        Assert.Equal([10, 11, 12, 13, 14, 15], LiveGroupTypes());
    }

    [Fact]
    public async Task A_queue_of_an_older_FastLog_moves_to_Kafkas_records_and_back()
    {
        _directory = new KafkaDataDirectory("queues-fastlog");
        await RestartAsync();
        _client.Join("workers", "jobs");
        Assert.All(Stored(InternalTopics.ConsumerOffsets), record => Assert.InRange(record.Type, 20000, 20001));
        Assert.Contains(Stored(InternalTopics.ShareGroupState), record => record is { Type: 1, IsTombstone: true });

        _client.SetShareVersion(1);
        Wait.Until(() => LiveGroupTypes().SequenceEqual([10, 11, 15]));
        Wait.Until(() => Stored(InternalTopics.ShareGroupState).Count == 2);

        await RestartAsync();
        Assert.Equal(["idle", "workers"], Groups());
        Wait.Until(() => (_client.Progress("workers"), _client.Progress("idle")) == ("2+8", "4+8"));
        Assert.Equal(Unfinished, Fetch());
        _client.CreateTopic("dead");
        Wait.Until(() => _client.Progress("workers") == "2+7");
        Assert.Equal("e", Assert.Single(FetchedRecord.AllOf(_client.FetchOne("dead", 0).Records)).Value);

        _client.SetShareVersion(0);
        Wait.Until(() => LiveGroupTypes().SequenceEqual([20000, 20001]));
        Assert.Equal("2+7", _client.Progress("workers"));
    }

    [Fact]
    public async Task Lowering_the_level_rewrites_a_waiting_dead_letter_on_a_quiet_partition()
    {
        _directory = new KafkaDataDirectory("queues-fastlog");
        await RestartAsync();
        _client.SetShareVersion(1);
        Wait.Until(() => Stored(InternalTopics.ShareGroupState).Count == 2);
        var end = _client.EndOffset(InternalTopics.ShareGroupState);
        _client.SetShareVersion(0);
        Wait.Until(() => _client.FetchOne(InternalTopics.ShareGroupState, end).LogStartOffset == end);
    }

    private async Task RestartAsync(params string[] properties)
    {
        await StopAsync();
        _host = await NodeHost.StartAsync(_directory.Path, [.. Properties, .. properties]);
        _client = new TestClient(_host.Server.EndPoints[0].EndPoint);
        Wait.Until(() => Groups().Count > 0);
    }

    private async Task StopAsync()
    {
        if (_host is { } host)
        {
            _host = null;
            _client.Dispose();
            await host.DisposeAsync();
        }
    }

    private List<string> Groups() =>
        [.. _client.Send(new ListGroupsRequest(), 5).Groups.Select(group => group.GroupId).Order()];

    private string Fetch()
    {
        var client = new TestClient(_host!.Server.EndPoints[0].EndPoint);
        using var worker = new Worker(client, "workers", _host.Server.Image.FindTopic("jobs")!.Id);
        worker.BeginFetch();
        var data = client.Receive<ShareFetchResponse>(ApiKey.ShareFetch, 2).Responses[0].Partitions[0];

        // The records are in one batch, so the finished ones between the acquired ones are sent along.
        var sent = FetchedRecord.AllOf(data.Records).ToDictionary(record => record.Offset, record => record.Value);
        Assert.Equal("cdefghijkl", string.Concat(sent.Values));
        return string.Join(
            ' ',
            from range in data.AcquiredRecords
            from offset in Enumerable.Range((int)range.FirstOffset, (int)(range.LastOffset - range.FirstOffset + 1))
            select sent[offset] + range.DeliveryCount);
    }

    private IEnumerable<int> LiveGroupTypes() => Stored(InternalTopics.ConsumerOffsets)
        .GroupBy(record => record.Key, (_, versions) => versions.Last())
        .Where(record => !record.IsTombstone)
        .Select(record => record.Type)
        .Distinct()
        .Order();

    private List<(int Type, string Key, bool IsTombstone)> Stored(string topic)
    {
        var end = _client.EndOffset(topic);
        using var scratch = new PooledBufferWriter();
        List<(int, string, bool)> all = [];

        // A fetch ends with its segment, and the log rolls once the stored records are older than segment.ms.
        for (var next = _client.FetchOne(topic, end).LogStartOffset; next < end;)
        {
            var bytes = FetchedRecord.BytesOf(_client.FetchOne(topic, next).Records).AsSpan();
            next = bytes.IsEmpty ? end : next;
            for (; !bytes.IsEmpty; bytes = bytes[new RecordBatchView(bytes).Bytes.Length..])
            {
                var batch = new RecordBatchView(bytes);
                next = batch.Header.NextOffset;
                foreach (var record in batch.Records(scratch, 1 << 20))
                {
                    var type = BinaryPrimitives.ReadInt16BigEndian(record.Key);
                    all.Add((type, Convert.ToHexString(record.Key), record.ValueIsNull));
                }
            }
        }

        return all;
    }
}
