using FastLog.Broker.Authorization;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Broker.Topics;
using FastLog.Coordination;
using FastLog.Coordination.Runtime;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>ShareGroupHeartbeat: joins, stays in and leaves a share group (KIP-932).</summary>
internal sealed class ShareGroupHeartbeatHandler(GroupCoordinator groups, ShareService shares, TopicCreation topics)
    : RequestHandler<ShareGroupHeartbeatRequest, ShareGroupHeartbeatResponse>
{
    // A heartbeat waits so long for the state of new partitions, so that its answer can assign them.
    private const int StateWaitMs = 500;

    internal override async ValueTask<ShareGroupHeartbeatResponse> HandleAsync(
        RequestContext context, ShareGroupHeartbeatRequest request)
    {
        var refusal = context.Check(AclResourceType.Group, request.GroupId);
        foreach (var topic in request.SubscribedTopicNames ?? [])
        {
            refusal = refusal == ErrorCode.None ? context.Check(AclResourceType.Topic, topic) : refusal;
        }

        if (refusal != ErrorCode.None)
        {
            return ShardAnswer.Failed<ShareGroupHeartbeatResponse>(refusal);
        }

        if (request.MemberEpoch == 0 && shares.Groups.WhyUnsupported() is { } reason)
        {
            return new() { ErrorCode = ErrorCode.UnsupportedVersion, ErrorMessage = reason };
        }

        var origin = GroupOrigins.Of(context);
        var isPending = false;
        var response = await BeatAsync().ConfigureAwait(false);
        if (!isPending || response.ErrorCode != ErrorCode.None)
        {
            return response;
        }

        await topics.EnsureInternalAsync(context, InternalTopics.ShareGroupState).ConfigureAwait(false);
        await shares.Context.WaitAsync(shares.Groups.ReconcileAsync(request.GroupId), StateWaitMs)
            .ConfigureAwait(false);
        return await BeatAsync().ConfigureAwait(false);

        Task<ShareGroupHeartbeatResponse> BeatAsync() => groups.Shards.AskAsync<ShareGroupHeartbeatResponse>(
            request.GroupId,
            (shard, turn, reply) =>
                isPending = shard.ShareProtocol.Heartbeat(turn.Within(context.Room), origin, request, reply),
            ShardAnswer.Failed<ShareGroupHeartbeatResponse>);
    }
}
