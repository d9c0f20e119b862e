namespace FastLog.Load.Local;

/// <summary>What <see cref="NodesProcess"/> reads, as one line of JSON, once the nodes are ready.</summary>
public sealed record StartedNodes(
    string BootstrapServers,
    int[] ProcessIds,
    string Folder,
    int SpaceGigabytes,
    BareDisk Disk,
    long HalfRateRetentionBytes);
