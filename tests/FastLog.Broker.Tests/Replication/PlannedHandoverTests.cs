using System.Net.Sockets;
using FastLog.Broker.Tests.Harness;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using FastLog.Testing.Brokers;

namespace FastLog.Broker.Tests.Replication;

/// <summary>Three whole nodes. A client writes to "t" with acks=1, and followers get its records half a second
/// late.</summary>
[Trait("Speed", "Slow")]
public sealed class PlannedHandoverTests : IAsyncLifetime
{
    private readonly FaultyFileSystem[] _disks = [new(), new(), new()];
    private readonly BrokerCluster _nodes;
    private long _lastOffset = -1;

    public PlannedHandoverTests() =>
        _nodes = new(3, PropertiesOf) { OptionsOf = id => new() { Files = _disks[id - 1] } };

    public async ValueTask InitializeAsync()
    {
        await _nodes.InitializeAsync();
        var request = new CreateTopicsRequest { TimeoutMs = 30_000 };
        var topic = request.Topics.Add();
        (topic.Name, topic.NumPartitions, topic.ReplicationFactor) = ("t", -1, -1);
        topic.Assignments.Add().BrokerIds.AddRange([1, 2]);
        using var client = Connect(3);
        Assert.Equal(ErrorCode.None, client.Send(request, 7).Topics[0].ErrorCode);
        await _nodes.AgreeAsync();
    }

    public ValueTask DisposeAsync()
    {
        _disks[0].Fault = null;
        return _nodes.DisposeAsync();
    }

    [Fact]
    public Task A_controlled_shutdown_loses_nothing() => AssertNoLossAsync(2, () => _nodes.StopAsync(1));

    // The first is completed by the controller, the second by the leader, the third by the balancing of leaders.
    [Theory]
    [InlineData(2)]
    [InlineData(3, 2)]
    [InlineData(2, 1)]
    public Task A_reassignment_loses_nothing(params int[] replicas) =>
        AssertNoLossAsync(replicas[0], () => Task.Run(() => Reassign(replicas)));

    [Fact]
    public Task A_preferred_election_loses_nothing() => AssertNoLossAsync(2, () => Task.Run(() =>
    {
        Reassign([2, 1]);
        using var client = Connect(3);
        Assert.Equal(ErrorCode.None, client.Send(new ElectLeadersRequest { TopicPartitions = null }, 2).ErrorCode);
    }));

    [Fact]
    public Task Stepping_back_from_a_full_disk_loses_nothing() => AssertNoLossAsync(2, () =>
    {
        _disks[0].Fault = (call, path) =>
            call == "statfs" || (call == "pwrite" && path.Contains("/t-0/", StringComparison.Ordinal))
                ? DiskException.OutOfSpace
                : 0;
        return Task.CompletedTask;
    });

    [Fact]
    public async Task A_leader_goes_on_when_the_processes_of_all_other_nodes_have_ended()
    {
        using var client = Connect(1);
        await Wait.UntilAsync(() => TryWrite(client));
        await Task.WhenAll(_nodes.StopAsync(2), _nodes.StopAsync(3));
        var partition = _nodes[1].Node.Replicas.FindReplica(new TopicPartition("t", 0))!.Leading!;
        await Wait.UntilAsync(() => !partition.IsFollowed || partition.InSyncReplicasCount == 1);

        Assert.True(await Task.Run(() => TryWrite(client)));
    }

    private static string[] PropertiesOf(int id) =>
    [
        "replica.fetch.min.bytes=1000000",
        "leader.imbalance.check.interval.seconds=3",
        $"controlled.shutdown.enable={(id == 1 ? "true" : "false")}",
    ];

    private async Task AssertNoLossAsync(int successorId, Func<Task> handOver)
    {
        using var toLeader = Connect(1);
        using var toSuccessor = Connect(successorId);
        await Wait.UntilAsync(() => TryWrite(toLeader) && _lastOffset >= 20);

        var handingOver = handOver();
        await Wait.UntilAsync(() => !TryWrite(toLeader) && TryWrite(toSuccessor));
        await handingOver;
    }

    // A successor that lacks a record gives its offset to another.
    private bool TryWrite(TestClient client)
    {
        try
        {
            if (client.TryProduce("t", TestBatches.Make(1), acks: 1) is not { ErrorCode: ErrorCode.None } answer)
            {
                return false;
            }

            Assert.True(answer.BaseOffset > _lastOffset, $"offsets {answer.BaseOffset} to {_lastOffset} are lost");
            _lastOffset = answer.BaseOffset;
            return true;
        }
        catch (Exception closed) when (closed is IOException or SocketException)
        {
            return false;
        }
    }

    private void Reassign(int[] replicas)
    {
        var request = new AlterPartitionReassignmentsRequest();
        var topic = request.Topics.Add();
        topic.Name = "t";
        topic.Partitions.Add().Replicas = [.. replicas];
        using var client = Connect(3);
        Assert.Equal(ErrorCode.None, client.Send(request, 0).Responses[0].Partitions[0].ErrorCode);
    }

    private TestClient Connect(int id) => new(_nodes[id].EndPoints[0].EndPoint);
}
