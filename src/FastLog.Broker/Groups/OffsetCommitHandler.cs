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

/// <summary>OffsetCommit: answered when the offsets are on disk.</summary>
internal sealed class OffsetCommitHandler(GroupCoordinator groups, Func<MetadataImage> image, ChangeReporter changes)
    : GroupRequestHandler<OffsetCommitRequest, OffsetCommitResponse>(groups, changes)
{
    private readonly OffsetResets _resets = new();

    // After its turn only the answer of a commit waits, which holds nothing of the request but strings.
    protected override OffsetCommitRequest Rent(in RequestContext context) => context.State.OffsetCommit;

    protected override void KeepRented(in RequestContext context) => context.State.OffsetCommit = new();

    protected override string GroupOf(OffsetCommitRequest request) => request.GroupId;

    protected override void NameTopics(OffsetCommitRequest request, short version)
    {
        if (OffsetTopics.AreById(version))
        {
            foreach (var topic in request.Topics)
            {
                topic.Name = OffsetTopics.NameOf(image(), topic.TopicId);
            }
        }
    }

    protected override Action<OffsetCommitResponse>? TakeOutRefused(
        in RequestContext context, OffsetCommitRequest request)
    {
        var version = context.Version;
        var refused = context.TakeOutRefused(
            AclResourceType.Topic,
            request.Topics,
            topic => OffsetTopics.IsUnknownId(version, topic.Name) ? null : topic.Name);
        if (refused is null)
        {
            return null;
        }

        var forbidden = new OffsetCommitRequest();
        forbidden.Topics.AddRange(refused.AsSpan());
        var refusals = forbidden.ErrorResponse(ErrorCode.TopicAuthorizationFailed, version);
        return response => response.Topics.AddRange(refusals.Topics.AsSpan());
    }

    protected override Func<OffsetCommitResponse, IEnumerable<Change>>? FindChanges(
        in RequestContext context, GroupShard shard, Turn turn, OffsetCommitRequest request) =>
        _resets.Find(context, shard.Offsets, turn.WallMs, request);

    protected override void Decide(
        GroupShard shard, Turn turn, RequestOrigin origin, OffsetCommitRequest request, Action<OffsetCommitResponse> reply) =>
        shard.OffsetProtocol.Commit(turn, origin, request, reply);
}
