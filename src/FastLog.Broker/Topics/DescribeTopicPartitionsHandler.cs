using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>
/// DescribeTopicPartitions: topics in order of their names, at most so many partitions an answer; the cursor says
/// where the next one goes on (KIP-966).
/// </summary>
/// <param name="broker">The broker.</param>
/// <param name="partitionsMax"><c>max.request.partition.size.limit</c>.</param>
internal sealed class DescribeTopicPartitionsHandler(IBrokerView broker, int partitionsMax)
    : RequestHandler<DescribeTopicPartitionsRequest, DescribeTopicPartitionsResponse>
{
    /// <inheritdoc cref="MetadataHandler.IsOutOfDate"/>
    public Func<bool> IsOutOfDate { get; init; } = () => false;

    internal override ValueTask<DescribeTopicPartitionsResponse> HandleAsync(
        RequestContext context, DescribeTopicPartitionsRequest request)
    {
        var response = new DescribeTopicPartitionsResponse { NextCursor = null };
        // As Kafka: a limit that makes no sense is the least that does.
        var left = Math.Max(Math.Min(request.ResponsePartitionLimit, partitionsMax), 1);
        if (request.Cursor is { PartitionIndex: < 0 })
        {
            foreach (var topic in request.Topics)
            {
                AddError(response, topic.Name, ErrorCode.InvalidRequest);
            }

            return ValueTask.FromResult(response);
        }

        var image = broker.Image;
        var isAll = request.Topics.Count == 0;
        foreach (var name in NamesFrom(request, image))
        {
            if (isAll && !context.MaySee(AclResourceType.Topic, name))
            {
                continue;
            }

            if (!isAll && context.Check(AclResourceType.Topic, name) is not ErrorCode.None and var refusal)
            {
                AddError(response, name, refusal);
                continue;
            }

            var first = name == request.Cursor?.TopicName ? request.Cursor.PartitionIndex : 0;
            if (left == 0)
            {
                response.NextCursor = CursorAt(name, first);
                break;
            }

            if (image.FindTopic(name) is not { } topic)
            {
                AddError(response, name, TopicNames.Check(name) is null
                    ? ErrorCode.UnknownTopicOrPartition
                    : ErrorCode.InvalidTopicException);
                continue;
            }

            var count = Math.Min(left, Math.Max(topic.PartitionsCount - first, 0));
            Describe(response.Topics.Add(), topic, image, context.Connection.ListenerName, first, count);
            left -= count;
            if (first + count < topic.PartitionsCount)
            {
                response.NextCursor = CursorAt(name, first + count);
                break;
            }
        }

        if (IsOutOfDate() && response.Topics.Any(topic => topic.ErrorCode == ErrorCode.UnknownTopicOrPartition))
        {
            // The topic may exist, and the client would take the error as final.
            context.Connection.Close(MetadataHandler.OutOfDateReason);
        }

        foreach (var entry in response.Topics)
        {
            if (entry.ErrorCode != ErrorCode.TopicAuthorizationFailed)
            {
                // Without being asked for: the request has no field for it.
                entry.TopicAuthorizedOperations = context.OperationsOn(AclResourceType.Topic, entry.Name!);
            }
        }

        return ValueTask.FromResult(response);
    }

    private static List<string> NamesFrom(DescribeTopicPartitionsRequest request, MetadataImage image)
    {
        var names = request.Topics.Count == 0
            ? image.Topics.Select(topic => topic.Name)
            : request.Topics.Select(topic => topic.Name).Distinct();
        return
        [
            .. names
                .Where(name => request.Cursor is null || string.CompareOrdinal(name, request.Cursor.TopicName) >= 0)
                .Order(StringComparer.Ordinal),
        ];
    }

    private static void Describe(
        DescribeTopicPartitionsResponse.DescribeTopicPartitionsResponseTopic entry,
        TopicImage topic,
        MetadataImage cluster,
        string listener,
        int first,
        int count)
    {
        entry.Name = topic.Name;
        entry.TopicId = topic.Id;
        entry.IsInternal = topic.IsInternal;
        for (var i = first; i < first + count; i++)
        {
            var image = topic.Partitions[i];
            var partition = entry.Partitions.Add();
            partition.PartitionIndex = i;
            // Unlike Metadata, this API has no error for a partition without a leader: the id says it.
            partition.LeaderId = ShownBrokers.Find(cluster, image.Leader, listener) is null
                ? PartitionImage.NoLeader
                : image.Leader;
            partition.LeaderEpoch = image.LeaderEpoch;
            partition.ReplicaNodes.AddRange(image.Replicas);
            partition.IsrNodes.AddRange(image.Isr);
            OfflineReplicas.AddTo(partition.OfflineReplicas, image, cluster);
            // As KIP-966 has it: who may lead at once, and who could before it crashed.
            var (former, doubted, _) = image.Succession;
            partition.EligibleLeaderReplicas =
                [.. image.EligibleLeaderReplicas.Union(former).Except(doubted).Except(image.Isr)];
            partition.LastKnownElr = [.. former.Length > 0 ? doubted : image.LastKnownElr];
        }
    }

    private static void AddError(DescribeTopicPartitionsResponse response, string name, ErrorCode error)
    {
        var entry = response.Topics.Add();
        entry.Name = name;
        entry.IsInternal = InternalTopics.IsInternal(name);
        entry.ErrorCode = error;
    }

    private static DescribeTopicPartitionsResponse.Cursor CursorAt(string topic, int partition) =>
        new() { TopicName = topic, PartitionIndex = partition };
}
