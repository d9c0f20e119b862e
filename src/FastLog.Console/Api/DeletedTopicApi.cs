using FastLog.Client;
using FastLog.Operations.Usage;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A deleted topic that is kept. 'problem' says why it cannot be restored now, and is null if it can.
/// </summary>
internal sealed record DeletedTopicRow(
    string Name, string Id, int Partitions, long SizeBytes, long DeletedMs, long ExpiresMs, string? Problem);

/// <summary>The name that a restored topic gets. Without one it gets the name that it had.</summary>
internal sealed record UndeleteRequest(string? Name = null);

/// <summary>Deleted topics that can be restored.</summary>
internal static class DeletedTopicApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/deleted-topics", ListAsync);
        api.MapPost("/deleted-topics/{id}/restore", RestoreAsync);
        api.MapDelete("/deleted-topics/{id}", PurgeAsync);
        api.MapGet("/topics/{topic}/recent-use", RecentUseAsync);
    }

    /// <summary>Lists the deleted topics that are kept, the newest first.</summary>
    public static async Task<Paged<DeletedTopicRow>> ListAsync(
        Session session, [AsParameters] PageQuery query, CancellationToken cancellationToken) => query.Cut(
        (await session.Admin.ListDeletedTopicsAsync(cancellationToken)).Reverse().Select(topic => new DeletedTopicRow(
            topic.Name,
            UuidText.Format(topic.Id),
            topic.PartitionsCount,
            topic.SizeInBytes,
            topic.DeletedMs,
            topic.ExpiresMs,
            topic.Problem)),
        row => row.Name);

    /// <summary>Restores a deleted topic with its records, its configs and the positions of its groups.</summary>
    public static async Task<NoContent> RestoreAsync(Session session, string id, UndeleteRequest restore)
    {
        await session.Admin.UndeleteTopicAsync(await FindAsync(session, id), restore.Name, session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Erases a deleted topic, so that it cannot be restored.</summary>
    public static async Task<NoContent> PurgeAsync(Session session, string id)
    {
        await session.Admin.PurgeDeletedTopicAsync(await FindAsync(session, id), session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Says who has lately used a topic, a line for each finding.</summary>
    public static Task<List<string>> RecentUseAsync(
        Session session, string topic, CancellationToken cancellationToken) =>
        TopicUsers.DescribeAsync(session.Admin, topic, cancellationToken);

    private static async Task<DeletedTopic> FindAsync(Session session, string id) =>
        (await session.Admin.ListDeletedTopicsAsync(session.Ended)).FirstOrDefault(one => UuidText.Format(one.Id) == id)
        ?? throw new KafkaException(ErrorCode.ResourceNotFound, $"no deleted topic with the id {id} is kept");
}
