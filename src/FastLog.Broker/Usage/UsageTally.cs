using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Usage;

/// <summary>
/// Counts the partitions of one produce or fetch. Requests name them topic by topic, so the meters are looked up once
/// for each topic, and the client's meter gets only the topic's sum. The default value counts nothing.
/// </summary>
internal struct UsageTally(UsageMeters meters, long nowMs, UsageClient client, UsageKind kind)
{
    private PartitionMeters? _partitions;
    private Guid _topicId;
    private (long Bytes, long Records, long Requests) _sum;

    public void Add(Partition partition, long bytes, long records) =>
        Add(partition.Replica.TopicId, partition.Index, bytes, records);

    public void Add(Guid topicId, int index, long bytes, long records)
    {
        if (meters is null)
        {
            return;
        }

        if (_partitions is null || topicId != _topicId)
        {
            End();
            (_topicId, _partitions) = (topicId, meters.PartitionsOf(kind, topicId));
        }

        _partitions.Of(index, nowMs).Add(nowMs, bytes, records);
        _sum = (_sum.Bytes + bytes, _sum.Records + records, _sum.Requests + 1);
    }

    /// <summary>Gives the client's meter what it has not got yet.</summary>
    public void End()
    {
        if (_partitions is not null)
        {
            meters.ClientMeterOf(kind, _topicId, client, nowMs).Add(nowMs, _sum.Bytes, _sum.Records, _sum.Requests);
            (_partitions, _sum) = (null, default);
        }
    }
}
