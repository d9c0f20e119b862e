using FastLog.Cluster.Health;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Broker.Tests.Replication;

/// <summary>What a served replica reports while nobody leads. It has ten records each of the epochs 0 and 1.</summary>
public sealed class TrustedEndTests : IAsyncLifetime
{
    private static readonly LogEnd FirstEnd = new(Epoch: 0, Offset: 10);
    private static readonly LogEnd LastEnd = new(Epoch: 1, Offset: 20);

    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly TestController _controller = new();
    private readonly ReplicaBroker _broker;

    public TrustedEndTests() => _broker = new ReplicaBroker(1, Path.Combine(_scratch.Path, "1"), _controller);

    private Replica Replica => _broker.Replicas.FindReplica(new("t", 0))!;

    public async ValueTask InitializeAsync()
    {
        _controller.Create("t", [1, 2]);
        await Wait.UntilAsync(() => _broker.Replicas.Find("t", 0) is not null);
        Append();
        _controller.Elect("t", leader: 1);
        Append();
    }

    public async ValueTask DisposeAsync()
    {
        await _broker.DisposeAsync();
        _scratch.Dispose();
    }

    [Fact]
    public async Task Contradicted_records_count_neither_in_an_election_nor_in_health()
    {
        await LoseLeaderAsync(holders: [2]);
        Assert.Equal((LastEnd, LastEnd), ReportedEnds());

        Replica.NoteContradiction(FirstEnd.Offset);

        Assert.Equal((FirstEnd, FirstEnd), ReportedEnds());
    }

    [Fact]
    public async Task A_hole_does_not_shorten_the_log()
    {
        await LoseLeaderAsync(holders: [1, 2]);

        Replica.NoteDamage(0);

        Assert.Equal((LastEnd, LastEnd), ReportedEnds());
    }

    [Fact]
    public async Task The_only_holder_does_not_look_shorter_than_a_lagging_replica_in_an_election()
    {
        LetControllerKnowDirectories();
        await LoseLeaderAsync(holders: [1]);

        Replica.NoteContradiction(FirstEnd.Offset);

        Assert.Equal((LastEnd, LastEnd), ReportedEnds());
    }

    [Fact]
    public async Task A_holder_that_another_can_replace_reports_its_trusted_end_once_it_is_known_to_be_lost()
    {
        LetControllerKnowDirectories();
        await LoseLeaderAsync(holders: [1, 2]);

        Replica.NoteContradiction(FirstEnd.Offset);
        Assert.Empty(Heartbeat().Replicas);

        _broker.Replicas.GiveUpDamaged();
        _controller.Change("t", change => change.Directories = [DirectoryIds.Lost, DirectoryIds.Unassigned]);
        Assert.Equal((FirstEnd, FirstEnd), ReportedEnds());
    }

    private void LetControllerKnowDirectories() => _controller.Decide(_ =>
    [
        new FeatureLevelRecord
        {
            Name = FeatureLevels.MetadataVersion,
            FeatureLevel = FeatureLevels.InitialMetadataVersion,
        },
    ]);

    private void Append() => Assert.Equal(
        AppendError.None,
        Replica.Log.Append(new(TestBatches.Make(10)), AppendOrigin.Client, Replica.Leading!.LeaderEpoch).Error);

    private Task LoseLeaderAsync(int[] holders)
    {
        _controller.Elect("t", PartitionImage.NoLeader, holders);
        return Wait.UntilAsync(() => Replica.Following is not null);
    }

    private BrokerHeartbeatRequest Heartbeat()
    {
        var heartbeat = new BrokerHeartbeatRequest();
        _broker.Replicator.AddReports(heartbeat);
        return heartbeat;
    }

    private (LogEnd InElection, LogEnd InHealth) ReportedEnds()
    {
        var report = Assert.Single(Heartbeat().Replicas);
        var troubled = Assert.Single(TroubledReplica.FindAll(_broker.NodeId, _controller.Image, _broker.Replicas));
        return (new(report.LastEpoch, report.EndOffset), troubled.End);
    }
}
