using FastLog.Client;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A broker, alive or not. 'controller' is null unless it is a voter too. 'heardAtMs' is when the active
/// controller last heard from it. Of a fenced broker the disks are as another one last copied them.
/// 'stale', 'unanswered' and 'unconfirmed' are as for the cluster.</summary>
internal sealed record BrokerState(
    BrokerRow Broker,
    ControllerRow? Controller,
    long? HeardAtMs,
    int UnderReplicated,
    int Offline,
    IReadOnlyList<DiskRow> Disks,
    bool Stale,
    int Unanswered,
    int Unconfirmed);

/// <summary>A partition of which a broker has a replica. Its leader is -1 while it is offline.</summary>
internal sealed record ReplicaRow(
    string Topic, int Partition, int Leader, IReadOnlyList<int> Replicas, IReadOnlyList<int> Isr, long? SizeBytes);

/// <summary>The connections of one client to a broker, added up. 'login' has their SASL mechanisms and TLS
/// versions. An older broker tells neither these nor rates.</summary>
internal sealed record ClientRow(
    string? ClientId,
    string? Principal,
    string Host,
    string? Software,
    int Connections,
    long Requests,
    long ReceivedBytes,
    long SentBytes,
    string? Login,
    double? ReceivedBytesPerSecond,
    double? SentBytesPerSecond);

/// <summary>One broker.</summary>
internal static class BrokerApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/brokers/{id}", DescribeAsync);
        api.MapGet("/brokers/{id}/traffic", TrafficAsync);
        api.MapGet("/brokers/{id}/partitions", PartitionsAsync);
        api.MapGet("/brokers/{id}/clients", ClientsAsync);
    }

    /// <summary>Describes a broker and its disks, also when it is dead.</summary>
    public static async Task<BrokerState> DescribeAsync(Session session, int id, CancellationToken cancellationToken)
    {
        var view = await session.ClusterAsync();
        var broker = Find(view, id);
        var doubt = Doubt.Of(view.Attendance);
        var held = view.Metadata.SelectMany(topic => topic.Partitions).Where(one => one.Replicas.Contains(id)).ToList();
        var disks = view.Disks.Where(disk => disk.Broker == id).ToList();
        var copy = disks.Count > 0 ? null : await ReadHistoryAsync(session, view, id, 0, cancellationToken);
        var copiedAtMs = copy?.Traffic is [.., var last] ? last.AtMs : (long?)null;
        return new(
            broker,
            view.Controllers.FirstOrDefault(controller => controller.Id == id),
            view.HeardAtMs.TryGetValue(id, out var heardAtMs) ? heardAtMs : copiedAtMs,
            held.Count(partition => partition.Isr.Count < partition.Replicas.Count),
            held.Count(partition => partition.LeaderId < 0),
            copy is null
                ? disks
                : [.. copy.Disks.Select(disk =>
                    new DiskRow(id, disk.Path, disk.TotalBytes >= 0, disk.LogBytes, disk.TotalBytes, disk.FreeBytes))],
            doubt.IsStale,
            held.Count(doubt.IsUnanswered),
            held.Count(doubt.IsUnconfirmed));
    }

    /// <summary>Gives a broker's traffic and latencies of the last hour; of a dead one up to its end.</summary>
    public static async Task<IReadOnlyList<TrafficSample>> TrafficAsync(
        Session session, ConsoleNode node, int id, long afterMs = 0, CancellationToken cancellationToken = default)
    {
        await ClusterApi.CheckMayDescribeAsync(session, node);
        return (await ReadHistoryAsync(session, await session.ClusterAsync(), id, afterMs, cancellationToken)).Traffic;
    }

    /// <summary>Lists the partitions of which a broker has a replica: those in trouble first, then the largest.
    /// </summary>
    public static async Task<Paged<ReplicaRow>> PartitionsAsync(
        Session session, int id, [AsParameters] PageQuery query)
    {
        var view = await session.ClusterAsync();
        return query.Cut(
            ReplicasOf(view, Find(view, id).Id)
                .OrderBy(row => (row.Leader >= 0, row.Isr.Count == row.Replicas.Count, -(row.SizeBytes ?? 0))),
            row => $"{row.Topic}-{row.Partition}");
    }

    /// <summary>Lists the clients that are connected to a broker, the busiest now first.</summary>
    public static async Task<Paged<ClientRow>> ClientsAsync(
        Session session, int id, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var view = await session.ClusterAsync();
        var connections = view.Running.Contains(Find(view, id).Id)
            ? await session.Admin.ListConnectionsAsync(id, cancellationToken)
            : [];
        return query.Cut(
            from open in connections
            group open by (open.ClientId, open.Principal, open.Host, open.SoftwareName, open.SoftwareVersion) into same
            let hasRates = same.First().SentBytesPerSecond is not null
            let logins = same.SelectMany(open => new[] { open.SaslMechanism, open.TlsVersion }).OfType<string>()
            orderby same.Sum(open => open.ReceivedBytesPerSecond + open.SentBytesPerSecond) descending,
                same.Sum(open => open.ReceivedBytes + open.SentBytes) descending
            select new ClientRow(
                same.Key.ClientId,
                same.Key.Principal,
                same.Key.Host,
                same.Key.SoftwareName is { } name ? $"{name} {same.Key.SoftwareVersion}" : null,
                same.Count(),
                same.Sum(open => open.RequestsCount),
                same.Sum(open => open.ReceivedBytes),
                same.Sum(open => open.SentBytes),
                logins.Any() ? string.Join(", ", logins.Distinct()) : null,
                hasRates ? same.Sum(open => open.ReceivedBytesPerSecond) : null,
                hasRates ? same.Sum(open => open.SentBytesPerSecond) : null),
            row => $"{row.ClientId} {row.Principal} {row.Host} {row.Software}");
    }

    private static BrokerRow Find(ClusterView view, int id) => view.Brokers.FirstOrDefault(broker => broker.Id == id)
        ?? throw new ApiException(StatusCodes.Status404NotFound, $"The cluster has no broker {id}.");

    private static IEnumerable<ReplicaRow> ReplicasOf(ClusterView view, int id) =>
        from topic in view.Metadata
        from partition in topic.Partitions
        where partition.Replicas.Contains(id)
        select new ReplicaRow(
            topic.Name,
            partition.Index,
            partition.LeaderId,
            partition.Replicas,
            partition.Isr,
            ClusterView.SizeOf(topic.Name, partition, view.Sizes));

    // A broker knows its own history best. When it does not answer, the newest copy of another one does.
    internal static async Task<BrokerHistoryDescription> ReadHistoryAsync(
        Session session, ClusterView view, int id, long afterMs, CancellationToken cancellationToken)
    {
        var own = !view.Running.Contains(Find(view, id).Id)
            ? null
            : await Optional.ReadAsync(token => AskAsync(id, token), cancellationToken);
        return own
            ?? (await Optional.FromBrokersAsync(view.Running.Except([id]), AskAsync, cancellationToken))
                .MaxBy(copy => copy.Traffic is [.., var last] ? last.AtMs : 0)
            ?? new([], []);

        Task<BrokerHistoryDescription> AskAsync(int askedId, CancellationToken token) =>
            session.Admin.DescribeBrokerHistoryAsync(id, askedId, afterMs, token);
    }
}
