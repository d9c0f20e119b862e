using FastLog.Cluster.Configs;
using FastLog.Cluster.Partitions;
using FastLog.Cluster.Replication;
using FastLog.Configs;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Tests.Replication;

/// <summary>Broker 2 follows in epoch 5. Each batch has ten records.</summary>
public sealed class FollowerReplicaTests : IAsyncLifetime
{
    private const int Epoch = 5;

    private readonly LogDirectory _directory;
    private readonly PartitionLog _log;

    public FollowerReplicaTests()
    {
        _directory = LogDirectory.Open(
            "/data",
            new LogDirectoryOptions { ClusterId = "cluster", NodeId = 2, CommitJournalBytes = 0 },
            new SimulatedFileSystem(seed: 1),
            new ManualClock(),
            NullLogger.Instance);
        _log = _directory.CreateOrOpen(new TopicPartition("t", 0), Guid.NewGuid(), new LogConfig());
    }

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _directory.DisposeAsync().AsTask();

    [Theory]
    [InlineData(new[] { 4, 5, 5 }, 30)]
    [InlineData(new[] { 5, 6, 6 }, 10)]
    [InlineData(new[] { 5, 4, 5 }, 10)]
    [InlineData(new[] { 6 }, 0)]
    public void Batches_that_a_deposed_leader_has_overwritten_while_it_sent_are_left_out(int[] epochs, long endOffset)
    {
        Answer(Follow(), new() { Records = new RecordsField(Batches(epochs)) });

        Assert.Equal(endOffset, _log.LogEndOffset);
    }

    [Fact]
    public void An_epoch_that_goes_back_is_taken_only_when_the_leader_sends_it_again()
    {
        var follower = Follow();
        Answer(follower, new() { Records = new RecordsField(Batches([5])) });
        var earlier = new RecordsField(TestBatches.Stored(TestBatches.Make(10), baseOffset: 10, leaderEpoch: 4));

        Answer(follower, new() { Records = earlier });
        Assert.Equal(10, _log.LogEndOffset);

        Answer(follower, new() { Records = earlier });
        Assert.Equal(20, _log.LogEndOffset);
    }

    [Fact]
    public void Nobody_waits_for_the_offset_at_which_the_log_began_anew()
    {
        var follower = Follow();
        follower.OnLeaderOffsets(leaderStart: 1_000, leaderEnd: 2_000);

        // So the fetcher does after an append that failed.
        var barrier = new CommitBarrier(BackgroundWork.OnPool);
        barrier.Add(follower.Partition, _log.LogEndOffset);

        Assert.Equal(1_000, _log.LogEndOffset);
        Assert.True(barrier.WhenCommitted().IsCompleted);
    }

    [Fact]
    public async Task A_flush_that_is_told_of_after_a_cut_commits_nothing_that_was_cut()
    {
        _log.Append(TestBatches.Sequence(Batches([3, 3, 3])), AppendOrigin.Replication, leaderEpoch: -1);
        await Wait.UntilAsync(() => _log.DurableEndOffset == 30);
        var follower = Follow();
        var diverging = new FetchResponse.PartitionData { HighWatermark = 200 };
        (diverging.DivergingEpoch.Epoch, diverging.DivergingEpoch.EndOffset) = (3, 10);

        Answer(follower, diverging);
        follower.OnDurableEndAdvanced(_log, 30);
        Assert.Equal(0, follower.Partition.HighWatermark);

        Answer(follower, new() { HighWatermark = 200 });
        follower.OnDurableEndAdvanced(_log, 30);
        Assert.Equal(10, follower.Partition.HighWatermark);
    }

    private static byte[] Batches(int[] epochs) =>
        [.. epochs.SelectMany((epoch, index) => TestBatches.Stored(TestBatches.Make(10), index * 10, epoch))];

    private void Answer(FollowerReplica follower, FetchResponse.PartitionData data) =>
        follower.OnAnswer(new FetchAsk(Epoch, _log.LogEndOffset, _log.LatestEpoch, _log.LogStartOffset), data);

    private FollowerReplica Follow()
    {
        var image = new PartitionImage
        {
            Replicas = [1, 2],
            Isr = [1],
            Leader = 1,
            LeaderEpoch = Epoch,
            PartitionEpoch = 0,
        };
        var settings = LiveBrokerConfig.Defaults.In(MetadataImage.Empty("cluster")).TopicDefaults;

        // A follower asks for no change of the in-sync replicas.
        var context = new ReplicationContext(
            nodeId: 2, () => 1, () => new ReplicationConfig(), _ => default, isrChanges: null!, new ManualClock());
        return new FollowerReplica(
            new Replica("t", _log.TopicId, 0, _log, image, settings), context, NullLogger.Instance);
    }
}
