using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Metadata.Images;
using FastLog.Network;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>OffsetFetch: committed offsets, of one group up to version 7 and of many from version 8 (KIP-709).</summary>
internal sealed class OffsetFetchHandler(GroupCoordinator groups, Func<MetadataImage> image)
    : RequestHandler<OffsetFetchRequest, OffsetFetchResponse>
{
    private const short FirstVersionOfManyGroups = 8;

    public override RequestStream? Stream => RequestStreams.Groups;

    internal override async ValueTask<OffsetFetchResponse> HandleAsync(RequestContext context, OffsetFetchRequest request)
    {
        if (context.Version < FirstVersionOfManyGroups)
        {
            var answer = await FetchAsync(context, ToGroup(request), request.RequireStable).ConfigureAwait(false);
            return answer.ErrorCode == ErrorCode.None
                ? ToOldForm(answer)
                : request.ErrorResponse(answer.ErrorCode, context.Version);
        }

        var response = new OffsetFetchResponse();
        var fetches = request.Groups.Select(group => FetchAsync(context, group, request.RequireStable)).ToList();
        foreach (var fetched in await Task.WhenAll(fetches).ConfigureAwait(false))
        {
            response.Groups.Add(fetched);
        }

        return response;
    }

    private Task<OffsetFetchResponse.OffsetFetchResponseGroup> FetchAsync(
        RequestContext context, OffsetFetchRequest.OffsetFetchRequestGroup group, bool mustBeStable) =>
        context.Check(AclResourceType.Group, group.GroupId) is not ErrorCode.None and var refusal
            ? Task.FromResult(
                new OffsetFetchResponse.OffsetFetchResponseGroup { GroupId = group.GroupId, ErrorCode = refusal })
        : group.Topics is { } topics ? FetchNamedAsync(context, group, topics, mustBeStable)
        : FetchAllAsync(context, group, mustBeStable);

    /// <summary>Offsets in topics that the sender may not know of are not shown, nor those that the version cannot
    /// name: an old offset may outlast its topic.</summary>
    private async Task<OffsetFetchResponse.OffsetFetchResponseGroup> FetchAllAsync(
        RequestContext context, OffsetFetchRequest.OffsetFetchRequestGroup group, bool mustBeStable)
    {
        var response = await FetchAsync(group, mustBeStable).ConfigureAwait(false);
        response.Topics.RemoveAll(topic => !context.MaySee(AclResourceType.Topic, topic.Name)
            || (OffsetTopics.AreById(context.Version) && topic.TopicId == Guid.Empty));
        return response;
    }

    private async Task<OffsetFetchResponse.OffsetFetchResponseGroup> FetchNamedAsync(
        RequestContext context,
        OffsetFetchRequest.OffsetFetchRequestGroup group,
        MessageList<OffsetFetchRequest.OffsetFetchRequestTopics> topics,
        bool mustBeStable)
    {
        List<OffsetFetchResponse.OffsetFetchResponseTopics> refused = [];
        topics.RemoveAll(topic =>
        {
            if (OffsetTopics.AreById(context.Version))
            {
                topic.Name = OffsetTopics.NameOf(image(), topic.TopicId);
            }

            var error = OffsetTopics.IsUnknownId(context.Version, topic.Name)
                ? ErrorCode.UnknownTopicId
                : context.Check(AclResourceType.Topic, topic.Name);
            if (error != ErrorCode.None)
            {
                refused.Add(Refusal(topic, error));
            }

            return error != ErrorCode.None;
        });
        var response = await FetchAsync(group, mustBeStable).ConfigureAwait(false);
        if (response.ErrorCode == ErrorCode.None)
        {
            response.Topics.AddRange(refused);
        }

        return response;
    }

    private static OffsetFetchResponse.OffsetFetchResponseTopics Refusal(
        OffsetFetchRequest.OffsetFetchRequestTopics topic, ErrorCode error)
    {
        var entry = new OffsetFetchResponse.OffsetFetchResponseTopics { Name = topic.Name, TopicId = topic.TopicId };
        foreach (var index in topic.PartitionIndexes)
        {
            var partition = entry.Partitions.Add();
            (partition.PartitionIndex, partition.ErrorCode) = (index, error);
            (partition.CommittedOffset, partition.CommittedLeaderEpoch, partition.Metadata) = (-1, -1, "");
        }

        return entry;
    }

    private async Task<OffsetFetchResponse.OffsetFetchResponseGroup> FetchAsync(
        OffsetFetchRequest.OffsetFetchRequestGroup group, bool mustBeStable)
    {
        var fetched = await groups.Shards.ReadAsync<OffsetFetchResponse.OffsetFetchResponseGroup>(
            group.GroupId,
            (shard, turn, reply) => shard.OffsetProtocol.Fetch(turn, group, mustBeStable, reply),
            error => new() { GroupId = group.GroupId, ErrorCode = error }).ConfigureAwait(false);
        if (fetched.ErrorCode == ErrorCode.CoordinatorNotAvailable)
        {
            // Java consumers before 3.9 take that for a fatal error here; after this one they ask again (as in Kafka).
            fetched.ErrorCode = ErrorCode.NotCoordinator;
        }

        return fetched;
    }

    private static OffsetFetchRequest.OffsetFetchRequestGroup ToGroup(OffsetFetchRequest request)
    {
        var group = new OffsetFetchRequest.OffsetFetchRequestGroup { GroupId = request.GroupId, Topics = null };
        if (request.Topics is { } topics)
        {
            group.Topics = [];
            foreach (var topic in topics)
            {
                var entry = group.Topics.Add();
                entry.Name = topic.Name;
                entry.PartitionIndexes.AddRange(topic.PartitionIndexes);
            }
        }

        return group;
    }

    private static OffsetFetchResponse ToOldForm(OffsetFetchResponse.OffsetFetchResponseGroup fetched)
    {
        var response = new OffsetFetchResponse();
        foreach (var topic in fetched.Topics)
        {
            var entry = response.Topics.Add();
            entry.Name = topic.Name;
            foreach (var found in topic.Partitions)
            {
                entry.Partitions.Add(new()
                {
                    PartitionIndex = found.PartitionIndex,
                    CommittedOffset = found.CommittedOffset,
                    CommittedLeaderEpoch = found.CommittedLeaderEpoch,
                    Metadata = found.Metadata,
                    ErrorCode = found.ErrorCode,
                });
            }
        }

        return response;
    }
}
