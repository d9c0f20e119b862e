using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Client.Share;

/// <summary>Writes partitions and their acknowledgements into the two requests of a share session.</summary>
internal static class ShareRequests
{
    public static void AddPartitions(
        this ShareFetchRequest request,
        IReadOnlyList<SharePartition> partitions,
        Dictionary<SharePartition, PartitionAcknowledgements> acknowledgements)
    {
        foreach (var ofTopic in partitions.GroupBy(partition => partition.TopicId))
        {
            var topic = request.Topics.Add();
            topic.TopicId = ofTopic.Key;
            foreach (var partition in ofTopic)
            {
                var item = topic.Partitions.Add();
                item.PartitionIndex = partition.Index;
                foreach (var (first, last, type) in acknowledgements.GetValueOrDefault(partition)?.Batches() ?? [])
                {
                    var batch = item.AcknowledgementBatches.Add();
                    (batch.FirstOffset, batch.LastOffset) = (first, last);
                    batch.AcknowledgeTypes.Add(type);
                }
            }
        }
    }

    public static void AddPartitions(
        this ShareAcknowledgeRequest request, Dictionary<SharePartition, PartitionAcknowledgements> acknowledgements)
    {
        foreach (var ofTopic in acknowledgements.GroupBy(pair => pair.Key.TopicId))
        {
            var topic = request.Topics.Add();
            topic.TopicId = ofTopic.Key;
            foreach (var (partition, ofPartition) in ofTopic)
            {
                var item = topic.Partitions.Add();
                item.PartitionIndex = partition.Index;
                foreach (var (first, last, type) in ofPartition.Batches())
                {
                    var batch = item.AcknowledgementBatches.Add();
                    (batch.FirstOffset, batch.LastOffset) = (first, last);
                    batch.AcknowledgeTypes.Add(type);
                    request.IsRenewAck |= type == Acknowledgement.Renew;
                }
            }
        }
    }

    public static void Forget(this ShareFetchRequest request, IEnumerable<SharePartition> partitions)
    {
        foreach (var ofTopic in partitions.GroupBy(partition => partition.TopicId))
        {
            var topic = request.ForgottenTopicsData.Add();
            topic.TopicId = ofTopic.Key;
            topic.Partitions.AddRange(ofTopic.Select(partition => partition.Index));
        }
    }
}
