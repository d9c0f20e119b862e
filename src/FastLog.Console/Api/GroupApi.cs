using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Groups;
using FastLog.WebConsole.Browsing;
using FastLog.WebConsole.Sessions;
using FastLog.WebConsole.Views;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace FastLog.WebConsole.Api;

/// <summary>A group of the type classic, consumer or share. What cannot be read is null. 'missing' counts the
/// partitions that the lag leaves out, since their ends or a share group's starts are not known.</summary>
internal sealed record GroupRow(
    string Id,
    string Type,
    string State,
    int? Members,
    IReadOnlyList<string> Topics,
    long? Lag,
    int Missing = 0,
    GroupStanding? Standing = null);

/// <summary>What is wrong with a group, and what to do.</summary>
internal sealed record GroupFinding(string Group, string Reason, string Advice);

/// <summary>Something that made a group rebalance.</summary>
internal sealed record RebalanceRow(long AtMs, RebalanceCause Cause, string? MemberId, string Reason);

/// <summary>How far a group is in a partition. 'behindMs' is the age of the first record it has not read.
/// 'problem' says why the end is not known. 'inFlight' counts the records that a share group's members hold.
/// 'uncommitted' counts the records of a partition without a committed offset, which has no lag.</summary>
internal sealed record LagRow(
    string Topic,
    int Partition,
    long? Committed,
    long? End,
    long? Lag,
    long? BehindMs,
    string? ClientId,
    string? Problem,
    long? InFlight,
    long? Uncommitted);

/// <summary>What a share group does. The totals count from when each leader began to serve its partition. They
/// are partial while a leader does not answer.</summary>
internal sealed record QueueState(
    long InFlight, long DeadLettersWaiting, long Accepted, long Redelivered, long Archived, bool IsPartial);

/// <summary>A group with a page of its partitions, and its lag in the last hour. The samples from before it was
/// first asked for name no partitions. 'queue' is null unless a FastLog broker serves it as a share group.</summary>
internal sealed record GroupState(
    GroupRow Group,
    Paged<LagRow> Partitions,
    IReadOnlyList<LagSample> History,
    QueueState? Queue,
    int? Coordinator,
    string ProtocolType,
    string Assignor,
    IReadOnlyList<GroupFinding> Findings,
    IReadOnlyList<RebalanceRow> Rebalances);

/// <summary>How many groups are in trouble, and the first finding of the worst ones.</summary>
internal sealed record TroubledGroups(int Total, IReadOnlyList<GroupFinding> Findings);

/// <summary>Where a group's offsets are to go.</summary>
internal sealed record ResetQuery(
    string Id,
    [property: Description("earliest, latest, time, offset or shift.")]
    string To,
    [property: Description($"The offset, the number to shift by, or the time: ms since 1970, {TimeText.Forms}.")]
    [AllowNull][property: AllowNull, MaybeNull] string At = null,
    [property: Description("Only this topic; otherwise all that the group has committed for.")]
    [AllowNull][property: AllowNull, MaybeNull] string Topic = null,
    [property: Description("Only this partition of the topic.")]
    int? Partition = null);

/// <summary>The offset that a group is to go on from in a partition. 'currentOffset' and 'note' have no effect;
/// they let the partitions of a preview be sent back as they are.</summary>
internal sealed record OffsetRequest(
    string Topic, int Partition, long NewOffset, long? CurrentOffset = null, string? Note = null);

/// <summary>Groups. Their ids may hold any character, so they are in the query and not in the path.</summary>
internal static class GroupApi
{
    private const int TroubledShownMax = 5;

    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/groups", ListAsync);
        api.MapGet("/groups/troubled", TroubledAsync);
        api.MapGet("/group", DescribeAsync);
        api.MapDelete("/group", DeleteAsync);
        api.MapGet("/group/members", MembersAsync);
        api.MapDelete("/group/members", RemoveMemberAsync);
        api.MapGet("/group/reset", PlanResetAsync);
        api.MapPost("/group/reset", ResetAsync);
    }

    /// <summary>Lists groups with their lag. 'sort' is name, lag (in records) or behind (in time).</summary>
    public static async Task<Paged<GroupRow>> ListAsync(
        Session session,
        [AsParameters] PageQuery query,
        string sort = "name",
        CancellationToken cancellationToken = default)
    {
        ApiException.Require(sort is "name" or "lag" or "behind", "'sort' must be name, lag or behind.");
        var silent = Doubt.Of(await session.AttendanceAsync()).SilentIds;
        var groups = silent.Count > 0 ? await ListWithoutAsync(session.Admin, silent, cancellationToken) : sort switch
        {
            "name" => await session.GroupsAsync(),
            "lag" => (await session.LagsAsync()).OrderByDescending(one => one.Lag).Select(one => one.Group),
            _ => (await session.LagsAsync()).OrderByDescending(one => RankOf(GroupStanding.Of(one), one.Lag))
                .Select(one => one.Group),
        };
        var page = query.Cut(groups, group => group.GroupId);
        var asking = Optional.ReadAsync(
            token => session.Admin.DescribeGroupOutlooksAsync(page.Items.Select(group => group.GroupId), token),
            cancellationToken);
        var rows = await Task.WhenAll(page.Items.Select(async group =>
            await Optional.ReadAsync(
                token => GroupLag.ReadAsync(session.Admin, group.GroupId, token), cancellationToken)
                is { } lag
                ? RowOf(lag, (await asking)?.GetValueOrDefault(group.GroupId))
                : new GroupRow(group.GroupId, group.Type, group.State, null, [], null)));
        // The page's own figures are newer than those that chose it.
        var sorted = page.With(sort switch
        {
            "lag" => rows.OrderByDescending(row => row.Lag),
            "behind" => rows.OrderByDescending(row => RankOf(row.Standing, row.Lag)),
            _ => rows.AsEnumerable(),
        });
        return silent.Count == 0 ? sorted : sorted with
        {
            Missing = [.. silent.Select(id => $"Broker {id} does not answer, so its groups are missing.")],
        };

        static (long?, long?) RankOf(GroupStanding? standing, long? lag) => (standing?.RankMs, lag);
    }

    /// <summary>Finds the groups that keep rebalancing, or that have members and are stuck, fall behind or are beyond
    /// the end of a log.</summary>
    public static async Task<TroubledGroups> TroubledAsync(Session session, CancellationToken cancellationToken)
    {
        // Health has its own checks for the writers of tables.
        var outlooks = (await session.Admin.DescribeGroupOutlooksAsync(groupIds: null, cancellationToken))
            .Where(one => !one.Key.StartsWith("fastlog-table-", StringComparison.Ordinal)).ToList();
        var reports = await Task.WhenAll(outlooks.OrderByDescending(one => one.Value.Trend)
            .ThenBy(one => one.Key, StringComparer.Ordinal).Take(TroubledShownMax).Select(one => Optional.ReadAsync(
                token => GroupReport.ReadAsync(session.Admin, one.Key, token), cancellationToken)));
        return new(outlooks.Count, [.. reports.OfType<GroupReport>().SelectMany(one => FindingsOf(one).Take(1))]);
    }

    /// <summary>Describes a group's lag: by partition, as time, and its samples after 'afterMs'. 'sort' orders the
    /// partitions by name, lag (in records) or behind (in time); those whose end is not known count as worst.</summary>
    public static async Task<GroupState> DescribeAsync(
        Session session,
        string id,
        [AsParameters] PageQuery query,
        long afterMs = 0,
        string sort = "name",
        CancellationToken cancellationToken = default)
    {
        var report = await GroupReport.ReadAsync(session.Admin, id, cancellationToken);
        var lag = report.Lag;
        // The past is asked for once, and records in flight each time.
        var asking = afterMs == 0 || lag.Group.Type == "share"
            ? ReadActivityAsync(session.Admin, id, cancellationToken)
            : Task.FromResult<(List<GroupActivity> Told, bool IsPartial)>(([], false));
        var page = query.Cut(Sort(lag.Partitions, sort), partition => partition.Partition.ToString());
        // Kafka and older releases report no ages, so their records are read.
        var unread = page.Items.Where(item => item is { Lag: > 0, Committed: >= 0, End: not null, BehindMs: null })
            .ToDictionary(item => item.Partition, item => (item.Committed!.Value, item.End!.Value));
        var options = session.Options with
        {
            MaxPartitionFetchBytes = 16 << 10,
            // Lag counts up to the high watermark, which an open transaction would keep this from reaching.
            IsolationLevel = IsolationLevel.ReadUncommitted,
        };
        var heads = await Optional.ReadAsync(
            token => RecordRanges.HeadsAsync(options, unread, 1, token), cancellationToken);
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        var (told, isPartial) = await asking;
        var queues = told.SelectMany(activity => activity.Queues).DistinctBy(queue => queue.Partition)
            .ToDictionary(queue => queue.Partition);
        var history = LagHistory.Join(lag, told.SelectMany(activity => activity.Lags), session.Lags.Watch(lag, nowMs));
        return new(
            RowOf(lag, report.Outlook),
            page.With(page.Items.Select(item => new LagRow(
                item.Partition.Topic,
                item.Partition.Partition,
                item.Committed,
                item.End,
                item.Lag,
                BehindMs(item),
                item.Owner?.ClientId,
                item.Problem,
                queues.GetValueOrDefault(item.Partition)?.InFlight,
                item.Uncommitted))),
            [.. history.Where(sample => sample.AtMs > afterMs)],
            queues.Count == 0 ? null : new(
                queues.Values.Sum(queue => queue.InFlight),
                queues.Values.Sum(queue => queue.DeadLettersWaiting),
                queues.Values.Sum(queue => queue.Accepted),
                queues.Values.Sum(queue => queue.Redelivered),
                queues.Values.Sum(queue => queue.Archived),
                isPartial || lag.Partitions.Any(one => one.End is null)),
            report.CoordinatorId,
            lag.Group.ProtocolType,
            lag.Group.Assignor,
            [.. FindingsOf(report)],
            [.. report.Rebalances.Select(RowOf)]);

        long? BehindMs(PartitionLag item) => item.BehindMs ?? heads?.GetValueOrDefault(item.Partition) switch
        {
            // Only transaction markers are left.
            [] => 0,
            [{ TimestampMs: >= 0 } first] => Math.Max(0, nowMs - first.TimestampMs),
            _ => null,
        };
    }

    /// <summary>Lists a group's members with their assignments.</summary>
    public static async Task<Paged<GroupMemberDescription>> MembersAsync(
        Session session, string id, [AsParameters] PageQuery query, CancellationToken cancellationToken) => query.Cut(
        (await session.Admin.DescribeGroupAsync(id, cancellationToken)).Members,
        member => $"{member.ClientId} {member.MemberId} {member.Host}");

    /// <summary>Removes a member by its id or instance id. A consumer that still runs joins again.</summary>
    public static async Task<NoContent> RemoveMemberAsync(Session session, string id, string member)
    {
        await session.Admin.RemoveGroupMemberAsync(id, member, session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Deletes a group that has no members, with its offsets.</summary>
    public static async Task<NoContent> DeleteAsync(Session session, string id)
    {
        await session.Admin.DeleteGroupAsync(id, session.Ended);
        return TypedResults.NoContent();
    }

    /// <summary>Works out the offsets of a reset, and changes nothing.</summary>
    public static async Task<GroupReset> PlanResetAsync(
        Session session, [AsParameters] ResetQuery query, CancellationToken cancellationToken)
    {
        ApiException.Require(
            query.To is "time" or "offset" or "shift" ? query.At is not null : query.At is null,
            "'at' is needed when 'to' is time, offset or shift, and only then.");
        ApiException.Require(
            query.Partition is null || query.Topic is not null,
            $"Partition {query.Partition} of which topic? Choose a topic too, or leave out the partition.");
        StartPosition? position = query.To switch
        {
            "earliest" => StartPosition.Earliest,
            "latest" => StartPosition.Latest,
            "time" => StartPosition.AtTimestamp(TimeText.Parse(query.At!, "'at'", DateTimeOffset.UtcNow, null)),
            "offset" => StartPosition.AtOffset(NumberOf(NumberStyles.None)),
            "shift" => null,
            _ => throw new FormatException("'to' must be earliest, latest, time, offset or shift."),
        };
        var plan = await GroupReset.PlanAsync(
            session.Admin,
            query.Id,
            new ResetTarget(position, position is null ? NumberOf(NumberStyles.AllowLeadingSign) : 0),
            query.Topic is null ? null : [(query.Topic, query.Partition is { } only ? [only] : [])],
            cancellationToken);
        return plan with { Preview = await plan.ReadPreviewAsync(session.Admin, cancellationToken) };

        long NumberOf(NumberStyles styles) => long.TryParse(query.At, styles, CultureInfo.InvariantCulture, out var at)
            ? at
            : throw new FormatException("'at' must be a whole number, and an offset cannot be below 0.");
    }

    /// <summary>Commits offsets, such as the partitions of a preview, for a group that has no members. With
    /// 'preview', it is refused if the group has committed since, or a new offset is no longer in its log.</summary>
    public static async Task<NoContent> ResetAsync(
        Session session, string id, List<OffsetRequest> offsets, string? preview = null)
    {
        ApiException.Require(
            offsets.Count > 0 && offsets.All(offset => offset is { NewOffset: >= 0 }),
            "A reset needs offsets, and none can be below 0.");
        // The coordinator itself refuses the commit while there are members.
        var reset = new GroupReset(id, Executed: false, MembersCount: 0, [.. offsets.Select(offset =>
            new ResetPartition(offset.Topic, offset.Partition, null, offset.NewOffset, null))]);
        await ApiException.RequirePreviewAsync(
            preview,
            ReadPreviewAsync,
            "Since the preview, the group's offsets have changed, a topic was created again or restored, or records at "
            + "the new offsets were deleted.");
        await reset.ExecuteAsync(session.Admin, session.Ended);
        return TypedResults.NoContent();

        async Task<string> ReadPreviewAsync()
        {
            var now = await reset.PlanAgainAsync(session.Admin, session.Ended);
            return await now.ReadPreviewAsync(session.Admin, session.Ended);
        }
    }

    // A survey of all groups would fail as a whole, and wait for the leaders that are gone.
    private static async Task<IEnumerable<GroupListing>> ListWithoutAsync(
        AdminClient admin, IReadOnlyList<int> silent, CancellationToken cancellationToken)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellationToken)).Brokers.Select(broker => broker.NodeId);
        var listed = await Task.WhenAll(
            brokers.Except(silent).Select(broker => admin.ListCoordinatedGroupsAsync(broker, cancellationToken)));
        return listed.SelectMany(ofBroker => ofBroker, (_, one) => one.Group).DistinctBy(group => group.GroupId)
            .OrderBy(group => group.GroupId, StringComparer.Ordinal);
    }

    private static IEnumerable<PartitionLag> Sort(IReadOnlyList<PartitionLag> partitions, string sort) => sort switch
    {
        "name" => partitions,
        "lag" => partitions.OrderByDescending(one => (one.End is null, one.Lag ?? one.Uncommitted)),
        "behind" =>
            partitions.OrderByDescending(one => (one.End is null, one.BehindMs ?? 0, one.Lag ?? one.Uncommitted)),
        _ => throw new FormatException("'sort' must be name, lag or behind."),
    };

    // Every broker may have a part: coordinators move, and a share group's partitions have several leaders.
    private static async Task<(List<GroupActivity> Told, bool IsPartial)> ReadActivityAsync(
        AdminClient admin, string id, CancellationToken cancellationToken)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellationToken)).Brokers;
        var told = await Optional.FromBrokersAsync(
            brokers.Select(broker => broker.NodeId),
            (broker, token) => admin.DescribeGroupActivityAsync(id, broker, token),
            cancellationToken);
        return (told, told.Count < brokers.Count);
    }

    private static IEnumerable<GroupFinding> FindingsOf(GroupReport report) =>
        report.Findings.Select(finding => new GroupFinding(report.Lag.Group.GroupId, finding.Reason, finding.Advice));

    private static RebalanceRow RowOf(GroupRebalance one) =>
        new(one.AtMs, one.Cause, one.MemberId, GroupReport.ReasonFor(one));

    private static GroupRow RowOf(GroupLag lag, GroupOutlook? outlook) => new(
        lag.Group.GroupId,
        lag.Group.Type,
        lag.Group.State,
        lag.Group.Members.Count,
        [.. lag.Partitions.Select(partition => partition.Partition.Topic).Distinct()],
        lag.Total,
        lag.Partitions.Count(partition => partition.IsMissing),
        GroupStanding.Of(lag.Partitions, lag.Group.State).With(outlook));
}
