using FastLog.Load.Measuring;
using FastLog.Load.Pacing;
using FastLog.LoadGen.Scenarios;

namespace FastLog.LoadGen.Drivers.Paced;

/// <summary>Takes one step after the other, at no more than its rate. It never makes up for lost time, so a calm
/// moment cannot hide a slow one.</summary>
internal sealed class WaitingClient(BystanderKind kind, Func<CancellationToken, Task> step)
{
    private long _measuredFromNs = long.MaxValue;
    private long _stepsCount;

    public BystanderKind Kind => kind;

    /// <summary>To be read once it has ended.</summary>
    public LatencyHistogram Latency { get; } = new();

    /// <summary>The steps that have ended since <see cref="BeginMeasuring"/>.</summary>
    public long StepsCount => Volatile.Read(ref _stepsCount);

    public void BeginMeasuring() => Volatile.Write(ref _measuredFromNs, MonotonicClock.NowNs);

    /// <summary>The first step finds leaders and coordinators, which may have to create their topics.</summary>
    public Task PrepareAsync(CancellationToken cancellation) => step(cancellation);

    /// <summary>Runs on a thread of its own, because the runtime's timers are too coarse. <paramref name="ending"/>
    /// lets the last step finish, so that no transaction stays open.</summary>
    public Task RunAsync(CancellationToken ending, CancellationToken cancellation) => Task.Factory.StartNew(
        () => Run(ending, cancellation), cancellation, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private void Run(CancellationToken ending, CancellationToken cancellation)
    {
        PreciseSleep.Prepare();
        using var done = new AutoResetEvent(false);
        for (var dueNs = MonotonicClock.NowNs; !ending.IsCancellationRequested;)
        {
            PreciseSleep.Until(dueNs);
            var beganNs = MonotonicClock.NowNs;

            // Waiting for the task itself would spin, on cores that the broker needs.
            var running = step(cancellation).GetAwaiter();
            running.UnsafeOnCompleted(() => done.Set());
            done.WaitOne();
            running.GetResult();
            var nowNs = MonotonicClock.NowNs;
            if (nowNs >= Volatile.Read(ref _measuredFromNs))
            {
                Latency.Record(nowNs - beganNs);
                Interlocked.Increment(ref _stepsCount);
            }

            dueNs = Math.Max(dueNs + (long)(1e9 / kind.Offered), nowNs);
        }
    }
}
