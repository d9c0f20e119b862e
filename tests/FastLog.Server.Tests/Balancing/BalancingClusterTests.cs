using System.Text.RegularExpressions;
using FastLog.Client;
using FastLog.Cluster.Health;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.Protocol;
using FastLog.Server.Commands.Health;
using FastLog.Testing.Brokers;

namespace FastLog.Server.Tests.Balancing;

/// <summary>Four real nodes, of which one holds nothing at first.</summary>
[Trait("Speed", "Slow")]
public sealed class BalancingClusterTests : IAsyncLifetime
{
    private const int PartitionsCount = 6;

    // How full the disk is under the tests is not theirs to judge. Small fetches let a throttle bite early.
    private readonly BrokerCluster _cluster = new(4, _ =>
    [
        "auto.balance.interval.ms=200", "auto.balance.disk.percent.max=100", "replica.fetch.max.bytes=1000",
        "broker.heartbeat.interval.ms=200",
    ]);

    private AdminClient _admin = null!;
    private int[] _old = [];
    private int _new;

    private ClientOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public async ValueTask InitializeAsync()
    {
        await _cluster.InitializeAsync();
        await Wait.UntilAsync(() => _cluster.ActiveId != 0);
        _new = (_cluster.ActiveId % 4) + 1;
        _old = [.. Enumerable.Range(1, 4).Where(id => id != _new)];
        _admin = new AdminClient(Options);
        await _admin.CreateTopicAsync(new NewTopic("t")
        {
            Replicas =
                [.. Enumerable.Range(0, PartitionsCount).Select(at => new[] { _old[at % 3], _old[(at + 1) % 3] })],
        });
        await _cluster.AgreeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_new_broker_is_filled_and_a_dead_controller_is_replaced()
    {
        await WriteAsync(recordBytes: 100, count: 10);

        await _admin.SetAutoBalanceAsync(true);
        await UntilAtRestAsync(partitions => partitions.Count(one => one.Isr.Contains(_new)) == 3);

        var dead = _cluster.ActiveId;
        await SetAsync("auto.balance.broker.gone.ms", "1000");
        await _cluster.StopAsync(dead);
        await UntilAtRestAsync(partitions => partitions.All(one => one.Isr.Count == 2 && !one.Replicas.Contains(dead)));

        var layout = await ClusterLayout.ReadAsync(_admin, Wait.Timeout());
        Assert.All(layout.Placed(), one => Assert.True(one.SizeInBytes > 1000));
        var events = await RecentEvents.ReadAsync(_admin, Wait.Timeout());
        // The plan knew the sizes, so the brokers' reports had reached the new controller.
        Assert.Contains(events, one => Regex.IsMatch(one.Text, $"^Started replacing broker {dead}.*; [1-9]"));
    }

    [Fact]
    public async Task The_next_controller_takes_a_throttled_plan_over_and_cancels_it_when_told()
    {
        await WriteAsync(recordBytes: 50_000, count: 12);
        await SetAsync("auto.balance.throttle.bytes.per.second", "1000");
        await _admin.SetAutoBalanceAsync(true);
        await Wait.UntilAsync(async () => (await _admin.DescribeBalancingAsync()).State == BalancingState.Moving);

        var first = _cluster.ActiveId;
        await _cluster.StopAsync(first);
        await _cluster.StartAsync(first);
        await Wait.UntilAsync(async () => (await ClusterHealthCommand.CheckAsync(Options, Wait.Timeout())).Checks
            .Any(check => check.Reason.StartsWith($"filling broker {_new}", StringComparison.Ordinal)));
        await _admin.SetAutoBalanceAsync(false);

        await UntilAtRestAsync(partitions => partitions.All(one => one.Replicas.Count == 2));
        Assert.Contains(await RecentEvents.ReadAsync(_admin, Wait.Timeout()), one => one.Kind == "balance-cancelled");
    }

    [Fact]
    public async Task A_cordoned_broker_gets_no_replica_and_a_stop_is_safe_only_with_all_others_up()
    {
        await _admin.SetCordonedAsync(_new, true);
        await _cluster.AgreeAsync();

        await _admin.CreateTopicAsync(new NewTopic("u", 8, 3));
        await _cluster.AgreeAsync();
        var layout = await ClusterLayout.ReadAsync(_admin, Wait.Timeout());
        Assert.DoesNotContain(layout.Partitions, one => one.Metadata.Replicas.Contains(_new));
        Assert.DoesNotContain(MovePlans.Balance(layout).Partitions, move => move.NewReplicas.Contains(_new));
        foreach (var topic in new[] { new NewTopic("v", 1, 4), new NewTopic("w") { Replicas = [[_new]] } })
        {
            var refused = await Assert.ThrowsAsync<KafkaException>(() => _admin.CreateTopicAsync(topic));
            Assert.Contains("cordoned", refused.Message, StringComparison.Ordinal);
        }

        var moved = await _admin.AlterPartitionReassignmentsAsync(
            new Dictionary<TopicAndPartition, IReadOnlyList<int>?> { [new("t", 0)] = [_new] });
        Assert.Equal(ErrorCode.InvalidReplicaAssignment, Assert.Single(moved).ErrorCode);

        await Wait.UntilAsync(async () =>
            (await SafeToStopCommand.CheckAsync(Options, _old[0], Wait.Timeout())).Status == HealthStatus.Ok);
        await _cluster.StopAsync(_old[0]);
        await Wait.UntilAsync(async () => (await SafeToStopCommand.CheckAsync(Options, _old[1], Wait.Timeout())).Checks
            .Where(check => check.Status == HealthStatus.Failed).Select(check => check.Name)
            .SequenceEqual(["quorum", "offline", "under-min-isr"]));

        await _admin.SetCordonedAsync(_old[0], true);
        await _admin.UnregisterBrokerAsync(_old[0]);
        await _admin.SetCordonedAsync(_new, false);
        await _cluster.AgreeAsync();
        Assert.All(_cluster[_new].Image.Configs.Values, Assert.Empty);
    }

    private Task SetAsync(string key, string value) =>
        _admin.IncrementalAlterConfigsAsync(ConfigResourceType.Broker, "", [new(key, ConfigChangeKind.Set, value)]);

    private async Task WriteAsync(int recordBytes, int count)
    {
        await using var producer = new Producer(new ProducerOptions { BootstrapServers = _cluster.BootstrapServers });
        for (var index = 0; index < count * PartitionsCount; index++)
        {
            await producer.ProduceAsync(
                "t", new ProducerRecord { Value = new byte[recordBytes], Partition = index % PartitionsCount });
        }
    }

    // At rest, no plan and no throttle is left in the metadata.
    private Task UntilAtRestAsync(Func<IReadOnlyList<PartitionMetadata>, bool> isSo) => Wait.UntilAsync(async () =>
        isSo((await _admin.ListTopicsAsync()).Single().Partitions)
        && _cluster.Running.Select(node => node.Image).All(image =>
            image.FindTopic("t")!.Overrides.Count == 0
            && !image.Configs.Values.SelectMany(configs => configs.Keys)
                .Any(key => key == "auto.balance.plan" || key.EndsWith("throttled.rate", StringComparison.Ordinal))));
}
