using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination.Share;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>
/// AlterShareGroupOffsets: sets where a share group without members starts, and forgets its acknowledgements and
/// delivery counts. A group that does not exist is made.
/// </summary>
internal sealed class AlterShareGroupOffsetsHandler(ShareService shares, TopicCreation topics, ChangeReporter changes)
    : RequestHandler<AlterShareGroupOffsetsRequest, AlterShareGroupOffsetsResponse>
{
    internal override async ValueTask<AlterShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, AlterShareGroupOffsetsRequest request)
    {
        var groupId = request.GroupId;
        if (context.Check(AclResourceType.Group, groupId) is not ErrorCode.None and var refusal)
        {
            return request.ErrorResponse(refusal);
        }

        if (shares.Groups.WhyUnsupported() is { } reason)
        {
            return new() { ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = reason };
        }

        var response = new AlterShareGroupOffsetsResponse();
        var resets = Check(context, request, response);
        if (resets.Count == 0)
        {
            return response;
        }

        await topics.EnsureInternalAsync(context, InternalTopics.ShareGroupState).ConfigureAwait(false);
        var (error, stateEpoch) = await BeginAsync(context, groupId, resets).ConfigureAwait(false);
        if (error != ErrorCode.None)
        {
            return request.ErrorResponse(error);
        }

        await Task.WhenAll(resets.Select(async reset =>
        {
            var key = new SharePartitionKey(groupId, reset.Topic.Id, reset.Entry.PartitionIndex);
            var answer = await shares.Store.InitializeAsync(key, stateEpoch, reset.StartOffset).ConfigureAwait(false);
            reset.Entry.ErrorCode = ShareGroups.ForClients(answer.Error);
        })).ConfigureAwait(false);
        var made =
            from reset in resets
            where reset.Entry.ErrorCode == ErrorCode.None
            group FormattableString.Invariant($"partition {reset.Entry.PartitionIndex}: to {reset.StartOffset}")
            by reset.Topic.Name into done
            select new Change(ChangeKinds.OffsetsReset, Change.GroupType, groupId, [.. done]) { Topic = done.Key };
        await changes.ReportAsync(context, made).ConfigureAwait(false);
        return response;
    }

    /// <summary>Has the group know of the topics, and take a state epoch for the reset.</summary>
    private async Task<(ErrorCode Error, int StateEpoch)> BeginAsync(
        RequestContext context, string groupId, List<Reset> resets)
    {
        var names = resets.Select(reset => reset.Topic.Name).ToHashSet();
        while (true)
        {
            var begun = await shares.Groups
                .AskAsync(groupId, (protocol, turn) => protocol.BeginReset(turn.Within(context.Room), groupId, names))
                .ConfigureAwait(false);
            if (begun.Error != ErrorCode.None || !begun.Topics.Any(topic => topic.IsPending))
            {
                return (begun.Error, begun.StateEpoch);
            }

            // The epoch must be newer than that of what is pending, and a topic that is deleted has to be added again.
            if (await shares.Groups.ReconcileAsync(groupId).ConfigureAwait(false) is not ErrorCode.None and var error)
            {
                return (error, 0);
            }
        }
    }

    /// <summary>Gives every partition its entry in the response, and returns those that can be reset.</summary>
    private List<Reset> Check(
        in RequestContext context, AlterShareGroupOffsetsRequest request, AlterShareGroupOffsetsResponse response)
    {
        List<Reset> resets = [];
        HashSet<(Guid, int)> named = [];
        foreach (var asked in request.Topics)
        {
            var refusal = context.Check(AclResourceType.Topic, asked.TopicName);
            var topic = refusal == ErrorCode.None ? shares.Context.Node.Image.FindTopic(asked.TopicName) : null;
            var topicEntry = response.Responses.Add();
            (topicEntry.TopicName, topicEntry.TopicId) = (asked.TopicName, topic?.Id ?? Guid.Empty);
            foreach (var partition in asked.Partitions)
            {
                var entry = topicEntry.Partitions.Add();
                var index = entry.PartitionIndex = partition.PartitionIndex;
                if (topic?.FindPartition(index) is null)
                {
                    entry.ErrorCode = refusal != ErrorCode.None ? refusal : ErrorCode.UnknownTopicOrPartition;
                }
                else if (partition.StartOffset < ShareState.NoOffset || !named.Add((topic.Id, index)))
                {
                    entry.ErrorCode = ErrorCode.InvalidRequest;
                    entry.ErrorMessage = "The start offset is below -1, or the partition is named twice.";
                }
                else
                {
                    resets.Add(new Reset(topic, partition.StartOffset, entry));
                }
            }
        }

        return resets;
    }

    private sealed record Reset(
        TopicImage Topic, long StartOffset, AlterShareGroupOffsetsResponse.ResponsePartition Entry);
}
