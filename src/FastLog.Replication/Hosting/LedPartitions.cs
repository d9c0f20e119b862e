using FastLog.Replication.Partitions;

namespace FastLog.Replication.Hosting;

/// <summary>The partitions of one topic that this broker leads. A request looks its topic up once, however many
/// partitions it names.</summary>
public readonly struct LedPartitions
{
    private readonly TopicReplicas? _replicas;

    internal LedPartitions(TopicReplicas? replicas) => _replicas = replicas;

    /// <summary>Null unless this broker leads that partition now.</summary>
    public Partition? Find(int index) => _replicas?.Find(index)?.Leading;
}
