using FastLog.Client;
using FastLog.Hosting;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands;

namespace FastLog.Server.Tests.Commands;

/// <summary>What the commands that change topics and the cluster plan and do, on a broker in this process.</summary>
[Trait("Speed", "Slow")]
public sealed class ClusterChangeTests : IAsyncLifetime
{
    private const int RecordsPerPartition = 10;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private NodeHost _broker = null!;
    private AdminClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        _broker = await NodeHost.StartAsync(
            $"{_scratch.Path}/a,{_scratch.Path}/b",
            [ScratchDirectory.SmallJournal, "log.retention.ms=-1", "group.initial.rebalance.delay.ms=0"]);
        var servers = _broker.BootstrapServers;
        _admin = Connect(servers);
        await _admin.CreateTopicAsync(new NewTopic("t", 2, 1));
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = servers });
        for (var number = 0; number < 2 * RecordsPerPartition; number++)
        {
            // Their timestamps are their offsets and 1000.
            await producer.ProduceAsync(
                "t",
                new ProducerRecord
                {
                    Value = new byte[] { 1 },
                    Partition = number % 2,
                    TimestampMs = 1000 + (number / 2)
                });
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Replicas_are_moved_from_one_log_directory_to_another()
    {
        var directories = await _admin.DescribeLogDirsAsync(1);
        var (from, to) = (directories[0].Path, directories[1].Path);
        var plan = ReplicaMovement.Plan(directories, from, to, [("t", [])]);
        var moved = Assert.Single(plan.Replicas);
        Assert.Equal((from, true), (moved.From, moved.SizeBytes > 0));
        Assert.Equal(
            ErrorCode.LogDirNotFound,
            Assert.Throws<KafkaException>(() => ReplicaMovement.Plan(directories, null, "/elsewhere", [])).ErrorCode);

        var done = await plan.ExecuteAsync(_admin, 1, CancellationToken.None);

        Assert.Null(Assert.Single(done.Replicas).Error);
        await Wait.UntilAsync(async () =>
        {
            directories = await _admin.DescribeLogDirsAsync(1, ["t"]);
            return !ReplicaMovement.Plan(directories, from, to, [("t", [])]).Replicas.Any();
        });
        Assert.Equal(2, directories[1].Replicas.Count(replica => !replica.IsFuture));
    }

    [Fact]
    public async Task Records_are_deleted_only_when_that_is_asked_for()
    {
        var plan = await RecordDeletion.PlanAsync(
            _admin, ("t", [1]), StartPosition.AtOffset(4), CancellationToken.None);
        Assert.Equal(new PartitionDeletion("t", 1, 0, 10, 4, null), Assert.Single(plan.Partitions));
        Assert.Equal(0, await StartOfAsync(1));

        var done = await plan.ExecuteAsync(_admin, CancellationToken.None);
        Assert.True(done.Executed);
        Assert.Equal(plan.Partitions, done.Partitions);
        Assert.Equal((0L, 4L), (await StartOfAsync(0), await StartOfAsync(1)));
    }

    [Theory]
    [InlineData("s@1003", 3)]
    [InlineData("s@5000", 10)]
    [InlineData("end", 10)]
    [InlineData("start", 0)]
    [InlineData("10", 10)]
    public async Task What_consume_would_start_at_is_the_first_record_to_stay(string before, long start)
    {
        var plan = await RecordDeletion.PlanAsync(
            _admin, ("t", []), ConsumeStart.Parse(before), CancellationToken.None);
        Assert.Equal([start, start], plan.Partitions.Select(partition => partition.NewStartOffset));
        await plan.ExecuteAsync(_admin, CancellationToken.None);
        Assert.Equal((start, start), (await StartOfAsync(0), await StartOfAsync(1)));
    }

    [Fact]
    public async Task A_compacted_topic_says_why_its_records_stay()
    {
        await _admin.IncrementalAlterConfigsAsync(
            ConfigResourceType.Topic, "t",
            [new Client.ConfigChange("cleanup.policy", ConfigChangeKind.Set, "compact")]);
        var plan = await RecordDeletion.PlanAsync(_admin, ("t", [0]), StartPosition.Latest, CancellationToken.None);
        var refused = Assert.Single((await plan.ExecuteAsync(_admin, CancellationToken.None)).Partitions);
        Assert.Contains("POLICY_VIOLATION", refused.Error, StringComparison.Ordinal);
        Assert.Equal((0L, 0L), (refused.NewStartOffset, await StartOfAsync(0)));
    }

    [Fact]
    public async Task A_partition_that_is_not_there_is_named()
    {
        var missing = await Assert.ThrowsAsync<KafkaException>(
            () => RecordDeletion.PlanAsync(_admin, ("t", [0, 2]), StartPosition.Latest, CancellationToken.None));
        Assert.Equal("topic t has 2 partitions, so partition 2 does not exist", missing.Message);
    }

    [Fact]
    public async Task One_broker_leads_all_that_it_holds()
    {
        var partitions = await TopicPartitions.FindAsync(_admin, ["t"], CancellationToken.None);
        Assert.Empty(LeaderElection.Plan(LeaderElectionType.Preferred, partitions).Partitions);
        var outcomes = await _admin.ElectLeadersAsync(LeaderElectionType.Unclean, [new("t", 0), new("t", 7)]);
        Assert.Equal(
            [("t-0", ErrorCode.ElectionNotNeeded), ("t-7", ErrorCode.UnknownTopicOrPartition)],
            outcomes.Select(outcome => (outcome.Partition.ToString(), outcome.ErrorCode)));
    }

    [Fact]
    public async Task Partitions_do_not_move_to_brokers_that_are_not_there()
    {
        var partitions = await TopicPartitions.FindAsync(_admin, ["t:1"], CancellationToken.None);
        Assert.Empty(Reassignment.To([1], partitions).Partitions);
        var done = await Reassignment.To([2, 1], partitions).ExecuteAsync(_admin, false, CancellationToken.None);
        var move = Assert.Single(done.Partitions);
        Assert.Equal(("t", 1), (move.Topic, move.Partition));
        Assert.Contains("INVALID_REPLICA_ASSIGNMENT", move.Error, StringComparison.Ordinal);
        Assert.Empty(await _admin.ListPartitionReassignmentsAsync());
    }

    [Fact]
    public async Task Features_change_when_they_are_told_to_and_can()
    {
        await _admin.UpdateFeaturesAsync(
            [new FeatureChange("transaction.version", 1, IsDowngrade: true)], validateOnly: true);
        Assert.Equal(2, await LevelOfAsync("transaction.version"));
        await _admin.UpdateFeaturesAsync([new FeatureChange("transaction.version", 1, IsDowngrade: true)]);
        Assert.Equal(1, await LevelOfAsync("transaction.version"));
        var refused = await Assert.ThrowsAsync<KafkaException>(
            () => _admin.UpdateFeaturesAsync([new FeatureChange("transaction.version", 99)]));
        Assert.Equal(ErrorCode.InvalidUpdateVersion, refused.ErrorCode);
    }

    [Fact]
    public async Task What_a_reset_would_do_is_shown_while_members_run_and_done_when_they_have_stopped()
    {
        var target = new ResetTarget(StartPosition.Earliest, 0);
        await using (var member = new Consumer(new ConsumerOptions
        {
            BootstrapServers = _broker.BootstrapServers,
            GroupId = "g",
            InitialPosition = StartPosition.Earliest,
        }))
        {
            member.Subscribe(["t"]);
            (await member.ReadAsync()).Dispose();
            await member.CommitAsync(new Dictionary<TopicAndPartition, OffsetAndMetadata> { [new("t", 0)] = new(7) });
            var shown = await GroupReset.PlanAsync(_admin, "g", target, null, CancellationToken.None);
            Assert.Equal(
                (1, 7L, 0L), (shown.MembersCount, shown.Partitions[0].CurrentOffset, shown.Partitions[0].NewOffset));
            var refused = await Assert.ThrowsAsync<KafkaException>(
                () => shown.ExecuteAsync(_admin, CancellationToken.None));
            Assert.Equal(ErrorCode.NonEmptyGroup, refused.ErrorCode);
            await member.CloseAsync();
        }

        var plan = await GroupReset.PlanAsync(_admin, "g", target, null, CancellationToken.None);
        Assert.True((await plan.ExecuteAsync(_admin, CancellationToken.None)).Executed);
        Assert.Equal(0, (await _admin.ListGroupOffsetsAsync(["g"]))["g"][new("t", 0)].Offset);
    }

    private static AdminClient Connect(string servers) => new(new ClientOptions { BootstrapServers = servers });

    private async Task<long> StartOfAsync(int partition)
    {
        var key = new TopicAndPartition("t", partition);
        return (await _admin.ListOffsetsAsync([KeyValuePair.Create(key, StartPosition.Earliest)]))[key].Offset;
    }

    private async Task<short> LevelOfAsync(string feature) =>
        (await _admin.DescribeFeaturesAsync()).Features.Single(found => found.Name == feature).FinalizedLevel;
}
