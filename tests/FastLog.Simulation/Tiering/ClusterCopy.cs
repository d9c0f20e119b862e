using FastLog.Metadata.Images;
using FastLog.Simulation.Brokers;

namespace FastLog.Simulation.Tiering;

/// <summary>The directories of a cluster's nodes at one moment, as snapshots of their disks have them.</summary>
internal sealed class ClusterCopy(BrokerCluster cluster)
{
    private readonly List<SimulatedFileSystem> _metadata = Copy(cluster.Controllers, NodeMachine.MetadataRoot);
    private readonly List<SimulatedFileSystem> _logs = Copy(cluster.Brokers, NodeMachine.Root);

    /// <summary>What was known to be committed then.</summary>
    public MetadataImage Image { get; } = cluster.Image;

    /// <summary>Whether the store has grown past all logs of the copy.</summary>
    public Func<bool> IsOutdated { get; } = cluster.Tiers!.WhenStorePassesLogs();

    /// <summary>Only the controllers get theirs back; the brokers fetch it from them.</summary>
    public void PutMetadataInto(BrokerCluster empty) => PutBack(_metadata, empty.Controllers, NodeMachine.MetadataRoot);

    public void PutDisksInto(BrokerCluster empty) => PutBack(_logs, empty.Brokers, NodeMachine.Root);

    private static List<SimulatedFileSystem> Copy(IEnumerable<NodeMachine> nodes, string path) =>
        [.. nodes.Select(node => node.Disk.Copy(path, isSyncedOnly: false))];

    private static void PutBack(List<SimulatedFileSystem> copies, IEnumerable<NodeMachine> nodes, string path)
    {
        foreach (var (copy, node) in copies.Zip(nodes))
        {
            node.Disk.PutBack(path, copy);
        }
    }
}
