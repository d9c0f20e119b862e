using FastLog.Broker.Authorization;
using FastLog.Broker.Coordinators;
using FastLog.Broker.Requests;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication;
using FastLog.Replication.Partitions;
using FastLog.Security.Authorization;
using FastLog.Storage;

namespace FastLog.Broker.Shares;

/// <summary>DescribeShareGroupOffsets: where share groups are in their partitions, and how much is left.</summary>
internal sealed class DescribeShareGroupOffsetsHandler(ShareService shares, Func<Rivals> rivals)
    : RequestHandler<DescribeShareGroupOffsetsRequest, DescribeShareGroupOffsetsResponse>
{
    private const int LeaderTimeoutMs = 5_000;

    internal override async ValueTask<DescribeShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, DescribeShareGroupOffsetsRequest request)
    {
        var response = new DescribeShareGroupOffsetsResponse();
        foreach (var asked in request.Groups)
        {
            var entry = response.Groups.Add();
            entry.GroupId = asked.GroupId;
            var known = context.Check(AclResourceType.Group, asked.GroupId) is not ErrorCode.None and var refusal
                ? new ShareTopicsAnswer { Error = refusal }
                : MayBeReplaced(asked.GroupId) ? new ShareTopicsAnswer { Error = ErrorCode.NotCoordinator }
                : await shares.Groups.TopicsOfAsync(asked.GroupId).ConfigureAwait(false);
            // As with OffsetFetch, a group that does not exist is one without offsets.
            if (known.Error is ErrorCode.None or ErrorCode.GroupIdNotFound)
            {
                await Task.WhenAll(Describe(context, asked, known.Topics, entry)).ConfigureAwait(false);
            }
            else
            {
                (entry.ErrorCode, entry.ErrorMessage) = (known.Error, known.Error.Message());
            }
        }

        return response;
    }

    private bool MayBeReplaced(string groupId) =>
        shares.Context.Node.Image.PartitionOf(InternalTopics.ConsumerOffsets, groupId) is { } kept
        && shares.Context.Node.Replicas.Find(InternalTopics.ConsumerOffsets, kept.Partition) is { } led
        && led.MayBeReplaced(rivals());

    private IEnumerable<Task> Describe(
        RequestContext context,
        DescribeShareGroupOffsetsRequest.RequestGroup asked,
        IReadOnlyList<ShareTopic> known,
        DescribeShareGroupOffsetsResponse.ResponseGroup group)
    {
        var image = shares.Context.Node.Image;
        var counts = known.Where(topic => !topic.IsDeleting).ToDictionary(t => t.Id, t => t.PartitionsCount);
        var wanted = asked.Topics?.Select(topic => (topic.TopicName, topic.Partitions.Distinct()))
            ?? counts.Keys.Select(image.FindTopic).OfType<TopicImage>()
                .Where(topic => context.MaySee(AclResourceType.Topic, topic.Name))
                .Select(topic => (topic.Name, Enumerable.Range(0, counts[topic.Id])));
        foreach (var (name, indexes) in wanted)
        {
            var refusal = context.Check(AclResourceType.Topic, name);
            var topic = refusal == ErrorCode.None ? image.FindTopic(name) : null;
            var topicEntry = group.Topics.Add();
            (topicEntry.TopicName, topicEntry.TopicId) = (name, topic?.Id ?? Guid.Empty);
            foreach (var index in indexes)
            {
                var entry = topicEntry.Partitions.Add();
                (entry.PartitionIndex, entry.ErrorCode) = (index, refusal);
                (entry.StartOffset, entry.LeaderEpoch) = (ShareState.NoOffset, -1);
                if (topic?.FindPartition(index) is not null && index < counts.GetValueOrDefault(topic.Id))
                {
                    yield return FillAsync(entry, asked.GroupId, topic);
                }
            }
        }
    }

    private async Task FillAsync(
        DescribeShareGroupOffsetsResponse.ResponsePartition entry, string groupId, TopicImage topic)
    {
        var index = entry.PartitionIndex;
        var summary = await shares.Store.SummarizeAsync(new(groupId, topic.Id, index)).ConfigureAwait(false);
        entry.ErrorCode = ShareGroups.ForClients(summary.Error);
        if (summary is { Error: ErrorCode.None, State.StartOffset: >= 0 })
        {
            (entry.StartOffset, entry.LeaderEpoch) = (summary.State.StartOffset, summary.State.LeaderEpoch);
            var end = await FindEndOffsetAsync(topic, index).ConfigureAwait(false);
            entry.Lag = end < 0 || summary.FinishedCount < 0
                ? -1
                : Math.Max(0, end - entry.StartOffset - summary.FinishedCount);
        }
    }

    /// <returns>The partition's high watermark; -1 when its leader does not tell.</returns>
    private Task<long> FindEndOffsetAsync(TopicImage topic, int index)
    {
        var asked = new ListOffsetsRequest.ListOffsetsTopic { Name = topic.Name };
        asked.Partitions.Add(new() { PartitionIndex = index, Timestamp = OffsetQueries.Latest });
        var question = new Question<ListOffsetsResponse, long>(
            () => Task.FromResult(shares.Context.Node.Replicas.Find(topic.Id, index)?.HighWatermark ?? -1),
            () => new ListOffsetsRequest { ReplicaId = -1, Topics = { asked } },
            response => response.Topics[0].Partitions[0].Offset,
            _ => -1,
            LeaderTimeoutMs);
        return shares.Context.AskLeaderAsync(new TopicPartition(topic.Name, index), question);
    }
}
