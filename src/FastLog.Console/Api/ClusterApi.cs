using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Presence;
using FastLog.WebConsole.Collecting;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>The cluster. The counts are of the topics that the user may describe. 'stale' means that no
/// controller is active, so that they may be out of date. 'unanswered' counts the partitions whose leader is silent,
/// and which are not among the offline ones yet. 'unconfirmed' counts those with a silent in-sync replica, which are
/// not among the under-replicated ones yet.</summary>
internal sealed record ClusterState(
    string? Id,
    int Topics,
    int Partitions,
    int UnderReplicated,
    int Offline,
    IReadOnlyList<BrokerRow> Brokers,
    IReadOnlyList<ControllerRow> Controllers,
    IReadOnlyList<DiskRow> Disks,
    bool Stale,
    int Unanswered,
    int Unconfirmed);

/// <summary>Whether the metadata may be out of date because no controller is active, and why none is.</summary>
internal sealed record Freshness(bool Stale, string? Cause);

/// <summary>A value that a client has pushed (KIP-714).</summary>
internal sealed record ClientMetric(string Name, string Labels, double? Value);

/// <summary>The cluster, and what its clients do.</summary>
internal static class ClusterApi
{
    private const string PushedMeterName = "FastLog.Clients";

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/cluster", DescribeAsync);
        api.MapGet("/cluster/freshness", FreshnessAsync);
        api.MapGet("/events", EventsAsync);
        api.MapGet("/traffic", TrafficAsync);
        api.MapGet("/transactions", TransactionsAsync);
        api.MapGet("/client-metrics", ClientMetricsAsync);
        api.MapGet("/client-metrics/subscriptions", SubscriptionsAsync);
    }

    /// <summary>Describes brokers, controllers and disks, and counts partitions in trouble.</summary>
    public static async Task<ClusterState> DescribeAsync(Session session)
    {
        var view = await session.ClusterAsync();
        return new(
            view.Id,
            view.Topics.Count(topic => !topic.Internal),
            view.PartitionsCount,
            view.Topics.Sum(topic => topic.UnderReplicated),
            view.Topics.Sum(topic => topic.Offline),
            view.Brokers,
            view.Controllers,
            view.Disks,
            view.Attendance.IsStale,
            view.Topics.Sum(topic => topic.Unanswered),
            view.Topics.Sum(topic => topic.Unconfirmed));
    }

    /// <summary>Says whether a controller keeps the metadata up to date. It reads no topics.</summary>
    public static async Task<Freshness> FreshnessAsync(Session session) =>
        LostQuorum.Of(await session.AttendanceAsync()) is { } lost ? new(true, lost.Cause) : new(false, null);

    /// <summary>Lists the recent events of the cluster, the newest first. While no controller is active,
    /// 'missing' says that only the brokers that answer have told their new ones.</summary>
    public static async Task<Paged<ClusterEvent>> EventsAsync(
        Session session, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var attendance = await session.AttendanceAsync();
        List<int> asked = [.. attendance.Answers.Select(answer => answer.NodeId).OfType<int>().Distinct().Order()];
        // A request that waits for the lost controller may hold up the session's connections.
        await using var own = attendance.IsStale ? new AdminClient(session.Options) : null;
        var events = await (own is null
            ? RecentEvents.ReadAsync(session.Admin, cancellationToken)
            : RecentEvents.ReadAsync(own, asked, cancellationToken));
        var page = query.Cut(events.Reverse(), one => $"{one.Kind} {one.Text}");
        return own is null ? page : page with
        {
            Missing = [$"No controller collects them now, so new events come only from {LostQuorum.NameOf(asked)}."],
        };
    }

    /// <summary>Gives this node's traffic and latencies of the last hour, one sample for five seconds.</summary>
    public static async Task<IReadOnlyList<TrafficSample>> TrafficAsync(
        Session session, ConsoleNode node, TrafficHistory history, long afterMs = 0)
    {
        await CheckMayDescribeAsync(session, node);
        return history.After(afterMs);
    }

    /// <summary>Lists transactional ids, those with an open transaction first.</summary>
    public static async Task<Paged<TransactionDescription>> TransactionsAsync(
        Session session, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var all = await session.Admin.ListTransactionsAsync(cancellationToken: cancellationToken);
        var page = query.Cut(all.OrderBy(item => item.State != "Ongoing"), item => item.TransactionalId);
        return page.With(await Task.WhenAll(page.Items.Select(item =>
            session.Admin.DescribeTransactionAsync(item.TransactionalId, cancellationToken))));
    }

    /// <summary>Lists the metrics that clients have pushed to this node.</summary>
    public static async Task<Paged<ClientMetric>> ClientMetricsAsync(
        Session session, ConsoleNode node, MetricsCollector collector, [AsParameters] PageQuery query)
    {
        await CheckMayDescribeAsync(session, node);
        return query.Cut(
            collector.CollectMeter(PushedMeterName).SelectMany(family => family.Series.Select(series =>
                new ClientMetric(family.Name, series.Labels, double.IsFinite(series.Value) ? series.Value : null))),
            metric => $"{metric.Name} {metric.Labels}");
    }

    /// <summary>Names the subscriptions that ask clients for metrics. They are changed as configs.</summary>
    public static Task<IReadOnlyList<string>> SubscriptionsAsync(
        Session session, CancellationToken cancellationToken) =>
        session.Admin.ListConfigResourcesAsync(cancellationToken);

    // Metrics do not come through Kafka's protocol, so the broker is asked something that takes the same right.
    public static Task CheckMayDescribeAsync(Session session, ConsoleNode node) => node.Config.Authorization.IsEnabled
        ? session.Admin.DescribeAclsAsync(new() { Principal = "User:" }, session.Ended)
        : Task.CompletedTask;
}
