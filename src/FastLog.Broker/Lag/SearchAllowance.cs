using FastLog.Platform;

namespace FastLog.Broker.Lag;

/// <summary>What measuring lag may take of one disk, however many ask: one thread, for a tenth of the time.</summary>
internal sealed class SearchAllowance(DiskExecutor disk, TimeProvider time)
{
    private const double Share = 0.1;

    // Requests must not pile up while the disk hangs.
    private const int WaitingMax = 64;

    private static readonly TimeSpan SavedMax = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;
    private int _waitingCount;
    private TimeSpan _saved = SavedMax;
    private long _savedAt = time.GetTimestamp();

    /// <summary>Runs as many of the searches as the allowance covers, until nobody waits for them.</summary>
    public Task RunAsync(IEnumerable<Action> searches, CancellationToken late)
    {
        lock (_gate)
        {
            return _waitingCount < WaitingMax && !disk.IsHanging(DiskClass.Consumer)
                ? _last = RunAfterAsync(_last, searches, late)
                : Task.CompletedTask;
        }
    }

    private async Task RunAfterAsync(Task previous, IEnumerable<Action> searches, CancellationToken late)
    {
        Interlocked.Increment(ref _waitingCount);
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Interlocked.Decrement(ref _waitingCount);
        if (!late.IsCancellationRequested)
        {
            await disk.RunAsync(DiskClass.Consumer, () => Spend(searches, late)).ConfigureAwait(false);
        }
    }

    private void Spend(IEnumerable<Action> searches, CancellationToken late)
    {
        _saved += time.GetElapsedTime(_savedAt) * Share;
        (_saved, _savedAt) = (_saved < SavedMax ? _saved : SavedMax, time.GetTimestamp());
        foreach (var search in searches.TakeWhile(_ => time.GetElapsedTime(_savedAt) < _saved))
        {
            search();
            if (late.IsCancellationRequested)
            {
                break;
            }
        }

        // A disk that hung leaves no debt.
        _saved = TimeSpan.FromTicks(Math.Max(0, (_saved - time.GetElapsedTime(_savedAt)).Ticks));
    }
}
