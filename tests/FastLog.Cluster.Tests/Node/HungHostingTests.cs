using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Cluster.Tests.Node;

/// <summary>A data disk hangs while replicas come, go, move and change roles. The metadata lies in /a.</summary>
[Trait("Speed", "Slow")]
public sealed class HungHostingTests
{
    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly TestNode _test;

    public HungHostingTests() => _test = new TestNode(_files, "/a", "/b", "/c");

    private ReplicaRegistry Replicas => _test.Node.Replicas;

    [Fact]
    public async Task New_replicas_avoid_the_disk_and_the_one_that_met_it_starts_with_the_newest_image()
    {
        await _test.Start();
        using (new HungPath(_files, "/b"))
        {
            Assert.Equal(ErrorCode.None, await _test.Create("t", 3));
            Assert.Equal(ErrorCode.NotLeaderOrFollower, Replicas.WhyMissing("t", 1));
            Assert.True(await _test.Produce("t", 2));
            Assert.Equal(ErrorCode.None, await _test.Create("later", 6));
            Assert.All(Enumerable.Range(0, 6), index => Assert.NotNull(Replicas.Find("later", index)));
            await _test.Configure("t", "flush.messages", "7");
            await Elect(-1);
            await Elect(1);
        }

        var partition = await WhenLed();
        Assert.Equal((2, 7L), (partition.LeaderEpoch, partition.Log.Config.FlushMessages));
        await _test.Stop();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_name_is_used_on_another_disk_before_the_old_log_is_deleted(bool crashes)
    {
        await StartWithRecord();
        using (new HungPath(_files, "/b"))
        {
            Assert.Equal(ErrorCode.None, await _test.Delete("t"));
            Assert.Equal(ErrorCode.None, await _test.Create("t", 3));
            Assert.True(await _test.Produce("t", 1) && await _test.Produce("t", 1));
            _files.Fault = (_, _) => crashes ? DiskException.InputOutputError : 0;
        }

        await _test.Stop();
        _files.Fault = null;
        _files.Crash(0);
        await _test.Start();

        Assert.Equal(2, (await WhenLed()).HighWatermark);
        Assert.False(_files.DirectoryExists("/b/t-1"));
        await _test.Stop();
    }

    [Fact]
    public async Task A_replica_that_is_reassigned_away_and_back_gets_a_new_log()
    {
        await StartWithRecord();
        using (var hung = new HungPath(_files, "/b"))
        {
            await Assign(2);
            await hung.Reached;
            await Assign(1);
            await Assign(2);
            await Assign(1);
        }

        Assert.Equal(0, (await WhenLed()).Log.LogEndOffset);
        Assert.True(await _test.Produce("t", 1));
        await _test.Restart();
        Assert.Equal(1, (await WhenLed()).HighWatermark);
        await _test.Stop();

        Task Assign(int brokerId) => _test.Append(new PartitionChangeRecord
        {
            TopicId = _test.Image.FindTopic("t")!.Id,
            PartitionId = 1,
            Leader = brokerId,
            Replicas = [brokerId],
            Isr = [brokerId],
        });
    }

    [Fact]
    public async Task A_role_ends_at_once_and_the_next_waits_for_its_writes()
    {
        var before = await StartWithRecord();
        using (var hung = new HungPath(_files, "/b"))
        {
            _ = before.Log.Writes.RunAsync(DiskClass.Replica, () => before.Log.TruncateTo(0));
            await hung.Reached;
            await Elect(-1);
            Assert.Equal(ErrorCode.NotLeaderOrFollower, before.Failure);
            await Elect(1);
            Assert.Null(Replicas.FindReadable("t", 1));
        }

        var after = await WhenLed();
        Assert.Equal((2, 0L), (after.LeaderEpoch, after.HighWatermark));
        await _test.Stop();
    }

    [Fact]
    public async Task A_move_from_the_disk_holds_no_move_between_others()
    {
        var stuck = await StartWithRecord();
        var (other, destination) = (Replicas.Find("t", 0)!, _test.Node.LogDirectories[2]);
        using (var hung = new HungPath(_files, "/b"))
        {
            _ = _test.Node.MoveReplicaAsync(stuck.Log.Partition, destination);
            await hung.Reached;
            Assert.Equal(ErrorCode.None, await _test.Node.MoveReplicaAsync(other.Log.Partition, destination));
            await Wait.UntilAsync(() => other.Disk == destination.Disk);

            // The thread that hangs in the move is the destination's, and that disk must not look slow for it.
            _ = stuck.Disk.RunAsync(DiskClass.Maintenance, () => _files.SpaceOf("/b"));
            await Wait.UntilAsync(stuck.Disk.StandsStill);
            Assert.False(destination.Disk.StandsStill());
        }

        await Wait.UntilAsync(() => stuck.Disk == destination.Disk);
        await _test.Stop();
    }

    [Fact]
    public async Task A_move_behind_a_hanging_checkpoint_of_its_source_does_not_age_its_destination()
    {
        var stuck = await StartWithRecord();
        var (source, destination) = (_test.Node.LogDirectories[1], _test.Node.LogDirectories[2]);
        using (var hung = new HungPath(_files, "/b/replication-offset-checkpoint"))
        {
            _ = source.Disk.RunAsync(DiskClass.Maintenance, () => source.CheckpointHighWatermarks([]));
            await hung.Reached;
            await _test.Node.MoveReplicaAsync(stuck.Log.Partition, destination);

            await Wait.UntilAsync(() => source.Disk.Progress.Oldest.Age > 2 * DiskExecutor.HangingTime);
            Assert.False(destination.Disk.StandsStill());
        }

        await Wait.UntilAsync(() => stuck.Disk == destination.Disk);
        await _test.Stop();
    }

    [Fact]
    public async Task A_topic_that_is_made_again_while_its_copy_takes_its_place_has_nothing_of_it()
    {
        var before = await StartWithRecord();
        using (var hung = new HungPath(_files, "/b/t-1", onlyCall: "rename"))
        {
            await _test.Node.MoveReplicaAsync(before.Log.Partition, _test.Node.LogDirectories[2]);
            await hung.Reached;
            Assert.Equal(ErrorCode.None, await _test.Delete("t"));
            Assert.Equal(ErrorCode.None, await _test.Create("t", 3));
        }

        Assert.Equal(0, (await WhenLed()).Log.LogEndOffset);
        Assert.True(await _test.Produce("t", 1));
        await _test.Stop();
        Assert.Single(TestNode.PartitionDirectories(_files, _test.Directories), "t-1");
    }

    private async Task<Partition> StartWithRecord()
    {
        await _test.Start();
        await _test.Create("t", 3);
        Assert.True(await _test.Produce("t", 1));
        var partition = await WhenLed();
        Assert.Equal("/b/t-1", partition.Log.DirectoryPath);
        return partition;
    }

    private async Task<Partition> WhenLed()
    {
        await Wait.UntilAsync(() => Replicas.Find("t", 1) is not null);
        return Replicas.Find("t", 1)!;
    }

    private Task Elect(int leader) => _test.Append(
        new PartitionChangeRecord { TopicId = _test.Image.FindTopic("t")!.Id, PartitionId = 1, Leader = leader });
}
