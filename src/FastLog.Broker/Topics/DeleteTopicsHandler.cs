using FastLog.Broker.Authorization;
using FastLog.Broker.Requests;
using FastLog.Metadata.Control;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Topics;

/// <summary>DeleteTopics: by name, or by topic id from version 6.</summary>
internal sealed class DeleteTopicsHandler(Controller controller)
    : RequestHandler<DeleteTopicsRequest, DeleteTopicsResponse>
{
    internal override async ValueTask<DeleteTopicsResponse> HandleAsync(
        RequestContext context, DeleteTopicsRequest request)
    {
        List<TopicReference> wanted = context.Version >= 6
            ? [.. request.Topics.Select(topic => new TopicReference(topic.Name, topic.TopicId))]
            : [.. request.TopicNames.Select(name => new TopicReference(name, Guid.Empty))];
        var response = new DeleteTopicsResponse();
        if (wanted.Count == 0)
        {
            response.KeptMs = await controller.ReadKeepingMsAsync().ConfigureAwait(false) ?? -1;
            return response;
        }

        wanted.RemoveAll(topic => IsRefused(context, topic, response));
        wanted = wanted.ConvertAll(topic => topic with { IsPurged = request.Purges });
        var results = await controller
            .DeleteTopicsAsync(wanted, context.MayChangePartitions, CancellationToken.None)
            .ConfigureAwait(false);
        foreach (var result in results)
        {
            var entry = response.Responses.Add();
            // Versions before 6 have no null name; they are asked by name, so there is one.
            entry.Name = context.Version >= 6 ? result.Name : result.Name ?? "";
            entry.TopicId = result.TopicId;
            entry.ErrorCode = ErrorIn(context.Version, result.Error);
            entry.ErrorMessage = result.Error.MessageOrNull(result.Message);
        }

        return response;
    }

    private bool IsRefused(in RequestContext context, TopicReference topic, DeleteTopicsResponse response)
    {
        var name = topic.Name ?? controller.Current.FindTopic(topic.Id)?.Name;
        var refusal = name is null ? ErrorCode.None : context.Check(AclResourceType.Topic, name);
        if (refusal == ErrorCode.None)
        {
            return false;
        }

        var entry = response.Responses.Add();
        // Who asks by an id is told the name only if he may know it.
        entry.Name = topic.Name ?? (context.Allows(AclOperation.Describe, AclResourceType.Topic, name!) ? name : null);
        entry.TopicId = topic.Id;
        (entry.ErrorCode, entry.ErrorMessage) = (refusal, refusal.Message());
        return true;
    }

    /// <summary>TOPIC_DELETION_DISABLED came with version 3.</summary>
    private static ErrorCode ErrorIn(short version, ErrorCode error) =>
        error == ErrorCode.TopicDeletionDisabled && version < 3 ? ErrorCode.InvalidRequest : error;
}
