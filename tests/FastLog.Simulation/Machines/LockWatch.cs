using System.Runtime.ExceptionServices;

namespace FastLog.Simulation.Machines;

/// <summary>
/// Fails a history that waits for a lock of a parked <see cref="SideThread"/>. Such a wait would never end, so real
/// time decides only when the failure is reported.
/// </summary>
internal sealed class LockWatch(SimulatedWorld world)
{
    // Histories that run side by side share a few locks, but none waits for those so long.
    private const int BlockedLooksMin = 20;

    private volatile Thread? _running;
    private volatile int _passesCount;

    /// <summary>The real time between two looks at the thread that runs the history.</summary>
    public TimeSpan LookPeriod { get; set; } = TimeSpan.FromMilliseconds(250);

    /// <summary>Another thread runs the history from now on.</summary>
    public void PassTo(Thread thread) => (_running, _passesCount) = (thread, _passesCount + 1);

    /// <summary>Has a parked thread watch the history until it is resumed.</summary>
    public void WatchUntil(SemaphoreSlim resumed, string place)
    {
        var (before, blockedLooks) = ((world.NowMs, _passesCount), 0);
        while (!resumed.Wait(LookPeriod))
        {
            var (thread, now) = (_running!, (world.NowMs, _passesCount));
            var isBlocked = now == before && thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin);
            (before, blockedLooks) = (now, isBlocked ? blockedLooks + 1 : 0);

            // Of several parked threads only one interrupts, and all begin to count again.
            if (blockedLooks == BlockedLooksMin && Interlocked.Increment(ref _passesCount) == now._passesCount + 1)
            {
                Interrupt(thread, $"{place}\n{Environment.StackTrace}");
            }
        }
    }

    // The failure is noted where the exception is thrown, since a node may swallow it.
    private void Interrupt(Thread thread, string place)
    {
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        thread.Interrupt();

        void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
        {
            if (Thread.CurrentThread == thread && thrown.Exception is ThreadInterruptedException)
            {
                AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
                world.Fail($"other work waits for a thread that hangs in {place}\nIt waits\n{Environment.StackTrace}");
            }
        }
    }
}
