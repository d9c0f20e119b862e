using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>AlterDeletedTopic on the active controller.</summary>
internal sealed class AlterDeletedTopicHandler(Controller controller)
    : RequestHandler<AlterDeletedTopicRequest, AlterDeletedTopicResponse>
{
    private static readonly Right Read = Needs.Topic(AclOperation.Read);
    private static readonly Right Create = Needs.Topic(AclOperation.Create, AclOperation.Create);

    /// <summary>The answer to a request that is refused without a decision; else null.</summary>
    public static AlterDeletedTopicResponse? Refuse(
        in RequestContext context, MetadataImage image, AlterDeletedTopicRequest request)
    {
        if (image.Deletions.Find(request.TopicId) is not { } deletion)
        {
            return new() { ErrorCode = ErrorCode.UnknownTopicId, ErrorMessage = "No such deleted topic is kept." };
        }

        // Whoever restores a topic under a name of their own can read it there.
        var isAllowed = context.Check(AclResourceType.Topic, deletion.Name) == ErrorCode.None
            && (request.Purges
                || (context.Has(Read, deletion.Name) && context.Has(Create, request.NewName ?? deletion.Name)));
        return isAllowed ? null : new()
        {
            ErrorCode = ErrorCode.TopicAuthorizationFailed,
            ErrorMessage = request.Purges
                ? "Purging a deleted topic needs Delete on its name."
                : "Restoring a deleted topic needs Read and Delete on its old name, and Create on the new one.",
        };
    }

    internal override async ValueTask<AlterDeletedTopicResponse> HandleAsync(
        RequestContext context, AlterDeletedTopicRequest request) =>
        Refuse(context, controller.Current, request)
        ?? await controller.AlterDeletedTopicAsync(request).ConfigureAwait(false);
}
