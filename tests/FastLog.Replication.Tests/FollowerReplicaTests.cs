using FastLog.Configs;
using FastLog.Metadata.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Replication.Tests;

/// <summary>Broker 2 follows in epoch 5. Each batch has ten records.</summary>
public sealed class FollowerReplicaTests : IAsyncLifetime
{
    private const int Epoch = 5;

    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly LogDirectory _directory;
    private readonly PartitionLog _log;
    private Ailments _ailments = Ailments.None;
    private ReplicationContext? _context;
    private bool _isCompacted;

    public FollowerReplicaTests()
    {
        _directory = LogDirectory.Open(
            "/data",
            new LogDirectoryOptions { ClusterId = "cluster", NodeId = 2, CommitJournalBytes = 0 },
            _files,
            new ManualClock(),
            NullLogger.Instance);
        _log = _directory.CreateOrOpen(new TopicPartition("t", 0), Guid.NewGuid(), new LogConfig());
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _directory.DisposeAsync();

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
    public void A_replica_whose_directory_failed_while_it_led_does_not_fetch_from_its_successor()
    {
        var retryAtMs = long.MaxValue;
        Assert.NotNull(Follow().Next(nowMs: 0, ref retryAtMs));

        _log.Set.Home.Fail(new IOException("the disk is gone"));

        Assert.Null(Follow().Next(nowMs: 0, ref retryAtMs));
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

    [Theory]
    [InlineData(true, new[] { 5, 15 }, true)]
    [InlineData(false, new[] { 0, 15 }, true)]
    [InlineData(true, new[] { 0, 10 }, false)]
    public void Copied_gaps_are_remembered_whatever_the_policy_is(bool isCompacted, int[] offsets, bool hasGaps)
    {
        _isCompacted = isCompacted;
        byte[] batches = [.. offsets.SelectMany(offset => TestBatches.Stored(TestBatches.Make(10), offset, Epoch))];

        Answer(Follow(), new() { Records = new RecordsField(batches) });

        Assert.Equal((offsets[^1] + 10, hasGaps), (_log.LogEndOffset, _log.MayHaveGaps));
    }

    [Fact]
    public void Nobody_waits_for_the_offset_at_which_the_log_began_anew()
    {
        var follower = Follow();
        follower.OnLeaderOffsets(leaderStart: 1_000, leaderEnd: 2_000);

        // So the fetcher does after an append that failed.
        var barrier = new CommitBarrier(onCommitted: () => { });
        barrier.Add(follower, _log.LogEndOffset);

        Assert.Equal(1_000, _log.LogEndOffset);
        Assert.False(barrier.TryWait(ticket: null));
    }

    [Fact]
    public async Task A_flush_that_is_told_of_after_a_cut_commits_nothing_that_was_cut()
    {
        await HaveThreeBatchesAsync();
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

    [Theory]
    [InlineData(-1, 30)]
    [InlineData(3, 30)]
    [InlineData(4, 10)]
    public async Task Committed_records_are_cut_only_after_an_unclean_election_and_are_kept_aside(
        int uncleanEpoch, long endOffset)
    {
        await HaveThreeBatchesAsync();
        var follower = Follow(highWatermark: 20, uncleanEpoch);
        var diverging = new FetchResponse.PartitionData();
        (diverging.DivergingEpoch.Epoch, diverging.DivergingEpoch.EndOffset) = (3, 10);

        Answer(follower, diverging);

        Assert.Equal((endOffset, endOffset == 30), (_log.LogEndOffset, follower.RefusesLeader));
        var strays = _files.ListDirectories("/data").Where(name => name.EndsWith("-stray", StringComparison.Ordinal));
        Assert.Equal(
            endOffset == 30 ? [] : [Batches([3, 3, 3]).Length],
            strays.Select(name => _files.FileLength($"/data/{name}/00000000000000000000.log")));
    }

    [Theory]
    [InlineData(CopyAge.Older, 0, 10)]
    [InlineData(CopyAge.MaybeOlder, 20, 10)]
    [InlineData(CopyAge.MaybeOlder, 19, 30)]
    [InlineData(CopyAge.Current, 30, 30)]
    public async Task An_older_copy_gives_way_and_a_short_log_only_to_a_leader_that_has_committed_as_far(
        CopyAge age, long leaderHighWatermark, long endOffset)
    {
        await HaveThreeBatchesAsync();
        _log.Damage.NoteAge(age);
        var follower = Follow(highWatermark: 20);
        var diverging = new FetchResponse.PartitionData { HighWatermark = leaderHighWatermark };
        (diverging.DivergingEpoch.Epoch, diverging.DivergingEpoch.EndOffset) = (3, 10);

        Answer(follower, diverging);

        Assert.Equal((endOffset, endOffset == 30), (_log.LogEndOffset, follower.RefusesLeader));
        Assert.Equal(
            endOffset < 30,
            _files.ListDirectories("/data").Any(name => name.EndsWith("-stray", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task An_older_copy_is_in_doubt_until_it_has_matched_its_leader()
    {
        await HaveThreeBatchesAsync();
        _log.Damage.NoteAge(CopyAge.Older);
        var follower = Follow(highWatermark: 50);
        Assert.True(follower.Partition.IsInDoubt);

        Answer(follower, new() { HighWatermark = 50 });

        Assert.False(follower.Partition.IsInDoubt);
    }

    [Theory]
    [InlineData(true, 4, -1, 0)]
    [InlineData(true, 4, 30, 0)]
    [InlineData(true, 4, 20, 1)]
    [InlineData(true, 5, -1, 1)]
    [InlineData(false, 4, -1, 1)]
    public async Task What_a_reversed_mirror_copies_anew_is_kept_aside_and_is_no_loss(
        bool isCompacted, int uncleanEpoch, long switchOffset, long lossesCount)
    {
        _isCompacted = isCompacted;
        await HaveThreeBatchesAsync();
        var follower = Follow(highWatermark: 30, uncleanEpoch);
        var topic = new TopicMirror(Guid.NewGuid(), "source", Guid.Empty) { SwitchedCount = switchOffset < 0 ? 0 : 1 };
        follower.Replica.Mirror = topic.With(0, new() { CutOffset = 30, CutEpoch = 4, SwitchOffset = switchOffset });

        follower.OnLeaderOffsets(leaderStart: 0, leaderEnd: 0);

        Assert.Equal((0L, lossesCount), (_log.LogEndOffset, _context!.UncleanTruncationsCount));
        Assert.Single(_files.ListDirectories("/data"), name => name.EndsWith("-stray", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_leader_whose_log_ends_below_what_is_committed_is_not_fetched_from()
    {
        await HaveThreeBatchesAsync();
        var follower = Follow(highWatermark: 30);

        follower.OnLeaderOffsets(leaderStart: 0, leaderEnd: 0);

        var retryAtMs = long.MaxValue;
        Assert.Equal((30, null), (_log.LogEndOffset, follower.Next(nowMs: 100_000, ref retryAtMs)));
    }

    [Fact]
    public async Task A_log_that_ends_among_removed_tombstones_is_copied_anew_once()
    {
        _isCompacted = true;
        await HaveThreeBatchesAsync();
        var follower = Follow(highWatermark: 30);

        Answer(follower, new() { TombstonesGoneBelow = 30, LogStartOffset = 0 });
        Assert.Equal(30, _log.LogEndOffset);

        Answer(follower, new() { TombstonesGoneBelow = 31, LogStartOffset = 0 });
        Assert.Equal(0, _log.LogEndOffset);

        Answer(follower, new() { TombstonesGoneBelow = 31, Records = new RecordsField(Batches([3])) });
        Answer(follower, new() { TombstonesGoneBelow = 31 });
        Assert.Equal((10, 31), (_log.LogEndOffset, _log.Compaction.TombstonesGoneBelow));

        // The next leader has removed no more, so the copy goes on.
        Answer(Follow(), new() { TombstonesGoneBelow = 31 });
        Assert.Equal(10, _log.LogEndOffset);
    }

    [Theory]
    [InlineData(false, false, false)]
    [InlineData(true, false, true)]
    [InlineData(true, true, false)]
    public void A_log_that_is_not_synced_is_fetched_for_only_ahead_and_not_on_a_slow_disk(
        bool isAhead, bool isDiskSlow, bool asks)
    {
        _ailments = isDiskSlow ? new Ailments([new(2, AilmentKind.SlowDisk)]) : Ailments.None;
        var follower = Follow();
        using var keptFromFlusher = OneCommit.Begin();
        Answer(follower, new() { Records = new RecordsField(Batches([5])) });

        var retryAtMs = long.MaxValue;
        var ask = follower.Next(nowMs: 0, ref retryAtMs, isAhead);

        Assert.Equal(asks ? new FetchAsk(Epoch, 10, Epoch, 0, DurableOffset: 0) : null, ask);
        Assert.Equal(asks, retryAtMs == long.MaxValue);
    }

    [Fact]
    public void An_answer_that_is_put_off_until_the_sync_releases_no_tombstones()
    {
        _isCompacted = true;
        var follower = Follow();
        using var keptFromFlusher = OneCommit.Begin();
        _log.Append(TestBatches.Sequence(Batches([3])), AppendOrigin.Replication, leaderEpoch: -1);
        var goneBelow = _log.Compaction.TombstonesGoneBelow;

        follower.OnAnswer(
            new FetchAsk(Epoch, 10, 3, 0, CleanedOffset: 0, DurableOffset: 0), new() { TombstonesGoneBelow = 31 });

        Assert.Equal((10, goneBelow), (_log.LogEndOffset, _log.Compaction.TombstonesGoneBelow));
    }

    [Fact]
    public async Task A_cut_tells_of_the_sync_before_it_if_the_flusher_has_not_yet()
    {
        var follower = Follow();
        _log.Listener = null;
        var barrier = new CommitBarrier(onCommitted: () => { });
        barrier.Add(follower, endOffset: 30);
        Assert.True(barrier.TryWait(ticket: null));
        var sync = barrier.WhenCommitted();
        await HaveThreeBatchesAsync();
        Assert.False(sync.IsCompleted);
        var diverging = new FetchResponse.PartitionData();
        (diverging.DivergingEpoch.Epoch, diverging.DivergingEpoch.EndOffset) = (3, 10);

        Answer(follower, diverging);

        Assert.Equal(10, _log.LogEndOffset);
        await Wait.UntilAsync(() => sync.IsCompleted);
    }

    [Fact]
    public async Task A_replica_that_is_in_sync_again_reports_no_lost_end()
    {
        await HaveThreeBatchesAsync();
        var follower = Follow(highWatermark: 50);
        follower.OnImage();
        Assert.Equal(50, follower.Replica.LostEndOffset);

        follower.Replica.Update(follower.Replica.Image with { Isr = [1, 2] });
        follower.OnImage();

        Assert.Equal(-1, follower.Replica.LostEndOffset);
    }

    [Theory]
    [InlineData(Epoch, true)]
    [InlineData(Epoch + 1, false)]
    public void An_election_gives_a_stalled_repair_a_new_chance(int leaderEpoch, bool isStalled)
    {
        _log.Damage.Note(0);
        var replica = Follow().Replica;
        replica.Note(RepairNews.Stalled);

        replica.Update(replica.Image with { LeaderEpoch = leaderEpoch });

        Assert.Equal(isStalled, replica.Condition.State == ReplicaState.Waiting);
    }

    private static byte[] Batches(int[] epochs) =>
        [.. epochs.SelectMany((epoch, index) => TestBatches.Stored(TestBatches.Make(10), index * 10, epoch))];

    private void Answer(FollowerReplica follower, FetchResponse.PartitionData data) =>
        follower.OnAnswer(new FetchAsk(Epoch, _log.LogEndOffset, _log.LatestEpoch, _log.LogStartOffset, 0), data);

    private Task HaveThreeBatchesAsync()
    {
        _log.Append(TestBatches.Sequence(Batches([3, 3, 3])), AppendOrigin.Replication, leaderEpoch: -1);
        return Wait.UntilAsync(() => _log.DurableEndOffset == 30);
    }

    private FollowerReplica Follow(long highWatermark = 0, int uncleanEpoch = -1)
    {
        var image = new PartitionImage
        {
            Replicas = [1, 2],
            Isr = [1],
            Leader = 1,
            LeaderEpoch = Epoch,
            PartitionEpoch = 0,
            UncleanEpoch = uncleanEpoch,
        };
        var settings = LiveBrokerConfig.Defaults.In(MetadataImage.Empty("cluster")).TopicDefaults with
        {
            IsCompacted = _isCompacted,
        };

        // A follower asks for no change of the in-sync replicas.
        _context = new ReplicationContext(
            nodeId: 2, () => 1, () => new ReplicationConfig(), _ => default, isrChanges: null!, new ManualClock())
        {
            Ailments = _ailments,
        };
        return new FollowerReplica(
            new Replica("t", _log.TopicId, 0, _log, image, settings, highWatermark), _context, NullLogger.Instance);
    }
}
