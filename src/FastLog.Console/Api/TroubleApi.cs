using FastLog.Operations.Usage;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>Which clients were lately refused or slow.</summary>
internal static class TroubleApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/trouble/errors", ListErrorsAsync);
        api.MapGet("/trouble/slow", ListSlowAsync);
    }

    /// <summary>Lists the errors that reach applications, those that lose writes first. With 'routine' it lists those
    /// that clients deal with by themselves instead.</summary>
    public static async Task<Paged<ErrorRow>> ListErrorsAsync(
        Session session,
        [AsParameters] TroubleQuery query,
        [AsParameters] PageQuery page,
        bool routine = false,
        CancellationToken cancellationToken = default)
    {
        var trouble = await ClusterTrouble.ReadAsync(session.Admin, query, cancellationToken);
        var rows = page.Cut(
            routine ? trouble.Routine : trouble.Refused,
            row => $"{row.User} {row.ClientId} {row.Host} {row.Topic} {row.Error}");
        return rows with { Missing = [.. trouble.DescribeGaps()] };
    }

    /// <summary>Lists the slow requests by client, topic and cause, the slowest and most frequent first.</summary>
    public static async Task<Paged<SlowRow>> ListSlowAsync(
        Session session,
        [AsParameters] TroubleQuery query,
        [AsParameters] PageQuery page,
        CancellationToken cancellationToken)
    {
        var trouble = await ClusterTrouble.ReadAsync(session.Admin, query, cancellationToken);
        var rows = page.Cut(trouble.Slow, row => $"{row.User} {row.ClientId} {row.Host} {row.Topic} {row.Phase}");
        return rows with { Missing = [.. trouble.DescribeGaps()] };
    }
}
