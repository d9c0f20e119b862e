using System.Buffers.Binary;
using FastLog.Client;
using FastLog.Operations.Moves;
using FastLog.Server.Commands;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Commands.Moves;

/// <summary>Partitions of real brokers that move while a producer writes.</summary>
[Trait("Speed", "Slow")]
public sealed class MovingClusterTests : IAsyncLifetime
{
    private const int PartitionsCount = 8;
    private const int Drained = 3;
    private const long PlentyOfBytes = 100_000_000;

    private readonly BrokerCluster _brokers = new(4, id => [$"broker.rack=r{id % 2}"]);
    private AdminClient _admin = null!;

    public async ValueTask InitializeAsync()
    {
        await _brokers.InitializeAsync();
        _admin = new AdminClient(new ClientOptions { BootstrapServers = _brokers.BootstrapServers });
        await _admin.CreateTopicAsync(new NewTopic("t", PartitionsCount, 3)
        {
            Configs = new Dictionary<string, string> { ["min.insync.replicas"] = "2" },
        });
        await _brokers.AgreeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _brokers.DisposeAsync();
    }

    [Fact]
    public async Task A_broker_that_a_partition_cannot_do_without_is_not_to_be_cordoned()
    {
        Assert.True(await IsCordonWantedAsync());
        await _admin.CreateTopicAsync(new NewTopic("everywhere", 1, 4));
        await _brokers.AgreeAsync();
        Assert.False(await IsCordonWantedAsync());

        async Task<bool> IsCordonWantedAsync() => DrainCordon.IsWanted(
            MovePlans.Drain(await ClusterLayout.ReadAsync(_admin, Wait.Timeout()), Drained), Drained);
    }

    [Fact]
    public async Task A_broker_is_drained_and_filled_again_and_no_record_is_lost()
    {
        using var stopping = new CancellationTokenSource();
        var writing = WriteAsync(stopping.Token);

        var drained = await MoveAsync(layout => MovePlans.Drain(layout, Drained));
        Assert.NotEmpty(drained.Partitions);
        Assert.All(await PartitionsAsync(), partition =>
        {
            Assert.Equal(3, partition.Replicas.Count);
            Assert.DoesNotContain(Drained, partition.Replicas);
        });

        var balanced = await MoveAsync(MovePlans.Balance);
        Assert.NotEmpty(balanced.Partitions);
        var held = Enumerable.Range(1, 4)
            .Select(id => PartitionsAsync().Result.Count(partition => partition.Replicas.Contains(id))).ToList();
        Assert.Equal(6, held.Min());
        Assert.Equal(6, held.Max());
        Assert.Empty(MovePlans.Balance(await ClusterLayout.ReadAsync(_admin, Wait.Timeout())).Partitions);

        await stopping.CancelAsync();
        var written = await writing;
        Assert.Equal(written, await ReadAsync(written.Sum(numbers => numbers.Count)));
    }

    [Fact]
    public async Task A_throttle_is_there_while_partitions_move_and_gone_after()
    {
        var layout = await ClusterLayout.ReadAsync(_admin, Wait.Timeout());
        var plan = MovePlans.Drain(layout, Drained);
        await ReplicationThrottle.SetAsync(_admin, plan.Partitions, 1234, Wait.Timeout());
        await _brokers.AgreeAsync();
        Assert.Equal("1234", await ConfigAsync(ConfigResourceType.Broker, "1", "follower.replication.throttled.rate"));
        Assert.Contains(
            $":{Drained}",
            await ConfigAsync(ConfigResourceType.Topic, "t", "leader.replication.throttled.replicas"),
            StringComparison.Ordinal);

        await ReplicationThrottle.RemoveAsync(_admin, Wait.Timeout());
        await _brokers.AgreeAsync();
        Assert.Null(await ConfigAsync(ConfigResourceType.Broker, "1", "follower.replication.throttled.rate"));
        Assert.Null(await ConfigAsync(ConfigResourceType.Topic, "t", "leader.replication.throttled.replicas"));
    }

    [Fact]
    public async Task A_move_that_cannot_end_is_taken_back()
    {
        var before = await PartitionsAsync();
        var (partition, stopped) = (before[0], before[0].Replicas.Except([before[0].LeaderId]).First());
        var coming = Enumerable.Range(1, 4).Except(partition.Replicas).Single();
        await _brokers.StopAsync(stopped);
        var moves = Reassignment.To([partition.LeaderId, stopped, coming], [(new("t", 0), partition)]);
        var run = new MoveRun(_admin, null);
        var begun = await run.BeginAsync(moves, Wait.Timeout());
        Assert.Null(Assert.Single(begun.Partitions).Error);
        await _brokers.AgreeAsync();
        await Wait.UntilAsync(() => _admin.ListPartitionReassignmentsAsync().Result.Count == 1);

        // The broker that does not run cannot be drained of it, nor anything be evened out.
        var layout = await ClusterLayout.ReadAsync(_admin, Wait.Timeout());
        Assert.Contains(MovePlans.Drain(layout, coming).Partitions, move => move.Error is not null);
        Assert.Throws<KafkaException>(() => MovePlans.Balance(layout));

        var cancelled = await run.CancelAsync(Reassignment.Cancel(layout.Ongoing), Wait.Timeout());
        Assert.Null(Assert.Single(cancelled.Partitions).Error);
        await _brokers.AgreeAsync();
        Assert.Equal(partition.Replicas.Order(), (await PartitionsAsync())[0].Replicas.Order());
    }

    private async Task<Reassignment> MoveAsync(Func<ClusterLayout, Reassignment> plan)
    {
        var run = new MoveRun(_admin, PlentyOfBytes);
        var begun = await run.BeginAsync(plan(await ClusterLayout.ReadAsync(_admin, Wait.Timeout())), Wait.Timeout());
        var moved = await run.FinishAsync(begun, removesThrottle: false, Wait.Timeout());
        moved = await run.ElectAsync(moved, Wait.Timeout());
        Assert.All(moved.Partitions, move => Assert.Null(move.Error));
        await _brokers.AgreeAsync();
        return moved;
    }

    private async Task<IReadOnlyList<PartitionMetadata>> PartitionsAsync() =>
        (await _admin.DescribeTopicAsync("t")).Partitions;

    private async Task<string?> ConfigAsync(ConfigResourceType type, string name, string key) =>
        (await _admin.DescribeConfigsAsync(type, name)).SingleOrDefault(config => config.Name == key) is
        { Source: ConfigSource.DynamicBroker or ConfigSource.DynamicTopic } config ? config.Value : null;

    /// <summary>Writes numbers until it is told to stop.</summary>
    /// <returns>Those that were acknowledged, in the order of each partition.</returns>
    private async Task<IReadOnlyList<int>[]> WriteAsync(CancellationToken stopping)
    {
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = _brokers.BootstrapServers });
        var written = Enumerable.Range(0, PartitionsCount).Select(_ => new List<int>()).ToArray();
        for (var number = 0; !stopping.IsCancellationRequested; number++)
        {
            var value = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(value, number);
            var partition = number % PartitionsCount;
            // What was begun is waited for, so that it is known what must be there.
            await producer.ProduceAsync(
                "t", new ProducerRecord { Value = value, Partition = partition }, CancellationToken.None);
            written[partition].Add(number);
        }

        return written;
    }

    /// <summary>Reads so many numbers, in the order of each partition.</summary>
    private async Task<IReadOnlyList<int>[]> ReadAsync(int count)
    {
        await using var consumer = new Consumer(new ConsumerOptions { BootstrapServers = _brokers.BootstrapServers });
        var read = Enumerable.Range(0, PartitionsCount).Select(_ => new List<int>()).ToArray();
        await consumer.AssignTopicAsync("t", StartPosition.Earliest, Wait.Timeout());
        while (read.Sum(numbers => numbers.Count) < count)
        {
            using var records = await consumer.ReadAsync(Wait.Timeout());
            read[records.Partition].AddRange(
                records.ToList().Select(record => BinaryPrimitives.ReadInt32BigEndian(record.Value!.Value.Span)));
        }

        return read;
    }
}
