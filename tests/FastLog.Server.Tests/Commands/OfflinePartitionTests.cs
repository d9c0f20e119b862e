using System.Text;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands;

/// <summary>A topic with a partition on each of three brokers, and groups that are two records behind in each. One
/// broker has stopped.</summary>
public sealed class OfflinePartitionTests(OfflinePartitionTests.Brokers brokers)
    : IClassFixture<OfflinePartitionTests.Brokers>
{
    private const string Why = "t-2 has no leader: no in-sync replica is running (replicas: 3)";

    // Their hashes put them into partitions 0, 1 and 2 of the offsets topic.
    private static readonly string[] Groups = ["c", "a", "b"];

    [Fact]
    public async Task The_lag_of_the_others_is_shown_with_the_cause()
    {
        var lag = await GroupLag.ReadAsync(brokers.Admin, brokers.GroupOf(1), Wait.Timeout());

        Assert.Equal([2, 2, null], lag.Partitions.Select(partition => partition.Lag));
        Assert.Equal([null, null, Why], lag.Partitions.Select(partition => partition.Problem));
    }

    [Fact]
    public async Task A_group_without_a_coordinator_is_not_waited_for()
    {
        var failure = await Assert.ThrowsAsync<KafkaException>(() =>
            GroupLag.ReadAsync(brokers.Admin, brokers.GroupOf(3), Wait.Timeout()));

        Assert.Matches(@"has no coordinator: __consumer_offsets-\d has no leader \(replicas: 3\)", failure.Message);
    }

    [Theory]
    [InlineData(null)]
    [InlineData(100L)]
    public async Task Consume_prints_the_others_and_fails(long? last)
    {
        using var output = new MemoryStream();
        using var printer = new RecordPrinter(output, RecordFormat.Parse("%p"), isJson: false);
        var run = new ConsumeRun(brokers.Options) { Topic = "t", From = StartPosition.Earliest, Last = last };

        var failure = await Assert.ThrowsAsync<KafkaException>(() => run.RunAsync(printer, Wait.Timeout()));

        Assert.Equal("000111", string.Concat(Encoding.UTF8.GetString(output.ToArray()).Order()));
        Assert.Equal("not all partitions were read: skipped t-2", failure.Message);
    }

    [Fact]
    public async Task A_member_prints_the_others_and_ends_in_time()
    {
        using var printer = new RecordPrinter(Stream.Null, RecordFormat.Parse("%p"), isJson: false);
        var options = brokers.Options with { GroupId = brokers.GroupOf(2), EnableAutoCommit = false };
        var limit = Wait.Timeout();

        await new ConsumeGroupRun(options) { Topics = ["t"], TimeoutMs = 0 }.RunAsync(printer, limit);

        Assert.Equal(4, printer.Count);
        Assert.False(limit.IsCancellationRequested);
    }

    [Fact]
    public async Task What_changes_all_partitions_is_refused_with_the_cause()
    {
        var target = new ResetTarget(StartPosition.Earliest, 0);
        var reset = await Assert.ThrowsAsync<KafkaException>(() =>
            GroupReset.PlanAsync(brokers.Admin, brokers.GroupOf(1), target, null, Wait.Timeout()));
        var deletion = await Assert.ThrowsAsync<KafkaException>(() =>
            RecordDeletion.PlanAsync(brokers.Admin, ("t", []), StartPosition.Latest, Wait.Timeout()));

        Assert.Equal((Why, Why), (reset.Message, deletion.Message));
    }

    [Fact]
    public async Task Each_missing_partition_has_its_own_cause()
    {
        var survey = new OffsetSurvey(brokers.Admin, [new("t", 0), new("t", 2), new("t", 7), new("gone", 0)]);

        Assert.Equal([3], (await survey.AskAsync(StartPosition.Latest, Wait.Timeout())).Values);
        Assert.Equal(
            [ErrorCode.UnknownTopicOrPartition, ErrorCode.LeaderNotAvailable, ErrorCode.UnknownTopicOrPartition],
            survey.Missing.Select(missing => missing.ErrorCode));
        Assert.Contains("does not exist", survey.Missing[0].Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_lag_metric_counts_all_brokers_and_is_never_too_low()
    {
        // Node 1 was asked while all ran, and remembers. Node 2 has never heard where the third partition ends.
        Assert.Equal(6, brokers.LagMetric(1));
        Assert.Null(brokers.LagMetric(2));
    }

    [Fact]
    public async Task The_stopped_broker_loses_its_throttle()
    {
        Assert.NotEmpty(brokers.ConfigsOfThird);

        await new MoveRun(brokers.Admin, null).CancelAsync(Reassignment.Cancel([]), Wait.Timeout());

        await Wait.UntilAsync(() => brokers.ConfigsOfThird.Count == 0);
    }

    /// <summary>The cluster.</summary>
    public sealed class Brokers : IAsyncLifetime
    {
        private readonly BrokerCluster _nodes = new(3, _ =>
        [
            "offsets.topic.num.partitions=3", "offsets.topic.replication.factor=1",
            "group.initial.rebalance.delay.ms=0",
        ]);

        private IReadOnlyList<PartitionMetadata> _shards = [];

        public ConsumerOptions Options => new() { BootstrapServers = _nodes.BootstrapServers };

        public AdminClient Admin { get; private set; } = null!;

        public IReadOnlyDictionary<string, string> ConfigsOfThird =>
            _nodes[1].Image.FindConfigs(new(Metadata.Images.ConfigResourceType.Broker, "3"));

        public string GroupOf(int coordinatorId) =>
            Groups[_shards.Single(item => item.LeaderId == coordinatorId).Index];

        public long? LagMetric(int nodeId) => _nodes.Measure(nodeId, "fastlog.group.lag.total");

        public async ValueTask InitializeAsync()
        {
            await _nodes.InitializeAsync();
            Admin = new AdminClient(Options);
            await Admin.CreateTopicAsync(new NewTopic("t") { Replicas = [[1], [2], [3]] });
            await _nodes.AgreeAsync();
            await using (var producer = new Producer(new() { BootstrapServers = _nodes.BootstrapServers }))
            {
                await Task.WhenAll(Enumerable.Range(0, 9).Select(number =>
                    producer.ProduceAsync("t", new ProducerRecord { Partition = number % 3 })));
            }

            var offsets = Enumerable.Range(0, 3)
                .ToDictionary(index => new TopicAndPartition("t", index), _ => new OffsetAndMetadata(1));
            await Task.WhenAll(Groups.Select(group => Admin.AlterGroupOffsetsAsync(group, offsets)));
            await _nodes.AgreeAsync();
            _shards = await OffsetsTopic.PartitionsAsync(Admin, Wait.Timeout());
            await ReplicationThrottle.SetAsync(Admin, [new("t", 2, [3], [3, 1], null)], 1234, Wait.Timeout());
            await Wait.UntilAsync(() => LagMetric(1) == 6);
            await _nodes.StopAsync(3);
            await Wait.UntilAsync(() => _nodes.Running.All(node =>
                node.Image.FindTopic("t")!.FindPartition(2)!.Leader < 0));

            // Without its connections to the broker that has gone.
            await Admin.DisposeAsync();
            Admin = new AdminClient(Options);
        }

        public async ValueTask DisposeAsync()
        {
            await Admin.DisposeAsync();
            await _nodes.DisposeAsync();
        }
    }
}
