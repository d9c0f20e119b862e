using FastLog.Platform;

namespace FastLog.Broker.Delayed;

/// <summary>
/// Deadlines of waiting requests: a hashed wheel of buckets, one tick of <see cref="TickMs"/> each. Most operations
/// are cancelled long before their deadline (a produce is acknowledged, a fetch is woken), so scheduling and
/// cancelling are O(1) and allocate nothing; deadlines beyond one turn of the wheel just stay in their bucket for
/// another turn.
/// </summary>
/// <remarks>
/// The wheel itself reads no clock: <see cref="Advance"/> is told the time. <see cref="Run"/> is the thin shell that
/// does so from a background thread, which sleeps until the first bucket that holds anything.
/// Each core schedules in a <see cref="DeadlineRing"/> of its own, so requests share no lock.
/// </remarks>
public sealed class TimerWheel : IDisposable
{
    /// <summary>Length of one tick, milliseconds: how late a deadline may be noticed.</summary>
    public const int TickMs = 5;

    private readonly DeadlineRing[] _rings;
    private readonly TimeProvider _time;
    private readonly long _startTimestamp;
    private IWorker? _worker;
    private bool _isStopping;

    /// <summary>Creates a wheel whose time starts now.</summary>
    public TimerWheel(TimeProvider time)
    {
        _time = time;
        _startTimestamp = time.GetTimestamp();

        // In a simulation the order of deadlines must not depend on the core.
        var count = NodeEnvironment.Current.HasThreads ? Environment.ProcessorCount : 1;
        _rings = [.. Enumerable.Range(0, count).Select(_ => new DeadlineRing())];
    }

    /// <summary>Operations that are scheduled at present.</summary>
    public int Count => _rings.Sum(ring => ring.Count);

    /// <summary>Whether the broker stops: nobody should begin to wait for long.</summary>
    internal bool IsStopping => Volatile.Read(ref _isStopping);

    /// <summary>The time since the wheel was made, finer than its ticks.</summary>
    internal TimeSpan Elapsed => _time.GetElapsedTime(_startTimestamp);

    /// <summary>Starts the thread that advances the wheel with the clock.</summary>
    public void Run()
    {
        _worker = NodeEnvironment.Current.CreateWorker("fastlog-deadlines", Turn);
        _worker.Wake();
    }

    /// <summary>Schedules an operation that is not in the wheel.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="delayMs">Milliseconds from now; less than one tick counts as one tick.</param>
    internal void Schedule(TimedOperation operation, long delayMs)
    {
        var dueMs = ElapsedMs() + Math.Max(delayMs, 0);
        var index = operation.RingIndex = Thread.GetCurrentProcessorId() % _rings.Length;
        if (_rings[index].Add(operation, (dueMs + TickMs - 1) / TickMs))
        {
            _worker?.Wake();
        }
    }

    /// <summary>
    /// Takes an operation out. True: its deadline will not be called. False: it was not scheduled, or its
    /// deadline has been or is about to be called. Not to be called while another thread schedules it.
    /// </summary>
    internal bool Cancel(TimedOperation operation) => _rings[operation.RingIndex].Cancel(operation);

    /// <summary>The time since the wheel was made; it never goes back.</summary>
    internal long ElapsedMs() => (long)_time.GetElapsedTime(_startTimestamp).TotalMilliseconds;

    /// <summary>Moves the wheel to <paramref name="elapsedMs"/> since its start and calls what has become due.</summary>
    internal void Advance(long elapsedMs)
    {
        foreach (var ring in _rings)
        {
            ring.Advance(elapsedMs / TickMs);
        }
    }

    /// <summary>The broker stops: calls the deadlines of operations that end with it, whenever they were due.</summary>
    internal void Stop()
    {
        Volatile.Write(ref _isStopping, true);
        foreach (var ring in _rings)
        {
            ring.Stop();
        }
    }

    /// <summary>Stops the thread; what is still scheduled is never called.</summary>
    public void Dispose() => _worker?.Close();

    private int Turn()
    {
        Advance(ElapsedMs());
        var wakeTick = long.MaxValue;
        foreach (var ring in _rings)
        {
            wakeTick = Math.Min(wakeTick, ring.PlanWake());
        }

        return wakeTick == long.MaxValue ? Timeout.Infinite : (int)Math.Max((wakeTick * TickMs) - ElapsedMs(), 1);
    }
}
