using FastLog.Iceberg.Status;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>An Iceberg table. Its state is Starting, Running, Paused, Failing or NoWriter, and its lag counts offsets.
/// </summary>
internal sealed record ShownTable(
    string Name,
    string Topic,
    string State,
    long? Lag,
    long Rows,
    long Rejected,
    long? LastCommitMs,
    string? Location,
    IReadOnlyList<string> Problems);

/// <summary>The Iceberg tables of topics.</summary>
internal static class TableApi
{
    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/topics/{topic}/tables", ListAsync);

    /// <summary>Lists a topic's Iceberg tables with their state, lag and problems.</summary>
    public static async Task<IEnumerable<ShownTable>> ListAsync(Session session, string topic) =>
        (await session.Tables.GetAsync(() => ReadAsync(session))).Where(table => table.Topic == topic);

    internal static async Task<List<ShownTable>> ReadAsync(Session session) =>
    [
        .. (await TableReports.ReadAsync(session.Admin, session.Ended)).Select(report => new ShownTable(
            report.Definition.Name,
            report.Definition.Topic,
            report.State.ToString(),
            report.Lag,
            report.Rows,
            report.Rejected,
            report.LastCommitMs,
            report.Location,
            report.Problems)),
    ];
}
