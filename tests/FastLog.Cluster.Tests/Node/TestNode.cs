using System.Buffers;
using FastLog.Configs;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Raft.Log;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Cluster.Tests.Node;

/// <summary>A node on a simulated disk, started and stopped at will.</summary>
internal sealed class TestNode(SimulatedFileSystem files, params string[] directories)
{
    private ClusterNode? _node;

    public ClusterNode Node => _node ?? throw new InvalidOperationException("The node is not running.");

    public MetadataImage Image => Node.Image;

    public ILoggerFactory Loggers { get; init; } = NullLoggerFactory.Instance;

    public ManualClock Clock { get; private set; } = new();

    public IReadOnlyList<string> Properties { get; init; } = [];

    public IReadOnlyList<string> Directories { get; } = directories.Length == 0 ? ["/data"] : directories;

    public static BrokerConfig ConfigOf(params IEnumerable<string> properties) => BrokerConfig.Parse(
        ServerProperties.Empty.With(["listeners=PLAINTEXT://localhost:9092", .. properties]), "localhost").Config;

    public async Task<TestNode> Start()
    {
        // The simulated disk copies the whole journal at each crash.
        var config = ConfigOf(
            [$"log.dirs={string.Join(',', Directories)}", "log.flush.journal.bytes=1048576", .. Properties]);
        Clock = new ManualClock();
        var node = await ClusterNode.OpenAsync(config, files, Loggers, Clock);
        try
        {
            await node.JoinAsync(default);
            await node.ServeAsync(default);
        }
        catch
        {
            await node.DisposeAsync();
            throw;
        }

        _node = node;
        return this;
    }

    public Task Stop() => Node.StopAsync();

    public async Task Restart()
    {
        await Stop();
        await Start();
    }

    public async Task<ErrorCode> Create(string name, int partitions = 1, params KeyValuePair<string, string?>[] configs)
    {
        var results = await Node.Controller.CreateTopicsAsync(
            [new NewTopic { Name = name, PartitionsCount = partitions, Configs = configs }], validateOnly: false);
        return Assert.Single(results).Error;
    }

    public async Task<ErrorCode> Delete(string name) =>
        Assert.Single(await Node.Controller.DeleteTopicsAsync([new TopicReference(name, Guid.Empty)])).Error;

    public async Task<ErrorCode> AddPartitions(string name, int count) =>
        Assert.Single(await Node.Controller.CreatePartitionsAsync([new PartitionIncrease(name, count)], false)).Error;

    public Task Configure(string topic, string name, string? value)
    {
        var record = new Protocol.Messages.ConfigRecord
        {
            ResourceType = (sbyte)ConfigResourceType.Topic,
            ResourceName = topic,
            Name = name,
            Value = value,
        };
        return Append(record);
    }

    /// <summary>Appends a metadata record that no decision stands behind.</summary>
    public Task Append(IMetadataRecord record) =>
        Node.Quorum.AppendAsync(
            Node.Quorum.Leader.Epoch, MetadataCodec.Encode([new MetadataRecord(record, 0)]), mayUseReserve: true, CancellationToken.None).AsTask();

    /// <summary>Appends a record; true once it is durable, false if the partition failed.</summary>
    public async Task<bool> Produce(string topic, int partition = 0)
    {
        var found = Node.Replicas.Find(topic, partition);
        Assert.NotNull(found);
        var result = found.AppendAsLeader(new ReadOnlySequence<byte>(TestBatches.Make()));
        if (result.Error != AppendError.None)
        {
            return false;
        }
        var waiter = new TaskWaiter();
        return !found.TryWaitForHighWatermark(waiter, result.LastOffset + 1) || await waiter.Reached;
    }

    /// <summary>Names of the directories that partitions lie in, over all log directories.</summary>
    public static List<string> PartitionDirectories(SimulatedFileSystem files, IEnumerable<string> directories) =>
    [
        .. directories.SelectMany(files.ListDirectories)
            .Where(name => name is not ("__cluster_metadata-0" or LogDirectory.JournalGuardName))
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>What the metadata log on disk says, read anew.</summary>
    public MetadataImage ReadImage()
    {
        var publisher = new MetadataPublisher(Node.ClusterId, _ => { });
        var log = Node.LogDirectories[0].Find(MetadataLog.Partition)!;
        new LogReplay(log, publisher).RunTo(log.LogEndOffset);
        publisher.OnCaughtUp();
        return publisher.Current;
    }

    private sealed class TaskWaiter : IOffsetWaiter
    {
        private readonly TaskCompletionSource<bool> _source = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<bool> Reached => _source.Task;

        public void OnOffsetReached(Partition p) => _source.SetResult(true);

        public void OnPartitionFailed(Partition p, ErrorCode error) => _source.SetResult(false);
    }
}
