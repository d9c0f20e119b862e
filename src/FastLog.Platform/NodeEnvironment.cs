using System.Security.Cryptography;

namespace FastLog.Platform;

/// <summary>
/// Where a node gets whatever differs from run to run. This class asks the operating system. A simulation overrides it
/// and runs whole clusters on one thread, so that a seed decides everything.
/// </summary>
public class NodeEnvironment
{
    /// <summary>The runtime switch that a process sets before it uses any environment, if it has its own.</summary>
    protected const string SimulatedSwitch = "FastLog.Simulated";

    // Both are constants to the JIT compiler, so production pays for neither the lookup nor the virtual call.
    private static readonly bool IsSimulated = AppContext.TryGetSwitch(SimulatedSwitch, out var isOn) && isOn;
    private static readonly NodeEnvironment Real = new();

    [ThreadStatic]
    private static NodeEnvironment? _ofThread;

    /// <summary>The environment of the node that this thread works for.</summary>
    public static NodeEnvironment Current
    {
        get => IsSimulated ? _ofThread ?? Real : Real;
        protected set =>
            _ofThread = IsSimulated ? value : throw new InvalidOperationException($"{SimulatedSwitch} is not set");
    }

    /// <summary>The machine's clock.</summary>
    public virtual TimeProvider Time => TimeProvider.System;

    /// <summary>Random numbers that need not be secret.</summary>
    public virtual Random Random => Random.Shared;

    /// <summary>Whether other work goes on while a thread blocks.</summary>
    public virtual bool HasThreads => true;

    /// <summary>Whether the caller runs on the pool.</summary>
    public virtual bool IsOnPool => Thread.CurrentThread.IsThreadPoolThread;

    /// <summary>A hash code that clients cannot predict, except in a simulation, where every run must agree.</summary>
    public static int HashOf(string? text)
    {
        if (!IsSimulated)
        {
            return text?.GetHashCode() ?? 0;
        }

        var hash = 0;
        foreach (var letter in text.AsSpan())
        {
            hash = (hash * 31) + letter;
        }

        return hash;
    }

    /// <summary>The part to use: the usual one, unless this environment has its own of that type.</summary>
    public virtual T Choose<T>(T usual) => usual;

    /// <summary>A random id.</summary>
    public virtual Guid NewId() => Guid.NewGuid();

    /// <summary>Fills memory with bytes that nobody can guess.</summary>
    public virtual void FillSecret(Span<byte> bytes) => RandomNumberGenerator.Fill(bytes);

    /// <summary>Has the pool do some work, without an allocation. The work must not throw.</summary>
    public virtual void Queue(IThreadPoolWorkItem work) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <summary>Has the pool do some work, which must not throw.</summary>
    public virtual void Queue<TState>(Action<TState> work, TState state) =>
        ThreadPool.UnsafeQueueUserWorkItem(work, state, preferLocal: false);

    /// <summary>Begins some work on the pool.</summary>
    public virtual Task Run(Action work) => Task.Run(work);

    /// <summary>Begins some work on the pool.</summary>
    public virtual Task Run(Func<Task> work) => Task.Run(work);

    /// <summary>Begins some work on the pool.</summary>
    public virtual Task<T> Run<T>(Func<T> work) => Task.Run(work);

    /// <summary>Begins some work on the pool.</summary>
    public virtual Task<T> Run<T>(Func<Task<T>> work) => Task.Run(work);

    /// <summary>Does long work on a thread of its own, once another task has ended.</summary>
    public Task RunAfter(Task before, Action<Task> work) => before.ContinueWith(
        work,
        CancellationToken.None,
        TaskContinuationOptions.RunContinuationsAsynchronously | (HasThreads ? TaskContinuationOptions.LongRunning : 0),
        TaskScheduler.Default);

    /// <summary>Works on items side by side, and returns when all are done.</summary>
    public void ForEach<T>(IEnumerable<T> items, Action<T> work, int threadsMax = -1) =>
        Parallel.ForEach(items, new ParallelOptions { MaxDegreeOfParallelism = HasThreads ? threadsMax : 1 }, work);

    /// <summary>Makes a worker, which does nothing until it is woken.</summary>
    /// <param name="name">The name of its thread.</param>
    /// <param name="turn">Does some work, and returns the milliseconds until the next turn: 0 for at once,
    /// <see cref="Timeout.Infinite"/> for when the worker is woken.</param>
    /// <param name="priority">The priority of its thread.</param>
    public virtual IWorker CreateWorker(string name, Func<int> turn, ThreadPriority priority = ThreadPriority.Normal) =>
        new ThreadWorker(name, turn, priority);

    /// <summary>Starts a background thread; only where <see cref="HasThreads"/>.</summary>
    public virtual Thread StartThread(string name, ThreadStart work)
    {
        var thread = new Thread(work) { Name = name, IsBackground = true };
        thread.UnsafeStart();
        return thread;
    }

    /// <summary>Blocks for a while; without threads it returns at once.</summary>
    /// <returns>Whether it was cancelled.</returns>
    public bool Sleep(TimeSpan duration, CancellationToken cancellation) =>
        HasThreads ? cancellation.WaitHandle.WaitOne(duration) : cancellation.IsCancellationRequested;
}
