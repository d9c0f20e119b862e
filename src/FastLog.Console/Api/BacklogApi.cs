using FastLog.Client;
using FastLog.Operations.Mirrors;
using FastLog.Protocol;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>Work that the cluster itself has yet to do. 'kind' is mirror or table, with its name and a lag in records.
/// Or it is replica, follower, upload, compaction, retention or consumer, with a broker, a log directory as its name,
/// and bytes.</summary>
internal sealed record BacklogRow(string Kind, string? Name, string? Problem, string? Advice = null)
{
    public int? Broker { get; init; }

    public string? Topic { get; init; }

    public long? Bytes { get; init; }

    public long? Records { get; init; }

    public long? BehindMs { get; init; }
}

/// <summary>The backlogs that are not empty, problems first, and the running brokers that did not answer.
/// 'unknown' says which mirrors and tables may have a backlog that is not listed.</summary>
internal sealed record Backlogs(
    IReadOnlyList<BacklogRow> Items, IReadOnlyList<int> Unanswered, IReadOnlyList<string> Unknown);

/// <summary>The backlogs of brokers, mirrors and tables.</summary>
internal static class BacklogApi
{
    public static void Map(IEndpointRouteBuilder api) => api.MapGet("/backlogs", ListAsync);

    /// <summary>Lists what replicas, uploads, compaction, retention, mirrors and tables have yet to do.</summary>
    public static async Task<Backlogs> ListAsync(Session session, ConsoleNode node, CancellationToken cancellationToken)
    {
        await ClusterApi.CheckMayDescribeAsync(session, node);
        var brokers = (await session.Admin.DescribeBrokersAsync(cancellationToken))
            .ToLookup(broker => broker.IsFenced, broker => broker.NodeId);
        var mirrors = Optional.ReadAsync(token => session.Admin.ListMirrorsAsync(token), cancellationToken);
        var tables = Optional.ReadAsync(
            token => session.Tables.GetAsync(() => TableApi.ReadAsync(session)).WaitAsync(token), cancellationToken);
        var answers = await Task.WhenAll(brokers[false].Select(
            id => Optional.ReadAsync(token => session.Admin.ListBacklogsAsync(id, token), cancellationToken)));
        var copying = (await mirrors)?.Mirrors.Select(MirrorStatus.Of).ToList();
        BacklogRow[] rows =
        [
            .. brokers[true].Select(RowOfDown),
            .. answers.SelectMany(answer => answer ?? []).Select(RowOf),
            .. copying?.Select(RowOf) ?? [],
            .. (await tables)?.Select(RowOf) ?? [],
        ];
        return new(
            [
                .. rows.Where(row => row.Problem is not null || (row.Bytes ?? row.Records) > 0)
                    .OrderBy(row => row.Problem is null),
            ],
            [.. brokers[false].Where((_, index) => answers[index] is null)],
            [.. FindUnknown(copying, await tables)]);
    }

    internal static IEnumerable<string> FindUnknown(List<MirrorStatus>? mirrors, List<ShownTable>? tables) =>
    [
        .. mirrors?.Where(one => one is { State: MirrorState.Mirroring, Partitions: > 0, LagRecords: null })
            .Select(one => $"The lag of mirror {one.Name} is not known.") ?? ["The mirrors could not be read."],
        .. tables?.Where(one => one.Lag is null).Select(one => $"The lag of table {one.Name} is not known.")
            ?? ["The Iceberg tables could not be read."],
    ];

    private static BacklogRow RowOfDown(int id) =>
        new("replica", Name: null, $"node {id} is down, so its replicas copy nothing", $"Start node {id}.")
        {
            Broker = id,
        };

    private static BacklogRow RowOf(BrokerBacklog one) =>
        new(one.Kind, one.Directory, one.Problem, one.Advice) { Broker = one.BrokerId, Bytes = one.Bytes };

    private static BacklogRow RowOf(MirrorStatus mirror) =>
        new("mirror", mirror.Name, ProblemOf(mirror.Problems, mirror.State == MirrorState.Paused))
        {
            Records = mirror.LagRecords,
            BehindMs = mirror.LagMs,
        };

    private static BacklogRow RowOf(ShownTable table) =>
        new("table", table.Name, ProblemOf(table.Problems, table.State == "Paused"))
        {
            Topic = table.Topic,
            Records = table.Lag,
        };

    private static string? ProblemOf(IReadOnlyList<string> problems, bool isPaused) =>
        isPaused ? "it is paused" : problems is [var first, ..] ? first : null;
}
