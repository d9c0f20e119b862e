using System.Runtime.CompilerServices;
using FastLog.Platform;

namespace FastLog.Simulation.Machines;

/// <summary>The environment of one boot of a machine: what production gives to threads becomes an event.</summary>
/// <param name="time">The machine's clock.</param>
/// <param name="random">The source of all random numbers and ids.</param>
/// <param name="plan">Has something done after so many milliseconds, inside of <see cref="Enter"/>.</param>
internal sealed class SimulatedEnvironment(TimeProvider time, Random random, Action<long, Action> plan)
    : NodeEnvironment
{
    /// <summary>The name under which <see cref="DelayMsOf"/> is asked about the pool.</summary>
    public const string Pool = "pool";

    private readonly Dictionary<Type, Delegate> _replacements = [];
    private readonly PoolTrap _trap = new();
    private bool _isOnPool;

    /// <summary>How long work waits once it is due, by the name of its worker.</summary>
    public Func<string, long> DelayMsOf { get; init; } = _ => 0;

    /// <summary>Is told when work could wait for a disk that its thread does not own.</summary>
    public Action<string>? OnWrongThread { get; init; }

    /// <summary>Runs a turn of the named worker. A <see cref="Hang"/> does that elsewhere, or later.</summary>
    public Action<string, Action> TakeTurn { get; set; } = (_, turn) => turn();

    public override TimeProvider Time => time;

    public override Random Random => random;

    public override bool HasThreads => false;

    public override bool IsOnPool => _isOnPool;

    [ModuleInitializer]
    internal static void Allow()
    {
        AppContext.SetSwitch(SimulatedSwitch, true);
        DiskThreadCheck.OnWrongThread = problem => (Current as SimulatedEnvironment)?.OnWrongThread?.Invoke(problem);
    }

    /// <summary>Makes this the thread's environment until the scope ends. Scopes nest.</summary>
    public Scope Enter() => new(this);

    /// <summary>Gives the node another part in place of the usual one of that type.</summary>
    public void Replace<T>(Func<T, T> replace) => _replacements[typeof(T)] = replace;

    public override T Choose<T>(T usual) =>
        _replacements.TryGetValue(typeof(T), out var replace) ? ((Func<T, T>)replace)(usual) : usual;

    public override Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        random.NextBytes(bytes);
        return new Guid(bytes);
    }

    public override void FillSecret(Span<byte> bytes) => random.NextBytes(bytes);

    public override void Queue(IThreadPoolWorkItem work) => PlanOnPool(work.Execute);

    public override void Queue<TState>(Action<TState> work, TState state) => PlanOnPool(() => work(state));

    public override IWorker CreateWorker(string name, Func<int> turn, ThreadPriority priority = default) =>
        new Worker(time, plan, run => plan(DelayMsOf(name), () => TakeTurn(name, run)), turn);

    public override Thread StartThread(string name, ThreadStart work) =>
        throw new SimulationFailure($"a simulated node starts the thread '{name}'");

    private void PlanOnPool(Action work) => plan(DelayMsOf(Pool), () =>
    {
        _isOnPool = true;
        try
        {
            work();
        }
        finally
        {
            _isOnPool = false;
        }
    });

    public readonly struct Scope : IDisposable
    {
        private readonly SimulatedEnvironment _entered;
        private readonly NodeEnvironment _before = Current;
        private readonly SynchronizationContext? _contextBefore = SynchronizationContext.Current;
        private readonly object? _queueBefore;

        public Scope(SimulatedEnvironment entered)
        {
            Current = _entered = entered;
            SynchronizationContext.SetSynchronizationContext(null);
            _queueBefore = entered._trap.Set();
        }

        public void Dispose()
        {
            PoolTrap.Restore(_queueBefore);
            SynchronizationContext.SetSynchronizationContext(_contextBefore);
            Current = _before;
            while (_entered._trap.Take() is { } work)
            {
                _entered.PlanOnPool(work);
            }
        }
    }

    private sealed class Worker(TimeProvider time, Action<long, Action> plan, Action<Action> planTurn, Func<int> turn)
        : IWorker
    {
        private long? _wokenAt;
        private long _turnsCount;
        private bool _isClosed;

        public long HeldMs => _wokenAt is { } at ? (long)time.GetElapsedTime(at).TotalMilliseconds : 0;

        public void Wake()
        {
            if (_wokenAt is null && !_isClosed)
            {
                _wokenAt = time.GetTimestamp();
                planTurn(Run);
            }
        }

        public void Close() => _isClosed = true;

        private void Run()
        {
            _wokenAt = null;
            var number = ++_turnsCount;
            var pauseMs = _isClosed ? Timeout.Infinite : turn();
            if (pauseMs == 0)
            {
                Wake();
            }
            else if (pauseMs > 0)
            {
                plan(pauseMs, () =>
                {
                    if (number == _turnsCount)
                    {
                        Wake();
                    }
                });
            }
        }
    }
}
