using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.WebConsole.Sessions;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Hosting;

namespace FastLog.WebConsole.Api;

/// <summary>What is to be planned.</summary>
internal sealed record PlanQuery(
    [property: Description("balance, drain (a broker), leaders (the preferred ones), partition, topic, or undo.")]
    string Plan,
    int? Broker = null,
    [AllowNull][property: AllowNull, MaybeNull] string Topic = null,
    int? Partition = null,
    [property: Description("The partition's brokers, separated by commas. The first one will lead.")]
    string Replicas = "",
    [property: Description("The brokers to spread the topic over, separated by commas; otherwise all.")]
    string Brokers = "",
    [property: Description("The topic's new replication factor; otherwise it stays.")]
    int? Factor = null);

/// <summary>What would move, and what each broker would hold afterwards.</summary>
internal sealed record MovePlan(
    IReadOnlyList<PartitionMove> Partitions,
    IReadOnlyList<BrokerShare> Brokers,
    [property: Description("The deleted topics that cannot be restored without the drained broker.")]
    IReadOnlyList<string> DeletedTopics,
    [property: Description("The broker that the way back uncordons, because the drain has cordoned it.")]
    int? Uncordons,
    [property: Description("Names this plan, for the request that begins it.")]
    string Preview);

/// <summary>The partitions of a plan, and how many bytes a second each broker may copy for them.</summary>
internal sealed record MoveRequest(
    IReadOnlyList<PartitionMove> Partitions,
    long? ThrottleBytesPerSecond = null,
    [property: Description("The broker that the plan drains. It is cordoned first.")]
    int? Drains = null,
    [property: Description("Whether the plan undoes the last one. A broker that it drained is uncordoned first.")]
    bool Undoes = false,
    [property: Description("Drain the broker although deleted topics cannot be restored without it.")]
    bool IgnoresDeletedTopics = false,
    [property: Description("The broker that is uncordoned first. Unlike 'undoes', it works in any broker's console.")]
    int? Uncordons = null);

/// <summary>The reassignment that this user began last, with the first reason why a part of it failed, and the broker
/// that it cordoned. If it was 'interrupted', any of its partitions may or may not have moved.</summary>
internal sealed record LastMove(
    bool Running, int Partitions, int Failed, long CopyBytes, string? Error, int? Cordoned, bool Interrupted);

/// <summary>The partitions that are moving, whoever moves them, and what they still have to copy, which is -1 if it is
/// not known. The forecast comes from the requests of the last 30 seconds, and is null until they have seen progress.
/// </summary>
internal sealed record MovesState(Paged<PartitionMove> Moving, long CopyBytes, LastMove? Last, CopyForecast? Forecast);

/// <summary>The partitions that are moving, and would go back to their old replicas.</summary>
internal sealed record CancellationPreview(IReadOnlyList<PartitionMove> Partitions, string Preview);

/// <summary>Moving replicas and leaders. A request that lists all topics has a client of its own.</summary>
internal static class MoveApi
{
    public static void Map(IEndpointRouteBuilder api)
    {
        api.MapGet("/reassignments", DescribeAsync);
        api.MapGet("/reassignments/plan", PlanAsync);
        api.MapPost("/reassignments", BeginAsync);
        api.MapDelete("/reassignments", CancelAsync);
        api.MapGet("/reassignments/cancellation", PlanCancellationAsync);
        api.MapPost("/reassignments/cancellation", CancelAsPreviewedAsync);
    }

    /// <summary>Tells how far the moves are.</summary>
    public static async Task<MovesState> DescribeAsync(
        Session session, [AsParameters] PageQuery query, CancellationToken cancellationToken)
    {
        var last = session.Move.Last;
        var moving = Reassignment.Ongoing(await session.Admin.ListPartitionReassignmentsAsync(cancellationToken));
        if (moving.Partitions.Count > 0)
        {
            var layout = await ReadLayoutAsync(session, cancellationToken);
            moving = moving.With(layout.Partitions, layout.Sizes);
        }

        var failed = last?.Moves.Partitions.Where(move => move.Error is not null).ToList() ?? [];
        var lastMove = last is null ? null : new LastMove(
            last.Running,
            last.Moves.Partitions.Count,
            failed.Count,
            last.Moves.BytesToCopy(),
            last.Error ?? failed.Select(one => $"{one.Topic}-{one.Partition}: {last.ErrorOf(one)}").FirstOrDefault(),
            last.Cordoned,
            Interrupted: last.Error is not null);
        var forecast = session.CopyRate.Add(Environment.TickCount64, moving.BytesToCopy());
        return new(query.Cut(moving.Partitions, move => move.Topic), moving.BytesToCopy(), lastMove, forecast);
    }

    /// <summary>Plans moves, and changes nothing.</summary>
    public static async Task<MovePlan> PlanAsync(
        Session session, [AsParameters] PlanQuery query, CancellationToken cancellationToken)
    {
        var (layout, last) = (await ReadLayoutAsync(session, cancellationToken), session.Move.Last);
        var plan = query switch
        {
            { Plan: "balance" } => MovePlans.Balance(layout),
            { Plan: "drain", Broker: { } broker } => MovePlans.Drain(layout, broker),
            { Plan: "leaders" } => MovePlans.PreferredLeaders(layout),
            { Plan: "undo" } => MovePlans.Undo(layout, last?.MovesOfTopicsIn(layout) ?? throw NoLastMove()),
            { Plan: "partition", Topic: { } topic, Partition: { } partition } =>
                MovePlans.Place(layout, new(topic, partition), [.. query.Replicas.Split(',').Select(BrokerOf)]),
            { Plan: "topic", Topic: { } topic } => MovePlans.Spread(
                layout,
                topic,
                [.. query.Brokers.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(BrokerOf)],
                query.Factor),
            _ => throw new FormatException(
                "'plan' must be balance, leaders, undo, drain with a broker, topic with a topic, or partition with "
                + "topic and partition."),
        };
        var needing = await FindNeedingAsync(session, query.Plan == "drain" ? query.Broker : null, cancellationToken);
        var uncordons = query.Plan == "undo" && layout.Brokers.Any(one => one.Id == last?.Cordoned && one.IsCordoned)
            ? last?.Cordoned
            : null;
        var preview = PreviewOf(layout, plan.Partitions, needing);
        var shares = layout.SharesAfter(plan.Partitions);
        return new(plan.Partitions, shares, [.. needing.Select(topic => topic.Name)], uncordons, preview);

        static ApiException NoLastMove() => new(
            StatusCodes.Status409Conflict,
            "The way back is not known: you have begun no reassignment in this broker's console since it started. "
            + "To fill a drained broker again, uncordon it and plan a balance.");

        static int BrokerOf(string text) => int.TryParse(text, out var id)
            ? id
            : throw new FormatException("Replicas and brokers are broker ids, separated by commas.");
    }

    /// <summary>Begins the moves of a plan. It is refused if one of its partitions has moved since. With
    /// 'preview', also if one of its topics was created again, a broker that is to get replicas has gone down or was
    /// cordoned, or other deleted topics need the drained broker.</summary>
    public static async Task<Accepted> BeginAsync(
        Session session, MoveRequest moves, IHostApplicationLifetime lifetime, string? preview = null)
    {
        ApiException.Require(moves.ThrottleBytesPerSecond is not <= 0, "The throttle must be above 0.");
        ApiException.Require(
            moves.Partitions.Count > 0 && moves.Partitions.All(move => move is { NewReplicas.Count: > 0 }),
            "A plan needs partitions, and each of them needs new replicas.");
        ApiException.Require(
            moves.Drains is null || moves.Uncordons is null, "A plan cannot have both 'drains' and 'uncordons'.");
        var needing = await FindNeedingAsync(session, moves.Undoes ? null : moves.Drains, session.Ended);
        await using var admin = new AdminClient(session.Options);
        var layout = await ClusterLayout.ReadPlacesAsync(admin, session.Ended);
        var now = layout.Partitions.ToDictionary();
        foreach (var move in moves.Partitions)
        {
            if (!now.Remove(new(move.Topic, move.Partition), out var found)
                || !found.Replicas.SequenceEqual(move.Replicas))
            {
                throw ApiException.PreviewChanged(
                    $"{move.Topic}-{move.Partition} has changed since the preview, or is hidden from you.");
            }
        }

        if (preview is not null && preview != PreviewOf(layout, moves.Partitions, needing))
        {
            throw ApiException.PreviewChanged(
                "This is not the plan of that preview, or one of its topics was created again, a broker that is to get "
                + "replicas has changed its state, or other deleted topics need the drained broker.");
        }

        if (!moves.IgnoresDeletedTopics && needing is [{ Name: var first }, ..])
        {
            throw new ApiException(
                StatusCodes.Status409Conflict,
                $"The deleted topic {first} cannot be restored without broker {moves.Drains}. Plan again to see all "
                + "such topics. To accept that, a program sets 'ignoresDeletedTopics'.");
        }

        await session.Move.BeginAsync(moves, layout.TopicIds, lifetime.ApplicationStopping);
        return TypedResults.Accepted("reassignments");
    }

    /// <summary>Cancels all moves that are not done, and removes the throttle.</summary>
    public static Task<Reassignment> CancelAsync(Session session) => CancelShownAsync(session, shown: null);

    /// <summary>Says which moves would be cancelled, and changes nothing.</summary>
    public static async Task<CancellationPreview> PlanCancellationAsync(Session session)
    {
        var moving = Reassignment.Ongoing(await session.Admin.ListPartitionReassignmentsAsync(session.Ended));
        return new(moving.Partitions, PreviewId.Of(moving.Partitions.Select(FactsOf)));
    }

    /// <summary>Cancels the moves of a preview, whose 'partitions' are the body, as far as they are not done. It is
    /// refused if another move has begun.</summary>
    public static Task<Reassignment> CancelAsPreviewedAsync(
        Session session, List<PartitionMove> partitions, string preview)
    {
        ApiException.Require(
            partitions.All(move => move is { NewReplicas: not null })
                && preview == PreviewId.Of(partitions.Select(FactsOf)),
            "These are not the partitions of that preview.");
        return CancelShownAsync(session, partitions);
    }

    private static async Task<Reassignment> CancelShownAsync(Session session, List<PartitionMove>? shown)
    {
        await using var admin = new AdminClient(session.Options);
        var ongoing = await admin.ListPartitionReassignmentsAsync(session.Ended);
        if (shown is not null && Reassignment.Ongoing(ongoing).Partitions.ExceptBy(shown.Select(KeyOf), KeyOf).Any())
        {
            throw ApiException.PreviewChanged("Further partitions have begun to move since the preview.");
        }

        var plan = Reassignment.Cancel(ongoing);
        session.Move.NoteCancelled(plan);
        return await new MoveRun(admin, null).CancelAsync(plan, session.Ended);

        static string KeyOf(PartitionMove move) => string.Join(' ', FactsOf(move));
    }

    private static object?[] FactsOf(PartitionMove move) =>
        [move.Topic, move.Partition, string.Join(',', move.NewReplicas)];

    // The request itself names the replicas before the move. Leaders and sizes drift, and so are left out.
    private static string PreviewOf(
        ClusterLayout layout, IReadOnlyList<PartitionMove> moves, IReadOnlyList<DeletedTopic> needing)
    {
        var gaining = moves.SelectMany(move => move.NewReplicas.Except(move.Replicas)).ToHashSet();
        return PreviewId.Of(
        [
            .. moves.Select(move => (object?[])[layout.TopicIds.GetValueOrDefault(move.Topic), .. FactsOf(move)]),
            .. layout.Brokers.Where(broker => !broker.IsOpen && gaining.Contains(broker.Id))
                .Select(broker => (object?[])[broker.Id, broker.IsRunning, broker.IsCordoned]),
            .. needing.Select(topic => (object?[])[topic.Id]),
        ]);
    }

    private static async Task<IReadOnlyList<DeletedTopic>> FindNeedingAsync(
        Session session, int? drained, CancellationToken cancellationToken) =>
        drained is { } id ? await session.Admin.ListDeletedTopicsNeedingAsync([id], cancellationToken) : [];

    private static async Task<ClusterLayout> ReadLayoutAsync(Session session, CancellationToken cancellationToken)
    {
        await using var admin = new AdminClient(session.Options);
        return await ClusterLayout.ReadAsync(admin, cancellationToken);
    }
}
