using FastLog.Cluster.Health;
using FastLog.Cluster.Tests.Node;
using FastLog.Metadata.Images;
using FastLog.Protocol.Messages;
using FastLog.Raft.Quorum;
using FastLog.Storage;
using FastLog.Storage.Inspection;

namespace FastLog.Cluster.Tests.Recovery;

/// <summary>The disk that a single node left after three runs, with a record in each partition.</summary>
internal sealed record StoppedNode(SimulatedFileSystem Disk, MetadataImage Image)
{
    public const string Root = "/data";
    public const string Folder = Root + "/__cluster_metadata-0";
    public const string Segment = Folder + "/00000000000000000000.log";

    public static readonly string[] Properties =
    [
        $"log.dirs={Root}",
        "log.flush.journal.bytes=0",
        "metadata.max.retention.bytes=1",
        "node.id=1",
        "process.roles=broker,controller",
        "listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
        "controller.listener.names=CONTROLLER",
        "controller.quorum.bootstrap.servers=localhost:9093",
    ];

    public static async Task<StoppedNode> MakeAsync(bool isKilled = false, bool hasSnapshot = false)
    {
        var disk = WithoutReserve(new SimulatedFileSystem(seed: 1));
        var format = new StorageFormat
        {
            Config = TestNode.ConfigOf(Properties),
            ClusterId = "StoppedNodeAAAAAAAAAAA",
            Voters = InitialVoters.Standalone,
        };
        StorageFormatter.Format(format, disk, new ManualClock());
        var test = await StartAsync(disk);
        await test.Create("a", 1, KeyValuePair.Create("retention.ms", (string?)"999999999999"));
        await test.Create("b");
        await test.Restart();
        if (hasSnapshot)
        {
            await test.Node.Quorum.SnapshotAsync(
                new OffsetAndEpoch(test.Image.LastOffset + 1, test.Image.LastEpoch),
                MetadataCodec.Encode(ImageRecords.Of(test.Image)));
        }

        await test.Delete("b");
        await test.Create("b");
        await test.Append(new ProducerIdsRecord { BrokerId = 1, NextProducerId = 1000 });
        await test.Restart();
        await test.AddPartitions("a", 2);
        foreach (var (topic, index, _) in test.Image.AllPartitions())
        {
            Assert.True(await test.Produce(topic.Name, index));
        }

        var killed = disk.Copy(Root, isSyncedOnly: false);
        await test.Stop();
        return new StoppedNode(isKilled ? killed : disk, test.Image);
    }

    public static Task<TestNode> StartAsync(SimulatedFileSystem disk) =>
        new TestNode(disk) { Properties = Properties }.Start().WaitAsync(Wait.Limit);

    public SimulatedFileSystem CopyDisk() => WithoutReserve(Disk.Copy(Root, isSyncedOnly: false));

    public IEnumerable<int> BatchPositionsOf(string path)
    {
        using var batches = new BatchFileReader(Disk, path);
        while (batches.MoveNext())
        {
            yield return (int)batches.Position;
        }
    }

    /// <summary>Starts the node, which must be healthy, have every record, and use no id or epoch again.</summary>
    public async Task<MetadataImage> AssertServesAsync(SimulatedFileSystem disk)
    {
        var test = await StartAsync(disk);
        await using var node = test.Node;
        await Wait.UntilAsync(() => HealthReport.Of(NodeFacts.Read(node)).Status == HealthStatus.Ok);
        Assert.Equal((Image.ClusterId, Image.TopicsCount), (node.ClusterId, node.Image.TopicsCount));
        Assert.True(node.BrokerEpoch > Image.LastOffset && node.Quorum.Leader.Epoch > Image.LastEpoch);
        Assert.True(node.Image.NextProducerId >= Image.NextProducerId);
        foreach (var (topic, index, partition) in Image.AllPartitions())
        {
            var served = node.Replicas.Find(topic.Id, index);
            Assert.Equal(1, served?.HighWatermark);
            Assert.True(served!.LeaderEpoch >= partition.LeaderEpoch);
        }

        return node.Image;
    }

    // Filling the reserve's megabytes would take most of each start.
    private static SimulatedFileSystem WithoutReserve(SimulatedFileSystem disk)
    {
        disk.Fault = (_, path) => path.EndsWith(SpaceReserve.FileName) ? DiskException.InputOutputError : 0;
        return disk;
    }
}
