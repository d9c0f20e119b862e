using FastLog.Client;
using FastLog.Load.Loads;
using FastLog.Load.Producing;
using FastLog.Load.Tests.Groups;
using FastLog.Load.Workloads;

namespace FastLog.Load.Tests;

public sealed class WorkloadTests : IDisposable
{
    private const string Orders = """
        # Two topics
        name: orders
        topics: 2
        partitionsPerTopic: 3
        keyDistributor: "KEY_ROUND_ROBIN"
        messageSize: 1024
        payloadFile: "orders.data"
        subscriptionsPerTopic: 2
        consumerPerSubscription: 4
        producersPerTopic: 2
        producerRate: 0
        consumerBacklogSizeGB: 0
        testDurationMinutes: 5
        warmupDurationMinutes: 0
        """;

    private const string Driver = """
        replicationFactor: 1
        commonConfig: |
        topicConfig: |
          flush.messages=7
        producerConfig: |
          acks=1
          batch.size=131072
          retries=3
        """;

    private static readonly LoadTarget Nowhere = new() { BootstrapServers = "", Topic = "t" };

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(2)]
    [InlineData(0)]
    public async Task Every_subscription_reads_every_record_of_every_topic(int groupsCount)
    {
        await using var broker = await LoadedBroker.StartAsync();
        var file = Read(Orders.Replace("subscriptionsPerTopic: 2", $"subscriptionsPerTopic: {groupsCount}"));
        var workload = Workload.Of(file, Read(Driver), broker.Target(0));

        var result = await (workload with { Extent = workload.Extent with { RecordsCount = 600 } }).RunAsync(default);

        Assert.Equal((600, 6, "7"), (result.RecordsCount, result.PartitionsCount, result.TopicFlushMessages));
        Assert.Equal((4, 6 * groupsCount), (result.Produced!.ClientsCount, result.Consumed!.ClientsCount));
        Assert.Equal(600 * groupsCount, result.Consumed.RecordsCount);
    }

    [Fact]
    public async Task A_backlog_is_shared_by_the_subscriptions_and_ends_the_load()
    {
        await using var broker = await LoadedBroker.StartAsync();
        var file = Read(Orders.Replace("GB: 0", "GB: 0.001").Replace("Rate: 0", "Rate: 100"));
        var workload = Workload.Of(file, Read(Driver), broker.Target(0));

        var result = await workload.RunAsync(default);

        Assert.Equal(524, workload.BacklogRecordsCount);
        Assert.True(result.Consumed!.RecordsCount >= 2 * 524);
    }

    [Fact]
    public async Task A_topic_that_the_driver_did_not_shape_is_refused()
    {
        await using var broker = await LoadedBroker.StartAsync();
        await LoadTopic.EnsureAsync(broker.Target(3), default);
        var workload = Workload.Of(Read(Orders.Replace("topics: 2", "topics: 1")), Read(Driver), broker.Target(0));

        await Assert.ThrowsAsync<LoadFailedException>(() => LoadTopic.EnsureAsync(workload.Target, default));
    }

    [Fact]
    public void A_test_of_zero_minutes_has_no_end() =>
        Assert.Null(Workload.Of(Read(Orders.Replace("tes: 5", "tes: 0")), Read(Driver), Nowhere).Extent.Duration);

    [Fact]
    public void A_backlog_that_nobody_reads_is_refused() => Assert.Throws<FormatException>(() => Workload.Of(
        Read(Orders.Replace("GB: 0", "GB: 1").Replace("Subscription: 4", "Subscription: 0")), Read(Driver), Nowhere));

    [Fact]
    public void The_driver_sets_the_clients_and_keys_without_effect_are_named()
    {
        var (file, driver) = (Read(Orders), Read(Driver));

        var produce = Workload.Of(file, driver, Nowhere).Produce;

        Assert.Equal((Acks.Leader, 131072, Spread.ByKey), (produce.Acks, produce.BatchSizeBytes, produce.Spread));
        Assert.Equal(["payloadFile", "producerConfig.retries"], file.UnusedKeys.Concat(driver.UnusedKeys));
    }

    [Theory]
    [InlineData("topics: 2", "", "topics must be a number from 1")]
    [InlineData("1024", "4", "messageSize must be a number from 8")]
    [InlineData("1024", "1 KB", "messageSize: ")]
    [InlineData("KEY_ROUND_ROBIN", "ANY", "keyDistributor: 'ANY' is not one of")]
    [InlineData("name: orders", "name: [", "is not YAML")]
    [InlineData("name: orders", "topics: 1", "is not YAML")]
    [InlineData(Orders, "", "must hold one mapping")]
    public void A_wrong_file_is_refused_with_its_cause(string right, string wrong, string cause)
    {
        var refusal = Assert.Throws<FormatException>(
            () => Workload.Of(Read(Orders.Replace(right, wrong)), WorkloadFile.Read(null), Nowhere));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Values_are_the_payload_file()
    {
        var content = Enumerable.Repeat((byte)7, 1024).ToArray();
        File.WriteAllBytes(Path.Combine(_scratch.Path, "orders.data"), content);

        Assert.Equal(content, FirstValue(Orders));
        Assert.Contains(
            "has 1024 bytes, but messageSize is 100",
            Assert.Throws<FormatException>(() => FirstValue(Orders.Replace("1024", "100"))).Message);
    }

    [Fact]
    public void A_missing_payload_file_is_refused_where_it_would_be_compressed() => Assert.Contains(
        "payloadFile: orders.data is not in",
        Assert.Throws<FormatException>(() => FirstValue(Orders, Driver + "\n  compression.type=lz4")).Message);

    [Fact]
    public void Randomized_values_have_their_share_of_random_bytes()
    {
        var value = FirstValue(Orders + "\nuseRandomizedPayloads: true\nrandomBytesRatio: 0.25");

        Assert.InRange(value[..256].Distinct().Count(), 128, 256);
        Assert.Equal(new byte[768], value[256..]);
    }

    private byte[] FirstValue(string workload, string driver = Driver)
    {
        var produce = Workload.Of(Read(workload), Read(driver), Nowhere).Produce;
        new RecordSource(produce, new(produce.Payload, 1, 1024, 1), 0, null).Next(0, out _, out var value);
        return value.ToArray();
    }

    private WorkloadFile Read(string text)
    {
        var path = Path.Combine(_scratch.Path, "file.yaml");
        File.WriteAllText(path, text);
        return WorkloadFile.Read(path);
    }
}
