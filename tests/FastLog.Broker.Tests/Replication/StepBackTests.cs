using FastLog.Broker.Tests.Harness;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Three whole nodes with default timeouts. The active controller leads "t", and its disk falls ill.</summary>
[Trait("Speed", "Slow")]
public sealed class StepBackTests : IAsyncLifetime
{
    private readonly FaultyFileSystem[] _disks = [new(), new(), new()];
    private readonly ManualResetEventSlim _cured = new();
    private readonly BrokerCluster _nodes;
    private int _sickId;

    public StepBackTests() =>
        _nodes = new(3, _ => ["min.insync.replicas=2"]) { OptionsOf = id => new() { Files = _disks[id - 1] } };

    private int WellId => (_sickId % 3) + 1;

    private PartitionImage T => _nodes[WellId].Image.FindPartition("t", 0)!;

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeAsync();
        await Wait.UntilAsync(() => (_sickId = _nodes.ActiveId) != 0);
        var request = new CreateTopicsRequest { TimeoutMs = 30_000 };
        var topic = request.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", -1, -1);
        topic.Assignments.Add().BrokerIds.AddRange([_sickId, WellId, (WellId % 3) + 1]);
        using var client = Connect(_sickId);
        Assert.Equal(ErrorCode.None, client.Send(request, 7).Topics[0].ErrorCode);
        await _nodes.AgreeAsync();
        await Wait.UntilAsync(() => TryProduce(T.Leader) == ErrorCode.None);
    }

    public async ValueTask DisposeAsync()
    {
        Cure();
        await _nodes.DisposeAsync();
        _cured.Dispose();
    }

    [Fact]
    public async Task A_leader_with_a_full_disk_steps_back_and_returns_when_there_is_room()
    {
        _disks[_sickId - 1].Fault = (call, path) =>
            call == "statfs" || (call == "pwrite" && path.Contains("/t-0/", StringComparison.Ordinal))
                ? DiskException.OutOfSpace
                : 0;

        await Wait.UntilAsync(() => TryProduce(T.Leader) != ErrorCode.None || T.Leader != _sickId);

        await AssertStepsBackAndReturnsAsync("disk-full");
    }

    [Fact]
    public async Task A_leader_whose_syncs_hang_sends_its_producers_away_and_returns_when_they_end()
    {
        _disks[_sickId - 1].Fault = (call, _) =>
        {
            if (call is "fdatasync" or "fsync" or "syncfs")
            {
                _cured.Wait();
            }

            return 0;
        };

        Assert.Equal(ErrorCode.NotLeaderOrFollower, await Task.Run(() => TryProduce(_sickId)));

        await AssertStepsBackAndReturnsAsync("disk-slow");
    }

    private async Task AssertStepsBackAndReturnsAsync(string kind)
    {
        await Wait.UntilAsync(() => T.Leader != _sickId && !T.Isr.Contains(_sickId));
        await Wait.UntilAsync(() => TryProduce(T.Leader) == ErrorCode.None);
        await Wait.UntilAsync(() => Ailments().Contains((_sickId, kind)));

        Cure();

        await Wait.UntilAsync(() => T.Isr.Length == 3 && Ailments().Count == 0);
    }

    private List<(int NodeId, string Kind)> Ailments()
    {
        using var client = Connect(WellId);
        var response = client.Send(new DescribeClusterRequest { IncludeAilments = true }, 2);
        return [.. response.Ailments.Select(ailment => (ailment.NodeId, ailment.Kind))];
    }

    private void Cure()
    {
        Array.ForEach(_disks, disk => disk.Fault = null);
        _cured.Set();
    }

    private ErrorCode TryProduce(int id)
    {
        using var client = Connect(id);
        return client.TryProduce("t", TestBatches.Make()).ErrorCode;
    }

    private TestClient Connect(int id) => new(_nodes[id].EndPoints[0].EndPoint);
}
