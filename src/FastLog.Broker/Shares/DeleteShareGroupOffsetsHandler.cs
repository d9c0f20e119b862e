using FastLog.Broker.Authorization;
using FastLog.Broker.Changes;
using FastLog.Broker.Groups;
using FastLog.Broker.Requests;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Shares;

/// <summary>DeleteShareGroupOffsets: a share group without members forgets all about some topics.</summary>
internal sealed class DeleteShareGroupOffsetsHandler(ShareService shares, ChangeReporter changes)
    : RequestHandler<DeleteShareGroupOffsetsRequest, DeleteShareGroupOffsetsResponse>
{
    internal override async ValueTask<DeleteShareGroupOffsetsResponse> HandleAsync(
        RequestContext context, DeleteShareGroupOffsetsRequest request)
    {
        if (context.CheckNamedGroup(request.GroupId) is not ErrorCode.None and var refusal)
        {
            return request.ErrorResponse(refusal);
        }

        var response = new DeleteShareGroupOffsetsResponse();
        HashSet<Guid> toGo = [];
        foreach (var name in request.Topics.Select(topic => topic.TopicName))
        {
            var entry = response.Responses.Add();
            (entry.TopicName, entry.ErrorCode) = (name, context.Check(AclResourceType.Topic, name));
            if (entry.ErrorCode == ErrorCode.None && shares.Context.Node.Image.FindTopic(name) is { } topic)
            {
                toGo.Add(entry.TopicId = topic.Id);
            }
        }

        var before = await shares.Groups.DeleteStateAsync(request.GroupId, toGo.Contains).ConfigureAwait(false);
        if (before.Error != ErrorCode.None)
        {
            return request.ErrorResponse(before.Error);
        }

        toGo.IntersectWith(before.Topics.Select(topic => topic.Id));
        foreach (var entry in response.Responses.Where(e => e.ErrorCode == ErrorCode.None && !toGo.Contains(e.TopicId)))
        {
            entry.ErrorCode = ErrorCode.UnknownTopicOrPartition;
            entry.ErrorMessage = "The group has no offsets of this topic.";
        }

        var made = response.Responses.Where(entry => entry.ErrorCode == ErrorCode.None).Select(entry =>
            new Change(ChangeKinds.OffsetsDeleted, Change.GroupType, request.GroupId, []) { Topic = entry.TopicName });
        await changes.ReportAsync(context, made).ConfigureAwait(false);
        return response;
    }
}
