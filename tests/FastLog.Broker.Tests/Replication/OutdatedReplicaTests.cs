using FastLog.Broker.Tests.Harness;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;

namespace FastLog.Broker.Tests.Replication;

/// <summary>What a consumer without leader epochs is told of an offset that it may have from a newer leader.</summary>
public sealed class OutdatedReplicaTests : IAsyncLifetime
{
    private const long BeyondEnd = 50;

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private readonly List<ReplicaBroker> _brokers = [];

    public async ValueTask InitializeAsync()
    {
        var config = new ReplicationConfig { FetchWaitMsMax = 100, FetchBackoffMs = 50 };
        for (var id = 1; id <= 2; id++)
        {
            _brokers.Add(new ReplicaBroker(id, Path.Combine(_scratch.Path, $"{id}"), _controller, config));
        }

        _controller.Create("t", [1, 2]);
        await UntilToldAsync(brokerId: 1, ErrorCode.OffsetOutOfRange);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var broker in _brokers)
        {
            await broker.DisposeAsync();
        }

        _scratch.Dispose();
    }

    [Fact]
    public void A_leader_that_was_away_sends_it_to_look_for_the_leader_and_serves_other_offsets()
    {
        _brokers[0].Rivals = Rivals.Unknown;

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Fetch(brokerId: 1, BeyondEnd));
        Assert.Equal(ErrorCode.None, Fetch(brokerId: 1, offset: 0));
        Assert.Equal(ErrorCode.OffsetOutOfRange, Fetch(brokerId: 1, offset: -5));
    }

    [Fact]
    public async Task So_does_a_leader_while_a_follower_is_in_sync_and_does_not_fetch()
    {
        await _brokers[1].DisposeAsync();
        _brokers.RemoveAt(1);

        _controller.Elect("t", leader: 1, isr: [1, 2]);
        await UntilToldAsync(brokerId: 1, ErrorCode.NotLeaderOrFollower);

        _controller.Elect("t", leader: 1, isr: [1]);
        await UntilToldAsync(brokerId: 1, ErrorCode.OffsetOutOfRange);
    }

    [Fact]
    public async Task So_does_a_follower_unless_the_consumer_knows_the_leader_epoch()
    {
        await UntilToldAsync(brokerId: 2, ErrorCode.OffsetOutOfRange, _controller["t"].LeaderEpoch);

        Assert.Equal(ErrorCode.NotLeaderOrFollower, Fetch(brokerId: 2, BeyondEnd, rack: ""));
    }

    [Fact]
    public async Task A_follower_names_the_leader_as_the_preferred_replica_of_a_consumer_with_a_rack()
    {
        await UntilToldAsync(brokerId: 2, ErrorCode.OffsetOutOfRange, _controller["t"].LeaderEpoch);

        Assert.Equal((ErrorCode.None, 1), Ask(brokerId: 2, BeyondEnd, epoch: -1, "east"));
    }

    [Fact]
    public async Task A_leader_that_was_away_and_is_not_followed_tells_its_start_but_not_its_end()
    {
        const long Latest = -1, Earliest = -2;
        await _brokers[1].DisposeAsync();
        _brokers.RemoveAt(1);
        _controller.Elect("t", leader: 1, isr: [1, 2]);
        await UntilToldAsync(brokerId: 1, ErrorCode.NotLeaderOrFollower);
        Assert.Equal(ErrorCode.None, ListOffset(Latest));

        _brokers[0].Rivals = Rivals.Unknown;

        Assert.Equal((ErrorCode.None, ErrorCode.NotLeaderOrFollower), (ListOffset(Earliest), ListOffset(Latest)));
    }

    private ErrorCode ListOffset(long timestamp)
    {
        using var client = _brokers[0].Connect();
        var request = new ListOffsetsRequest { ReplicaId = -1 };
        var topic = request.Topics.Add();
        topic.Name = "t";
        topic.Partitions.Add().Timestamp = timestamp;
        return client.Send(request, 5).Topics[0].Partitions[0].ErrorCode;
    }

    private async Task UntilToldAsync(int brokerId, ErrorCode error, int epoch = -1)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (Fetch(brokerId, BeyondEnd, epoch) != error)
        {
            await Task.Delay(10, deadline.Token);
        }
    }

    private ErrorCode Fetch(int brokerId, long offset, int epoch = -1, string rack = "east") =>
        Ask(brokerId, offset, epoch, rack).Error;

    private (ErrorCode Error, int PreferredReplica) Ask(int brokerId, long offset, int epoch, string rack)
    {
        using var client = _brokers[brokerId - 1].Connect();
        var request = RecordRequests.Fetch().From("t", offset);
        (request.RackId, request.Topics[0].Partitions[0].CurrentLeaderEpoch) = (rack, epoch);
        var answer = client.Send(request, 11).Only();
        return (answer.ErrorCode, answer.PreferredReadReplica);
    }
}
