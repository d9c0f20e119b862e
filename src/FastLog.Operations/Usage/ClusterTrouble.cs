using FastLog.Client;
using FastLog.Protocol;
using static FastLog.Protocol.Messages.DescribeClusterResponse;

namespace FastLog.Operations.Usage;

/// <summary>Which clients of a cluster were lately refused or slow, as far as the user may see it.</summary>
/// <param name="Refused">The errors that reach applications. Those that lose writes come first.</param>
/// <param name="Slow">The slow requests, by time multiplied by count, so that lasting trouble comes first.</param>
/// <param name="Routine">The errors that clients deal with by themselves, the most frequent first.</param>
/// <param name="UnknownBrokers">The brokers that did not report.</param>
/// <param name="OverflowedBrokerIds">The brokers that have dropped entries of the noisiest clients.</param>
/// <param name="HidesOtherUsers">The user may not describe the cluster, and sees only their own clients.</param>
public sealed record ClusterTrouble(
    IReadOnlyList<ErrorRow> Refused,
    IReadOnlyList<SlowRow> Slow,
    IReadOnlyList<ErrorRow> Routine,
    IReadOnlyList<UnknownBroker> UnknownBrokers,
    IReadOnlyList<int> OverflowedBrokerIds,
    bool HidesOtherUsers)
{
    private const int MinutesMax = 60;

    /// <summary>Asks all brokers.</summary>
    /// <exception cref="FormatException">The query makes no sense.</exception>
    /// <exception cref="KafkaException">No broker can be reached.</exception>
    public static async Task<ClusterTrouble> ReadAsync(
        AdminClient admin, TroubleQuery query, CancellationToken cancellationToken)
    {
        if (query.Minutes is < 1 or > MinutesMax)
        {
            throw new FormatException($"the minutes must be from 1 to {MinutesMax}");
        }

        var (reports, unknown) = await BrokerReports.AskAsync(
            await admin.DescribeBrokersAsync(cancellationToken).ConfigureAwait(false),
            topics: [],
            (id, deadline) => admin.DescribeTroubleAsync(id, 60_000 * query.Minutes, deadline),
            cancellationToken).ConfigureAwait(false);
        var user = UsageRows.PrincipalOf(query.User);
        var alike =
            from report in reports
            from one in report.Value.Refusals
            let who = one.Subject
            where IsWanted(who)
            group (report.Key, one)
                by (who.Principal, who.ClientId, who.Host, who.Topic, who.Api, one.Error, one.Effect);
        var errors = alike.ToLookup(same => (ErrorEffect)same.Key.Effect == ErrorEffect.Routine, same => Sum(same));
        var slow =
            from report in reports
            from one in report.Value.SlowRequests
            where IsWanted(one.Subject)
            select RowOf(report.Key, one);
        return new(
            [.. errors[false].OrderByDescending(row => (row.LosesWrites, row.Count, row.LastMs))],
            [.. slow.OrderByDescending(row => row.Count * row.Slowest.TotalMs)],
            [.. errors[true].OrderByDescending(row => (row.Count, row.LastMs))],
            unknown,
            [.. reports.Where(report => report.Value.HasDroppedTrouble).Select(report => report.Key)],
            reports.Values.Any(report => report.HidesOtherUsers));

        bool IsWanted(TroubleSubject subject) =>
            (user ?? subject.Principal) == subject.Principal && (query.Topic ?? subject.Topic) == subject.Topic;
    }

    /// <summary>What the lists leave out, and why.</summary>
    public IEnumerable<string> DescribeGaps() =>
    [
        .. UnknownBrokers.Select(broker => $"the clients of broker {broker.BrokerId} are unknown: {broker.Reason}"),
        .. OverflowedBrokerIds.Select(id => $"broker {id} had no room for all entries of its noisiest clients"),
        .. HidesOtherUsers
            ? ["only your own clients are shown: seeing other users takes Describe on the cluster"]
            : Array.Empty<string>(),
    ];

    private static ErrorRow Sum(IEnumerable<(int BrokerId, DescribedRefusal Refusal)> same)
    {
        var all = same.ToList();
        var last = all.MaxBy(one => one.Refusal.Subject.LastMs).Refusal;
        var who = last.Subject;
        return new(
            who.Principal, who.ClientId, who.Host, who.Topic, who.Api, last.Error,
            (ErrorEffect)last.Effect == ErrorEffect.LostWrite,
            all.Sum(one => one.Refusal.Subject.Count),
            who.LastMs,
            last.Message,
            [.. all.Select(one => one.BrokerId).Distinct()]);
    }

    private static SlowRow RowOf(int brokerId, DescribedSlowRequest slow)
    {
        var (who, phase) = (slow.Subject, (RequestPhase)slow.Phase);
        var slowest = new SlowRequest(
            slow.AtMs, slow.RequestBytes, slow.ResponseBytes, Math.Round(slow.PhaseMs.Sum(), 1),
            Ms(RequestPhase.Memory), Ms(RequestPhase.Quota), Ms(RequestPhase.Handling), Ms(RequestPhase.Disk),
            Ms(RequestPhase.Replicas), Ms(RequestPhase.Coordinator), Ms(RequestPhase.Socket));
        return new(
            who.Principal, who.ClientId, who.Host, who.Topic, who.Api, brokerId, who.Count, who.LastMs,
            phase.ToString().ToLowerInvariant(),
            slow.FollowerId < 0 ? null : slow.FollowerId,
            CauseOf(phase, brokerId, slow),
            slowest);

        double Ms(RequestPhase of) => Math.Round(slow.PhaseMs.ElementAtOrDefault((int)of), 1);
    }

    private static string CauseOf(RequestPhase phase, int brokerId, DescribedSlowRequest slow) => phase switch
    {
        RequestPhase.Memory => $"It waited for memory on broker {brokerId} (queued.max.request.bytes).",
        RequestPhase.Quota => "The client was throttled, because it exceeds its quota.",
        RequestPhase.Handling => $"Broker {brokerId} was busy with it, or short of CPU.",
        RequestPhase.Disk when slow.Subject.Api is nameof(ApiKey.Fetch) or nameof(ApiKey.ListOffsets) =>
            $"It waited for the disk of broker {brokerId}, or for the object store.",
        RequestPhase.Disk when slow.Subject.Api is nameof(ApiKey.DeleteRecords) or nameof(ApiKey.WriteTxnMarkers) =>
            $"It waited for the disk of broker {brokerId}, or for a follower.",
        RequestPhase.Disk => $"It waited for the disk of broker {brokerId}.",
        RequestPhase.Replicas => $"It waited for the follower on broker {slow.FollowerId} to copy the records.",
        RequestPhase.Coordinator => "It waited for a coordinator, the controller or the schema registry.",
        RequestPhase.Socket when slow.RequestBytes > slow.ResponseBytes =>
            "The request arrived slowly: the network or the client is slow.",
        RequestPhase.Socket => "The answer left slowly: the network or the client is slow.",
        _ => "It waited in a phase that only a newer FastLog knows.",
    };
}
