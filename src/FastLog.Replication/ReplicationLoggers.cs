namespace FastLog.Replication;

/// <summary>
/// Names of this room's loggers. Operators set levels and filter log lines by them, so they do not follow namespaces.
/// </summary>
public static class ReplicationLoggers
{
    public const string ReplicaStore = "FastLog.Cluster.ReplicaStore";
    public const string ReplicaRegistry = "FastLog.Cluster.ReplicaRegistry";
    public const string ReplicaMoves = "FastLog.Cluster.Partitions.ReplicaMoves";
    public const string AlterPartitionSender = "FastLog.Cluster.Replication.AlterPartitionSender";
    public const string ReplicaFetchers = "FastLog.Cluster.Replication.ReplicaFetchers";
    public const string Replicator = "FastLog.Cluster.Replication.Replicator";
}
