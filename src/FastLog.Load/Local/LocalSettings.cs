namespace FastLog.Load.Local;

/// <summary>The nodes that a local benchmark starts.</summary>
/// <param name="Folder">The nodes get a new folder inside this one.</param>
/// <param name="NodesCount">Also the number of replicas.</param>
/// <param name="SpaceGigabytes">The most disk space to use; null to go by the free space.</param>
/// <param name="WarmupTime">How long the nodes are loaded before the first measurement.</param>
internal sealed record LocalSettings(string Folder, int NodesCount, int? SpaceGigabytes, TimeSpan WarmupTime)
{
    /// <summary>How long the bare disk is written to. A user who shortens the warm-up wants a short run.</summary>
    public TimeSpan ProbeTime => WarmupTime / 8;
}
