using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Partitions;

namespace FastLog.Cluster.Tests.Node;

/// <summary>Clients are not told of a storage error because a topic goes or comes back.</summary>
public sealed class DeletedTopicErrorTests
{
    private readonly SimulatedFileSystem _files = new(seed: 1);
    private readonly TestNode _test;

    public DeletedTopicErrorTests() => _test = new TestNode(_files);

    private ReplicaRegistry Replicas => _test.Node.Replicas;

    [Fact]
    public async Task A_read_that_finds_its_log_closed_gets_the_error_of_the_partition()
    {
        var partition = await DeleteWithRecord();

        var read = partition.Read(0, 1 << 20, ReadIsolation.ReadUncommitted, atLeastOneBatch: true);

        Assert.Equal(ErrorCode.UnknownTopicOrPartition, read.Error);
        await _test.Stop();
    }

    [Fact]
    public async Task A_log_that_is_being_brought_back_is_not_led_yet()
    {
        var id = (await DeleteWithRecord()).Replica.TopicId;
        var (request, broker) = (new AlterDeletedTopicRequest { TopicId = id }, _test.Image.FindBroker(1)!);
        request.Partitions.Add().Replicas.Add(
            new() { BrokerId = 1, BrokerEpoch = broker.Epoch, DirectoryId = broker.LogDirectoryIds[0] });

        using (var hung = new HungPath(_files, "/data/t-0"))
        {
            Assert.Equal(ErrorCode.None, (await _test.Node.Controller.AlterDeletedTopicAsync(request)).ErrorCode);
            await hung.Reached;

            // While the restore itself is being applied, every missing replica counts as coming.
            await _test.Configure("t", "flush.messages", "7");
            await Wait.UntilAsync(() => _test.Image.FindTopic("t")?.Overrides.ContainsKey("flush.messages") == true);
            Assert.Equal(ErrorCode.NotLeaderOrFollower, Replicas.WhyMissing("t", 0));
        }

        await Wait.UntilAsync(() => Replicas.Find("t", 0)?.HighWatermark == 1);
        await _test.Stop();
    }

    private async Task<Partition> DeleteWithRecord()
    {
        await _test.Start();
        await _test.Create("t");
        Assert.True(await _test.Produce("t"));
        var partition = Replicas.Find("t", 0)!;
        Assert.Equal(ErrorCode.None, await _test.Delete("t"));
        await Wait.UntilAsync(() => _test.Node.LogDirectories[0].Kept.TopicIds.Contains(partition.Replica.TopicId));
        return partition;
    }
}
