using System.Text;
using FastLog.Client;
using FastLog.Interop.Chaos;
using FastLog.Interop.Cluster;
using FastLog.Interop.Replicas;
using Librdkafka = Confluent.Kafka;

namespace FastLog.Interop.HungDisks;

/// <summary>
/// Two idempotent producers and a consumer of one topic. Each has all partitions, so those of a healthy disk share
/// requests and connections with those of the disk that hangs.
/// </summary>
internal sealed class RecordWorkload : IWorkload
{
    private static readonly byte[] Padding = new byte[1_000];

    private readonly ClusterLoad _load;
    private readonly Producer _producer;
    private readonly Consumer _consumer;

    // Our client leaves a broker that has lost its partitions. This one waits for its answers.
    private readonly Librdkafka.IProducer<byte[], string> _librdkafka;

    public RecordWorkload(ServerCluster cluster, string topic)
    {
        _load = new ClusterLoad(cluster, topic, DiskStand.Partitions);
        _producer = cluster.OpenProducer();
        _consumer = new Consumer(new ConsumerOptions { BootstrapServers = cluster.BootstrapServers });
        Librdkafka.ProducerConfig config = new()
        {
            BootstrapServers = cluster.BootstrapServers,
            EnableIdempotence = true,
        };
        _librdkafka = new Librdkafka.ProducerBuilder<byte[], string>(config).SetLogHandler((_, _) => { }).Build();
    }

    private string Topic => _load.Topic;

    public IEnumerable<Lane> CreateLanes()
    {
        foreach (var partition in Enumerable.Range(0, DiskStand.Partitions))
        {
            _consumer.Assign(new TopicAndPartition(Topic, partition), StartPosition.Earliest);
            yield return Writer(Topic, partition, ProduceAsync);
            yield return Writer("librdkafka", partition, ProduceWithLibrdkafkaAsync);
        }

        yield return new Lane("consume", Topic, (_, stop) => ReadAsync(stop));
    }

    public async Task CheckAsync()
    {
        await _producer.FlushAsync();
        await Task.Run(() => _librdkafka.Flush(ServerCluster.WaitTimeMax));
        (await _load.JudgeAsync()).AssertNothingWrong();
    }

    public async ValueTask DisposeAsync()
    {
        _librdkafka.Dispose();
        await _producer.AbortAsync();
        await _consumer.DisposeAsync();
        await _load.DisposeAsync();
    }

    private Lane Writer(string name, int partition, Func<int, string, Task<long>> produce) =>
        new(name, $"{Topic}-{partition}", async (number, _) =>
        {
            var sent = new HistoryEvent(HistoryKind.Sent, name, partition, Value: $"{name}:{number}");
            _load.History.Add(sent);
            var offset = await produce(partition, sent.Value);
            _load.History.Add(sent with { Kind = HistoryKind.Acknowledged, Offset = offset });
        });

    private async Task<long> ProduceAsync(int partition, string value)
    {
        var record = new ProducerRecord { Partition = partition, Key = Padding, Value = Encoding.UTF8.GetBytes(value) };
        return (await _producer.ProduceAsync(Topic, record)).Offset;
    }

    private async Task<long> ProduceWithLibrdkafkaAsync(int partition, string value)
    {
        var message = new Librdkafka.Message<byte[], string> { Key = Padding, Value = value };
        var stored = await _librdkafka.ProduceAsync(new Librdkafka.TopicPartition(Topic, partition), message);
        return stored.Offset.Value;
    }

    // Reads a record of each partition that is newer than what our producer has had acknowledged so far.
    private async Task ReadAsync(CancellationToken stop)
    {
        var history = _load.History;
        var known = Enumerable.Range(0, DiskStand.Partitions)
            .Select(partition => history.LastOffset(HistoryKind.Acknowledged, Topic, partition) ?? 0).ToList();
        while (known.Index().Any(last => (history.LastOffset(HistoryKind.Read, "own", last.Index) ?? 0) <= last.Item))
        {
            using var records = await _consumer.ReadAsync(stop);
            foreach (var record in records.ToList())
            {
                var value = Encoding.UTF8.GetString(record.Value!.Value.Span);
                history.Add(new HistoryEvent(HistoryKind.Read, "own", records.Partition, record.Offset, value));
            }
        }
    }
}
