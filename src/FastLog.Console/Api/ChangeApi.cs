using FastLog.Client;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>The history of changes.</summary>
internal static class ChangeApi
{
    private const int ChangesMax = 1_000;

    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/changes", ListAsync);

    /// <summary>Lists who changed what: the newest 1,000 entries that match. The search looks at all their texts.
    /// </summary>
    public static async Task<Paged<RecordedChange>> ListAsync(
        Session session, [AsParameters] PageQuery query, string? type, string? resource, string? user)
    {
        var filter = new ChangeFilter
        {
            ResourceType = type,
            Resource = resource,
            User = user,
            Text = query.Search,
            Limit = ChangesMax,
        };
        var changes = await session.Admin.ListChangesAsync(filter, session.Ended);
        return (query with { Search = "" }).Cut(changes, change => change.Resource);
    }
}
