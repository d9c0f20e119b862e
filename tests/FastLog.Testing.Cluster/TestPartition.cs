using FastLog.Configs;
using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace FastLog.Testing.Cluster;

/// <summary>A partition on a real log whose durable end the test moves by hand, as a flusher would.</summary>
public sealed class TestPartition : IDisposable
{
    private readonly ScratchDirectory _scratch = new(isInMemory: true);
    private readonly LogDirectory _directory;

    /// <param name="isr">The replicas in sync; this broker is 1, and alone unless the test says otherwise.</param>
    public TestPartition(params int[] isr)
    {
        isr = isr.Length == 0 ? [1] : isr;
        var options = new LogDirectoryOptions
        {
            ClusterId = "TestClusterAAAAAAAAAAA",
            NodeId = 1,
            CommitJournalBytes = ScratchDirectory.SmallJournalBytes,
            SpaceReserveBytes = 0,
        };
        _directory = LogDirectory.Open(
            _scratch.Path, options, new PosixFileSystem(), TimeProvider.System, NullLogger.Instance);
        var id = Guid.NewGuid();
        var log = _directory.CreateOrOpen(new TopicPartition("t", 0), id, new LogConfig());
        var image = new PartitionImage { Replicas = isr, Isr = isr, Leader = 1, LeaderEpoch = 0, PartitionEpoch = 0 };
        var settings = new TopicConfig(BrokerConfigValues.Defaults, TopicImage.NoOverrides).Settings;
        Partition = new Partition(new Replica("t", id, 0, log, image, settings), NullLogger.Instance);
    }

    public Partition Partition { get; }

    public void MoveDurableEnd(long offset) => ((ILogListener)Partition).OnDurableEndAdvanced(Partition.Log, offset);

    public void FailLog() => ((ILogListener)Partition).OnFailed(Partition.Log, new DiskException("fdatasync", "x", 5));

    public void Dispose()
    {
        _directory.DisposeAsync().AsTask().GetAwaiter().GetResult();
        _scratch.Dispose();
    }
}
