using FastLog.Client;
using FastLog.Operations;
using FastLog.Operations.Moves;
using FastLog.WebConsole.Api;
using Microsoft.AspNetCore.Http;

namespace FastLog.WebConsole.Views;

/// <summary>Stays with a reassignment when the page is closed: its end removes the throttle and elects.</summary>
internal sealed class BackgroundMove(ClientOptions options, string user, LastMoves lastMoves)
{
    private volatile bool _isRunning;

    /// <summary>The user's last reassignment, from whichever session.</summary>
    public MoveOutcome? Last => lastMoves.Of(user);

    /// <summary>Whether a reassignment depends on this session's login.</summary>
    public bool IsRunning => _isRunning;

    /// <summary>Returns when the brokers have been told.</summary>
    public async Task BeginAsync(
        MoveRequest request, IReadOnlyDictionary<string, Guid> topicIds, CancellationToken stopping)
    {
        var plan = new Reassignment(false, request.Partitions);
        var ownIds = plan.Partitions.DistinctBy(move => move.Topic)
            .ToDictionary(move => move.Topic, move => topicIds.GetValueOrDefault(move.Topic));
        var before = lastMoves.Change(user, last => last is { Running: true }
            ? throw new ApiException(
                StatusCodes.Status409Conflict, "Partitions are still moving. Wait for them, or cancel the moves.")
            : new(true, plan) { TopicIds = ownIds });
        _isRunning = true;
        var admin = new AdminClient(options);
        var run = new MoveRun(admin, request.ThrottleBytesPerSecond);
        var drained = request.Undoes ? null : request.Drains;
        var cordoned = drained is { } id && DrainCordon.IsWanted(plan, id) ? drained : null;
        try
        {
            if ((request.Uncordons ?? (request.Undoes ? before?.Cordoned : null)) is { } earlier)
            {
                await TryCordonAsync(admin, earlier, isCordoned: false, stopping);
            }
            else if (cordoned is not null && !await TryCordonAsync(admin, cordoned.Value, isCordoned: true, stopping))
            {
                cordoned = null;
            }

            lastMoves.Change(user, last => last! with { Cordoned = cordoned });
            _ = FinishAsync(admin, run, await run.BeginAsync(plan, stopping), drained, stopping);
        }
        catch (Exception e)
        {
            // A request that got no answer may have taken effect, so a cordon counts unless it was refused.
            _isRunning = false;
            lastMoves.Change(
                user,
                last => cordoned is null
                    ? before
                    : last! with { Running = false, Error = e.Message, Cordoned = cordoned });
            await admin.DisposeAsync();
            throw;
        }
    }

    /// <summary>Notes that the user takes these moves back, so that their end is not blamed on someone else.</summary>
    public void NoteCancelled(Reassignment plan) => lastMoves.Change(user, last => last is { Running: true }
        ? last with { Cancelled = [.. last.Cancelled, .. plan.Partitions.Select(KeyOf)] }
        : last);

    private static TopicAndPartition KeyOf(PartitionMove move) => new(move.Topic, move.Partition);

    private static async Task<bool> TryCordonAsync(
        AdminClient admin, int broker, bool isCordoned, CancellationToken stopping)
    {
        try
        {
            await admin.SetCordonedAsync(broker, isCordoned, stopping);
            return true;
        }
        catch (KafkaException e) when (DrainCordon.IsNotPossible(e))
        {
            // The list of brokers shows whether it is cordoned.
            return false;
        }
    }

    private async Task FinishAsync(
        AdminClient admin, MoveRun run, Reassignment moves, int? drained, CancellationToken stopping)
    {
        string? error = null;
        try
        {
            moves = await run.FinishAsync(moves, removesThrottle: false, stopping);
            moves = await run.ElectAsync(moves, stopping);
            if (drained is { } id)
            {
                moves = moves.WithLeftOn(id, await PartitionLookup.FindAllAsync(admin, stopping));
            }
        }
        catch (Exception e)
        {
            error = e.Message;
        }

        _isRunning = false;
        lastMoves.Change(user, last => last! with { Running = false, Moves = moves, Error = error });
        await admin.DisposeAsync();
    }
}
