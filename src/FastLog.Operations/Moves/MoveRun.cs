using FastLog.Client;

namespace FastLog.Operations.Moves;

/// <summary>Has partitions moved, and stays until they have.</summary>
/// <param name="admin">Whom to tell.</param>
/// <param name="throttleBytesPerSecond">What they may take of the network; null for all of it.</param>
/// <param name="show">Makes the display of a wait; null for none.</param>
public sealed class MoveRun(AdminClient admin, long? throttleBytesPerSecond, Func<IMoveDisplay>? show = null)
{
    /// <summary>Begins.</summary>
    /// <returns>What moves, and what does not and why.</returns>
    public async Task<Reassignment> BeginAsync(Reassignment plan, CancellationToken cancellationToken)
    {
        if (throttleBytesPerSecond is { } rate)
        {
            await ReplicationThrottle.SetAsync(admin, plan.Partitions, rate, cancellationToken).ConfigureAwait(false);
        }

        return await plan.ExecuteAsync(admin, isCancelled: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Takes moves back, and removes the throttle.</summary>
    public async Task<Reassignment> CancelAsync(Reassignment plan, CancellationToken cancellationToken)
    {
        using var display = show?.Invoke();
        var cancelled = await new MoveWatch(admin, display, isCancelled: true)
            .WaitAsync(
                await plan.ExecuteAsync(admin, isCancelled: true, cancellationToken).ConfigureAwait(false),
                cancellationToken)
            .ConfigureAwait(false);
        await ReplicationThrottle.RemoveAsync(admin, cancellationToken).ConfigureAwait(false);
        return cancelled;
    }

    /// <summary>Waits until all that began to move has moved, then removes the throttle.</summary>
    /// <param name="begun">What moves.</param>
    /// <param name="removesThrottle">Whether one that was set before is removed too.</param>
    /// <param name="cancellationToken">Ends the wait, and not the moves.</param>
    /// <returns>What became of them.</returns>
    public async Task<Reassignment> FinishAsync(
        Reassignment begun, bool removesThrottle, CancellationToken cancellationToken)
    {
        using var display = show?.Invoke();
        Reassignment moved;
        try
        {
            moved = await new MoveWatch(admin, display).WaitAsync(begun, cancellationToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            display?.Abandon();
            throw;
        }

        if (removesThrottle || throttleBytesPerSecond is not null)
        {
            await ReplicationThrottle.RemoveAsync(admin, cancellationToken).ConfigureAwait(false);
        }

        return moved;
    }

    /// <summary>Gives each partition the leader that the plan has for it, where that is its first replica.</summary>
    /// <param name="moved">What has moved.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>The same, with what could not be done.</returns>
    public async Task<Reassignment> ElectAsync(Reassignment moved, CancellationToken cancellationToken)
    {
        var asked = moved.Partitions
            .Where(move => move.Error is null && move.NewLeader != move.Leader && move.NewLeader == move.NewReplicas[0])
            .Select(move => new TopicAndPartition(move.Topic, move.Partition)).ToHashSet();
        if (asked.Count == 0)
        {
            return moved;
        }

        var errors = (await admin.ElectLeadersAsync(LeaderElectionType.Preferred, asked, cancellationToken)
            .ConfigureAwait(false)).ToDictionary(outcome => outcome.Partition, ErrorText.Of);
        return moved with
        {
            Partitions =
            [
                .. moved.Partitions.Select(move =>
                    move with { Error = errors.GetValueOrDefault(new(move.Topic, move.Partition), move.Error) }),
            ],
        };
    }
}
