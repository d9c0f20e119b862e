using FastLog.Metadata.Images;
using FastLog.Replication.Partitions;

namespace FastLog.Cluster;

/// <summary>How well partitions are, counted when somebody asks.</summary>
internal sealed class ClusterHealth
{
    private readonly ClusterNode _node;

    public ClusterHealth(ClusterNode node) => _node = node;

    /// <summary>Partitions led here.</summary>
    public int LedCount => _node.Replicas.Partitions.Count();

    /// <summary>Those with fewer replicas in sync than they are to have. One that is only just coming is not
    /// missed.</summary>
    public int UnderReplicatedCount => _node.Replicas.Partitions.Count(IsUnderReplicated);

    /// <summary>Those that refuse acks=all.</summary>
    public int UnderMinIsrCount => _node.Replicas.Partitions.Count(partition => !partition.HasEnoughInSyncReplicas);

    /// <summary>Those that would refuse it with one in-sync replica less.</summary>
    public int AtMinIsrCount => _node.Replicas.Partitions.Count(IsAtMinIsr);

    /// <summary>Those on their way to other brokers.</summary>
    public int ReassigningCount => _node.Replicas.Partitions.Count(partition =>
        partition.Replica.Image.AddingReplicas.Length + partition.Replica.Image.RemovingReplicas.Length > 0);

    /// <summary>Partitions of the cluster that cannot be used: nobody leads them, or their log failed here.</summary>
    public int OfflineCount => Count((topic, index) =>
    {
        var leader = topic.Partitions[index].Leader;
        return leader == _node.NodeId
            ? _node.Replicas.Find(topic.Id, index) is not { Failure: Protocol.ErrorCode.None }
            : leader == PartitionImage.NoLeader;
    });

    /// <summary>Partitions of the cluster that another replica leads than the first.</summary>
    public int NotPreferredCount => Count((topic, index) =>
        topic.Partitions[index] is var partition
        && partition.Leader != PartitionImage.NoLeader && partition.Leader != partition.Replicas[0]);

    /// <summary>Replicas of this broker in a log directory that is not online.</summary>
    public int OfflineReplicasCount => _node.Image.FindBroker(_node.NodeId) is { } broker
        ? Count((topic, index) => topic.Partitions[index] is var partition
            && partition.HasReplica(broker.Id) && !broker.HasOnlineDirectory(partition.DirectoryOf(broker.Id)))
        : 0;

    /// <summary>How often a replica of this broker was found damaged or gone.</summary>
    public long DamagedReplicasCount => _node.Replicas.DamagedCount;

    /// <summary>How often a partition of the cluster got another leader.</summary>
    public long ElectionsCount => _node.Elections.All;

    /// <summary>How often that was one that may lack acknowledged records.</summary>
    public long UncleanElectionsCount => _node.Elections.Unclean;

    public static bool IsUnderReplicated(Partition partition) =>
        partition.InSyncReplicasCount < partition.ReplicasCount - partition.Replica.Image.AddingReplicas.Length;

    public static bool IsAtMinIsr(Partition partition) =>
        partition.InSyncReplicasCount == partition.Replica.Image.InSyncCountMin(partition.Settings.InsyncReplicasMin);

    private int Count(Func<TopicImage, int, bool> isCounted) =>
        _node.Image.AllPartitions().Count(each => isCounted(each.Topic, each.Index));
}
