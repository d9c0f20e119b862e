using System.Diagnostics;
using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Platform;

/// <summary>
/// A flag that any thread sets and one thread waits for. On Linux the waiting thread sleeps in a futex. The runtime's
/// own waits pass several locks on both sides, on which the woken thread often falls asleep a second time.
/// </summary>
internal sealed partial class WakeFlag
{
    private const int Clear = 0;
    private const int IsSet = 1;
    private const int IsAwaited = 2;
    private const int PrivateWait = 128;
    private const int PrivateWake = 129;

    // The number of the system call; 0 where it is not used.
    private static readonly nint Futex = !LinuxCalls.AreUsed ? 0 : RuntimeInformation.ProcessArchitecture switch
    {
        Architecture.X64 => 202,
        Architecture.Arm64 => 98,
        _ => 0,
    };

    // The kernel knows a futex by its address, so the state must never move.
    private readonly int[] _state = GC.AllocateArray<int>(1, pinned: true);

    public unsafe void Set()
    {
        if (Interlocked.Exchange(ref _state[0], IsSet) != IsAwaited)
        {
            return;
        }

        if (Futex != 0)
        {
            _ = SystemCall(Futex, ref _state[0], PrivateWake, 1, timeout: null);
            return;
        }

        lock (_state)
        {
            Monitor.Pulse(_state);
        }
    }

    /// <summary>Returns when the flag is set or the time is up, and clears the flag.</summary>
    /// <param name="timeoutMs">The time, or <see cref="Timeout.Infinite"/>.</param>
    public void Wait(int timeoutMs)
    {
        var startedAt = Stopwatch.GetTimestamp();
        var leftMs = timeoutMs;
        while (leftMs != 0 && Interlocked.CompareExchange(ref _state[0], IsAwaited, Clear) != IsSet)
        {
            Sleep(leftMs);
            if (timeoutMs != Timeout.Infinite)
            {
                leftMs = (int)Math.Max(0, timeoutMs - (long)Stopwatch.GetElapsedTime(startedAt).TotalMilliseconds);
            }
        }

        Interlocked.Exchange(ref _state[0], Clear);
    }

    [LibraryImport("libc", EntryPoint = "syscall")]
    private static unsafe partial nint SystemCall(nint number, ref int word, nint operation, nint value, long* timeout);

    // This may return early, as after a signal.
    private unsafe void Sleep(int timeoutMs)
    {
        if (Futex != 0)
        {
            var timeout = stackalloc long[] { timeoutMs / 1_000, timeoutMs % 1_000 * 1_000_000L };
            _ = SystemCall(Futex, ref _state[0], PrivateWait, IsAwaited, timeoutMs < 0 ? null : timeout);
            return;
        }

        lock (_state)
        {
            if (Volatile.Read(ref _state[0]) == IsAwaited)
            {
                Monitor.Wait(_state, timeoutMs);
            }
        }
    }
}
