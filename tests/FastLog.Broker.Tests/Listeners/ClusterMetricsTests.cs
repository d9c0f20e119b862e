using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Tests.Listeners;

/// <summary>What operators are woken for: metrics of three nodes of which one goes.</summary>
[Trait("Speed", "Slow")]
public sealed class ClusterMetricsTests : IAsyncLifetime
{
    private const int PartitionsCount = 6;

    private readonly ThreeNodes _nodes = new();
    private readonly Dictionary<int, Look> _looks = [];

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeAsync();
        foreach (var server in _nodes.Running)
        {
            _looks[server.NodeId] = new Look(server.AttachMetrics());
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var look in _looks.Values)
        {
            look.Dispose();
        }

        await _nodes.DisposeAsync();
    }

    [Fact]
    public async Task A_broker_that_goes_is_missed()
    {
        Create("t", replicasCount: 3, inSyncMin: 2);
        await Wait.UntilAsync(() => Sum("partitions.leader") == PartitionsCount);
        Assert.Equal(0, Sum("partitions.under.replicated"));
        Assert.Equal(0, Sum("partitions.at.min.isr"));
        Assert.Equal([1], _looks.Values.Select(look => Of(look, "controller.active")).Where(active => active > 0));

        await StopAsync(_nodes.Running.Last().NodeId);

        await Wait.UntilAsync(() => Sum("partitions.leader") == PartitionsCount);
        await Wait.UntilAsync(() => Sum("partitions.under.replicated") == PartitionsCount);
        Assert.Equal(PartitionsCount, Sum("partitions.at.min.isr"));
        Assert.Equal(0, Sum("partitions.under.min.isr"));
        Assert.All(_looks.Values, look =>
        {
            Wait.Until(() => Of(look, "cluster.brokers.fenced") == 1);

            // Elections are counted after the image that has them is published.
            Wait.Until(() => Of(look, "leader.elections") >= PartitionsCount / 3);
            Assert.Equal(PartitionsCount / 3, Of(look, "leader.elections"));
            Assert.Equal(PartitionsCount / 3, Of(look, "partitions.not.preferred"));
            Assert.Equal(0, Of(look, "leader.elections.unclean"));
            Assert.Equal(0, Of(look, "partitions.offline"));
            Assert.Equal(0, Of(look, "replicas.offline"));
        });
    }

    [Fact]
    public async Task A_partition_on_its_way_is_reassigning_and_not_under_replicated()
    {
        Create("t", replicasCount: 1, inSyncMin: 1);
        await Wait.UntilAsync(() => Sum("partitions.leader") == PartitionsCount);
        var gone = _nodes.Running.Last().NodeId;
        var topic = _nodes.Running.First().Image.FindTopic("t")!;
        var moving = Enumerable.Range(0, PartitionsCount).First(index => topic.Partitions[index].Leader != gone);
        await StopAsync(gone);
        await Wait.UntilAsync(() => _looks.Values.All(look => Of(look, "cluster.brokers.fenced") == 1));

        // It ends when the broker is back.
        var request = new AlterPartitionReassignmentsRequest();
        var asked = request.Topics.Add();
        asked.Name = "t";
        var partition = asked.Partitions.Add();
        partition.PartitionIndex = moving;
        partition.Replicas = [topic.Partitions[moving].Leader, gone];
        using (var client = _nodes.Connect(_nodes.Running.First().NodeId))
        {
            client.Send(request, 0);
        }

        await Wait.UntilAsync(() => Sum("partitions.reassigning") == 1);
        Assert.Equal(0, Sum("partitions.under.replicated"));
        Assert.All(_looks.Values, look => Assert.Equal(PartitionsCount / 3, Of(look, "partitions.offline")));
    }

    private void Create(string name, short replicasCount, int inSyncMin)
    {
        var request = new CreateTopicsRequest();
        var topic = request.Topics.Add();
        topic.Name = name;
        topic.NumPartitions = PartitionsCount;
        topic.ReplicationFactor = replicasCount;
        var config = topic.Configs.Add();
        config.Name = "min.insync.replicas";
        config.Value = $"{inSyncMin}";
        using var client = _nodes.Connect(1);
        Assert.Equal(ErrorCode.None, client.Send(request, 7).Topics[0].ErrorCode);
    }

    private async Task StopAsync(int id)
    {
        _looks.Remove(id, out var look);
        look!.Dispose();
        await _nodes.StopAsync(id);
    }

    private double Sum(string name) => _looks.Values.Sum(look => Of(look, name));

    private static double Of(Look look, string name) => look.Now($"fastlog.{name}{{}}");
}
