using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Requests;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Groups;

/// <summary>OffsetDelete: committed offsets of topics that the group does not subscribe to (KIP-496).</summary>
internal sealed class OffsetDeleteHandler(GroupCoordinator groups, ChangeReporter changes)
    : GroupRequestHandler<OffsetDeleteRequest, OffsetDeleteResponse>(groups, changes)
{
    protected override string GroupOf(OffsetDeleteRequest request) => request.GroupId;

    protected override ErrorCode Check(in RequestContext context, OffsetDeleteRequest request) =>
        context.CheckNamedGroup(request.GroupId);

    protected override Action<OffsetDeleteResponse>? TakeOutRefused(
        in RequestContext context, OffsetDeleteRequest request)
    {
        var refused = context.TakeOutRefused(AclResourceType.Topic, request.Topics, topic => topic.Name);
        return refused is null ? null : response =>
        {
            // An error of the group as a whole stands alone.
            foreach (var topic in response.ErrorCode == ErrorCode.None ? refused : [])
            {
                var entry = response.Topics.Add();
                entry.Name = topic.Name;
                foreach (var partition in topic.Partitions)
                {
                    var refusal = entry.Partitions.Add();
                    refusal.PartitionIndex = partition.PartitionIndex;
                    refusal.ErrorCode = ErrorCode.TopicAuthorizationFailed;
                }
            }
        };
    }

    protected override Func<OffsetDeleteResponse, IEnumerable<Change>> FindChanges(
        in RequestContext context, GroupShard shard, Turn turn, OffsetDeleteRequest request) => response =>
        from topic in response.Topics
        from partition in topic.Partitions
        where response.ErrorCode == ErrorCode.None && partition.ErrorCode == ErrorCode.None
        group FormattableString.Invariant($"partition {partition.PartitionIndex}") by topic.Name into done
        select new Change(ChangeKinds.OffsetsDeleted, Change.GroupType, request.GroupId, [.. done])
        {
            Topic = done.Key,
        };

    protected override void Decide(
        GroupShard shard, Turn turn, RequestOrigin origin, OffsetDeleteRequest request, Action<OffsetDeleteResponse> reply) =>
        shard.OffsetProtocol.Delete(turn, request, reply);
}
