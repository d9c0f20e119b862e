using System.Collections.Concurrent;
using FastLog.Interop.Cluster;
using FastLog.Interop.Harness;
using FastLog.Interop.Kcat;

namespace FastLog.Interop.Debian;

/// <summary>Sarama and kafka-go, which share no code with Kafka or librdkafka.</summary>
public sealed class GoClientTests
{
    private const string Topic = "orders";
    private const string Group = "readers";

    private readonly ConcurrentQueue<string> _read = [];

    [Fact]
    public Task What_Sarama_compresses_is_read_by_itself_and_by_kcat() =>
        RoundTripAsync(GoClient.Sarama, "none", "gzip", "snappy", "lz4");

    [Fact]
    public Task What_kafka_go_compresses_is_read_by_itself_and_by_kcat() =>
        RoundTripAsync(GoClient.KafkaGo, "none", "gzip", "snappy", "lz4", "zstd");

    [Fact]
    public Task A_producer_and_a_group_of_Sarama_outlast_a_broker() => FailOverAsync(GoClient.Sarama);

    [Fact]
    public Task A_producer_and_a_group_of_kafka_go_outlast_a_broker() => FailOverAsync(GoClient.KafkaGo);

    private async Task RoundTripAsync(GoClient client, params string[] codecs)
    {
        await using var broker = await BrokerProcess.StartAsync(
            "group.initial.rebalance.delay.ms=0", "offsets.topic.num.partitions=1");
        foreach (var codec in codecs)
        {
            await client.SucceedAsync(Values(codec), "produce", broker.Address, Topic, codec);
        }

        await using var member = await JoinAsync(client, broker.Address);
        await member.UntilAsync(() => HasReadAsync(codecs[^1]));

        // Neither is idempotent, so a retry may repeat a record.
        Assert.Equal(codecs.SelectMany(Values), _read.Distinct());
        Assert.Equal(
            codecs.SelectMany(Values).Select(value => new TextLine(value, value)),
            (await new KcatProgram(broker).ConsumeAsync(Topic)).Select(record => record.Line).Distinct());
    }

    // Each broker leads one partition, so the coordinator's death also takes a leader.
    private async Task FailOverAsync(GoClient client)
    {
        await using var cluster = await ServerCluster.StartCombinedAsync(3, "min.insync.replicas=2");
        await cluster.CreateTopicAsync(Topic, partitions: 3, inSyncMin: 2);
        await using var producer =
            await client.StartAsync(_ => { }, "produce", cluster.BootstrapServers, Topic, "none");
        await using var first = await JoinAsync(client, cluster.BootstrapServers);
        await using var second = await JoinAsync(client, cluster.BootstrapServers);
        await first.UntilAsync(async () => (await cluster.Admin.DescribeGroupAsync(Group)).Members
            .Select(member => member.Assignment.Count).Order().SequenceEqual([1, 2]));
        await PassAsync("before", first);

        await cluster.UntilInSyncAsync(Topic);
        await cluster.UntilInSyncAsync("__consumer_offsets");
        await (await cluster.CoordinatorAsync(Group)).KillAsync();
        await PassAsync("after", first);

        Assert.Equal(0, await first.EndOfInputAsync());
        await PassAsync("alone", second);
        Assert.Equal(0, await producer.EndOfInputAsync());
        await second.UntilAsync(async () => (await cluster.Admin.ListGroupOffsetsAsync([Group]))[Group].Values
            .Sum(committed => committed.Offset) >= _read.Distinct().Count());

        async Task PassAsync(string prefix, RunningProgram member)
        {
            Assert.True(await producer.TryWriteLineAsync(string.Join('\n', Values(prefix))), $"{producer.Output}");
            await member.UntilAsync(() => HasReadAsync(prefix), $"the group reads '{prefix}'");
        }
    }

    private static IEnumerable<string> Values(string prefix) =>
        Enumerable.Range(0, 30).Select(number => $"{prefix}-{number}");

    private Task<bool> HasReadAsync(string prefix) => Task.FromResult(!Values(prefix).Except(_read).Any());

    private Task<RunningProgram> JoinAsync(GoClient client, string brokers) =>
        client.StartAsync(OnLine, "consume", brokers, Topic, Group);

    private void OnLine(string line)
    {
        if (line.Split(' ') is ["read", var value])
        {
            _read.Enqueue(value);
        }
    }
}
