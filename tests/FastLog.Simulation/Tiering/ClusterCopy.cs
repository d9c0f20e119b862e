using FastLog.Raft.Log;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Tiering;

/// <summary>A cluster's metadata log and its brokers' disks at one moment, as snapshots have them.</summary>
internal sealed class ClusterCopy(BrokerCluster cluster)
{
    private readonly IReadOnlyList<CommittedBatch> _batches = cluster.Journal.Between(0, cluster.Journal.BatchesCount);
    private readonly List<SimulatedFileSystem> _disks =
        [.. cluster.Brokers.Select(broker => Copy(broker.Disk, new SimulatedFileSystem(0)))];

    /// <summary>Whether the store has grown past all logs of the copy.</summary>
    public Func<bool> IsOutdated { get; } = cluster.Tiers!.WhenStorePassesLogs();

    public void PutMetadataInto(BrokerCluster empty)
    {
        foreach (var batch in _batches)
        {
            while (empty.Journal.Leader.Epoch < batch.Epoch)
            {
                empty.Journal.Elect(empty.Controllers[0].Id);
            }

            empty.Journal.TryCommit(batch.Epoch, batch.Values);
        }
    }

    public void PutDisksInto(BrokerCluster empty)
    {
        foreach (var (disk, broker) in _disks.Zip(empty.Brokers))
        {
            Copy(disk, broker.Disk).SyncAll(BrokerMachine.Root);
            broker.Disk.SyncDirectory("/");
        }
    }

    private static SimulatedFileSystem Copy(SimulatedFileSystem source, SimulatedFileSystem target)
    {
        // Reading is no step towards a power cut.
        (var stepsToCrash, source.StepsToCrash) = (source.StepsToCrash, -1);
        CopyFolder(BrokerMachine.Root);
        source.StepsToCrash = stepsToCrash;
        return target;

        void CopyFolder(string folder)
        {
            target.CreateDirectory(folder);
            foreach (var file in source.ListFiles(folder).Select(name => Path.Combine(folder, name)))
            {
                target.WriteAll(file, source.ReadAll(file));
            }

            foreach (var name in source.ListDirectories(folder))
            {
                CopyFolder(Path.Combine(folder, name));
            }
        }
    }
}
