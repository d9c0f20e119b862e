using FastLog.Broker.Requests;
using FastLog.Broker.Usage;
using FastLog.Protocol;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Producers;

/// <summary>
/// The one place where the batches of a produce are counted. The meters of <c>fastlog top</c> and the metrics with
/// Kafka's names get a sum for each topic from here. One thread uses it. The default value counts nothing.
/// </summary>
internal struct ProduceTally(ConnectionState state)
{
    private readonly TopicTraffic? _traffic = state.Traffic;
    private UsageTally _usage = state.Usage?.BeginTally(UsageKind.Written) ?? default;
    private string? _topic;
    private (long Batches, long Failed, long Bytes, long Records) _sum;

    /// <summary>A batch is in its log. A duplicate was there before, and counts only as traffic, as in Kafka.</summary>
    public void AddStored(Partition partition, long bytes, long records, bool isDuplicate)
    {
        AddTraffic(partition.Topic, failedCount: 0, bytes, records);
        if (!isDuplicate)
        {
            _usage.Add(partition, bytes, records);
        }
    }

    public void AddRefused(string topic, ErrorCode error)
    {
        // A client that comes to the wrong broker is no failure: every change of leader has some.
        if (error is not (ErrorCode.NotLeaderOrFollower or ErrorCode.UnknownTopicOrPartition
            or ErrorCode.UnknownTopicId))
        {
            AddTraffic(topic, failedCount: 1, bytes: 0, records: 0);
        }
    }

    /// <summary>Passes on what is left of the sums.</summary>
    public void End()
    {
        _usage.End();
        EndTopic();
    }

    private void AddTraffic(string topic, int failedCount, long bytes, long records)
    {
        if (_traffic is null)
        {
            return;
        }

        if (topic != _topic)
        {
            EndTopic();
            _topic = topic;
        }

        _sum = (_sum.Batches + 1, _sum.Failed + failedCount, _sum.Bytes + bytes, _sum.Records + records);
    }

    private void EndTopic()
    {
        if (_topic is not null)
        {
            _traffic!.CountProduce(_topic, _sum.Batches, _sum.Failed, _sum.Bytes, _sum.Records);
            (_topic, _sum) = (null, default);
        }
    }
}
