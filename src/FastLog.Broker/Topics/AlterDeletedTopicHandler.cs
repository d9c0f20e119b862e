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
    private static readonly Right Write = Needs.Topic(AclOperation.Write);

    // It is the right to change ACLs, so its owner could have read any topic.
    private static readonly Right Administer = Needs.OnCluster(AclOperation.Alter);

    /// <summary>The answer to a request that is refused without a decision; else null.</summary>
    public static AlterDeletedTopicResponse? Refuse(
        in RequestContext context, MetadataImage image, AlterDeletedTopicRequest request)
    {
        if (image.Deletions.Find(request.TopicId) is not { } deletion)
        {
            return new() { ErrorCode = ErrorCode.UnknownTopicId, ErrorMessage = "No such deleted topic is kept." };
        }

        var lack = request.Purges
            ? MayDelete(context, deletion) ? null : "Purging a deleted topic needs Delete on its name."
            : WhyNotRestored(context, deletion, request.NewName ?? deletion.Name);
        return lack is null ? null : new() { ErrorCode = ErrorCode.TopicAuthorizationFailed, ErrorMessage = lack };
    }

    internal override async ValueTask<AlterDeletedTopicResponse> HandleAsync(
        RequestContext context, AlterDeletedTopicRequest request) =>
        Refuse(context, controller.Current, request)
        ?? await controller.AlterDeletedTopicAsync(request).ConfigureAwait(false);

    private static bool MayDelete(in RequestContext context, Deletion deletion) =>
        context.Check(AclResourceType.Topic, deletion.Name) == ErrorCode.None;

    // A restore reads the deleted records, and under another name it writes them there.
    private static string? WhyNotRestored(in RequestContext context, Deletion deletion, string name)
    {
        if (!MayDelete(context, deletion) || !context.Has(Read, deletion.Name) || !context.Has(Create, name))
        {
            return "Restoring a deleted topic needs Read and Delete on its old name, and Create on the new one.";
        }

        if (name != deletion.Name && !context.Has(Write, name))
        {
            return "Restoring a deleted topic under another name needs Write on that name.";
        }

        return context.Access?.Authorizer.CouldRead(context.Requester, deletion) != false
            || context.Has(Administer, AclBinding.ClusterName)
                ? null
                : (deletion.Acls is null
                    ? "The topic was deleted under FastLog 0.9.0, which did not record who could read it."
                    : "You could not read the topic when it was deleted.")
                + " A user with Alter on the cluster can restore it.";
    }
}
