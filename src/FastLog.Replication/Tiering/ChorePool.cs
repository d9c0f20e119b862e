using FastLog.Platform;
using FastLog.Replication.Context;

namespace FastLog.Replication.Tiering;

/// <summary>Runs chores in turn, so many at once. One that failed pauses, each time twice as long.</summary>
/// <param name="context">The broker.</param>
/// <param name="workersMax">How many run at once, beside those whose disk hangs.</param>
/// <param name="backoffMsMax">The longest pause.</param>
/// <param name="onFailed">Hears what failed, and why.</param>
internal sealed class ChorePool(
    ReplicationContext context, Func<int> workersMax, int backoffMsMax, Action<string, Exception> onFailed)
{
    private const int BackoffMsMin = 200;

    // A store that throttles is not asked for the next of thousands of partitions at once.
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly DiskSeats<Chore> _seats = new(workersMax, chore => chore.Log?.Disk);
    private readonly List<Task> _workers = [];

    /// <summary>Has a chore run if there is a reason, unless it is under way or pauses.</summary>
    public void Offer(Chore chore, bool isDue)
    {
        lock (_lock)
        {
            if (!isDue)
            {
                chore.Problem = chore.IsUnderWay ? chore.Problem : null;
            }
            else if (!chore.IsUnderWay && context.NowMs >= chore.RetryAtMs)
            {
                chore.IsUnderWay = true;
                _seats.Ask(chore);
                FillSeats();
            }
        }
    }

    /// <summary>Begins the chores that may run. To be called now and then, since a disk may begin to hang.</summary>
    public void FillSeats()
    {
        lock (_lock)
        {
            while (_seats.Admit() is { } chore)
            {
                _workers.RemoveAll(worker => worker.IsCompleted);
                _workers.Add(context.Background.Run(() => WorkAsync(chore)));
            }
        }
    }

    /// <summary>Completes when the chores, which have all ended, run no more.</summary>
    public Task WhenIdleAsync()
    {
        lock (_lock)
        {
            return Task.WhenAll(_workers);
        }
    }

    private async Task WorkAsync(Chore first)
    {
        for (var chore = first; chore is not null; chore = TakeNext(chore))
        {
            var (hasMore, problem) = (false, (string?)null);
            try
            {
                hasMore = !chore.HasEnded && await chore.RunAsync().ConfigureAwait(false);
            }
            catch (Exception failure) when (failure is not OutOfMemoryException)
            {
                if (!chore.HasEnded)
                {
                    problem = $"{chore.Title} fails: {failure.Message}";
                    onFailed(chore.Title, failure);
                }
            }

            Finish(chore, hasMore, problem);
            if (problem is not null)
            {
                await Task.Delay(PauseAfterFailure, context.Time).ConfigureAwait(false);
            }
        }
    }

    private Chore? TakeNext(Chore done)
    {
        lock (_lock)
        {
            _seats.Leave(done);
            return _seats.Admit();
        }
    }

    private void Finish(Chore chore, bool hasMore, string? problem)
    {
        lock (_lock)
        {
            (chore.Problem, chore.IsUnderWay) = (problem, hasMore);
            chore.BackoffMs = problem is null ? 0 : Math.Min(Math.Max(2 * chore.BackoffMs, BackoffMsMin), backoffMsMax);
            chore.RetryAtMs = context.NowMs + chore.BackoffMs;
            if (hasMore)
            {
                _seats.Ask(chore);
            }
        }
    }
}
