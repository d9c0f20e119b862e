using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Http;

namespace FastLog.Registry.Api;

/// <summary>
/// Keeps only a few large requests in memory at a time. The others wait unread. While any waits, a client that is slow
/// to send its request or to read its answer loses its turn, and its connection is closed.
/// </summary>
/// <param name="turnsCount">How many requests have a turn at a time.</param>
/// <param name="time">The clock.</param>
[SuppressMessage("Design", "CA1001", Justification = "A semaphore holds nothing unless its wait handle is asked for.")]
internal sealed class LargeBodies(int turnsCount, TimeProvider time)
{
    /// <summary>How long a client may take to send the rest of its request, or to read the answer.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan LookPeriod = TimeSpan.FromMilliseconds(500);

    private readonly SemaphoreSlim _turns = new(turnsCount);
    private int _waitingCount;

    /// <summary>Waits for a turn, and reads the rest of a body. The turn lasts until the answer is sent.</summary>
    public async Task ReadRestAsync(HttpContext http, Stream destination)
    {
        Interlocked.Increment(ref _waitingCount);
        try
        {
            await _turns.WaitAsync(http.RequestAborted);
        }
        finally
        {
            Interlocked.Decrement(ref _waitingCount);
        }

        var watch = WatchClient(http);
        http.Response.OnStarting(() =>
        {
            watch.Change(Patience, LookPeriod);
            return Task.CompletedTask;
        });
        http.Response.OnCompleted(async () =>
        {
            // The connection's next request gets the same context, so no look may still be running.
            await watch.DisposeAsync();
            _turns.Release();
        });
        try
        {
            await http.Request.Body.CopyToAsync(destination, http.RequestAborted);
        }
        finally
        {
            // The time that the registry takes is not the client's fault.
            watch.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    private ITimer WatchClient(HttpContext http) => time.CreateTimer(
        _ =>
        {
            if (Volatile.Read(ref _waitingCount) > 0)
            {
                http.Abort();
            }
        },
        state: null,
        Patience,
        LookPeriod);
}
