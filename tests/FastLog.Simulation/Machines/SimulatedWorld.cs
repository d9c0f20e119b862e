using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Machines;

/// <summary>
/// What everything in one simulated history shares: time, chance, and the record of what happened. One thread runs it,
/// so that a seed always tells the same story.
/// </summary>
internal sealed class SimulatedWorld : ILogger
{
    /// <summary>What the clock's monotonic time begins with.</summary>
    public const long BeginMs = 3_600_000;

    // A hundred times what the longest histories need: only a machine that turns in circles gets there.
    private const long EventsMax = 20_000_000;

    private SimulationFailure? _failure;

    /// <param name="seed">Decides everything.</param>
    /// <param name="tell">Gets the events as lines; null when nobody reads them.</param>
    public SimulatedWorld(int seed, Action<string>? tell = null)
    {
        Random = new Random(seed);
        History = new History(Clock, tell);
        Locks = new LockWatch(this);
    }

    /// <summary>True time; each machine has a clock of its own that may be wrong.</summary>
    public ManualClock Clock { get; } = new();

    public Random Random { get; }

    public History History { get; }

    public LockWatch Locks { get; }

    /// <summary>Time that never goes back.</summary>
    public long NowMs => Clock.GetTimestamp() / TimeSpan.TicksPerMillisecond;

    /// <summary>The time as the lines of the history have it.</summary>
    public string Passed => FormattableString.Invariant($"{(NowMs - BeginMs) / 1000.0:0.000} s");

    public bool Happens(double chance) => Random.NextDouble() < chance;

    /// <summary>One of a list.</summary>
    public T Pick<T>(IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    public Guid NewId()
    {
        Span<byte> bytes = stackalloc byte[16];
        Random.NextBytes(bytes);
        return new Guid(bytes);
    }

    public void After(long delayMs, Action action) => Clock.After(delayMs, action);

    /// <summary>Lets things happen for a while.</summary>
    public void Wait(long durationMs) => RunUntil(NowMs + durationMs, static () => false);

    /// <summary>Lets things happen until a time, or until it is done.</summary>
    /// <exception cref="SimulationFailure">Something did not hold.</exception>
    public void RunUntil(long untilMs, Func<bool> isDone)
    {
        var steps = 0L;
        while (NowMs < untilMs && !isDone())
        {
            // In slices: whether it is done is not asked after every event.
            var sliceEndMs = Math.Min(untilMs, NowMs + 100);
            while (Clock.RunNext(ManualClock.StartMs + sliceEndMs - BeginMs))
            {
                if (_failure is not null)
                {
                    throw _failure;
                }

                if (++steps > EventsMax)
                {
                    throw new SimulationFailure("time stands still: a machine turns in circles");
                }
            }
        }
    }

    /// <summary>Something did not hold. It ends the history even where the code that met it goes on after
    /// exceptions.</summary>
    public SimulationFailure Fail(string what)
    {
        _failure ??= new SimulationFailure(what);
        return _failure;
    }

    /// <summary>What production code logs as an error is a bug: nothing here damages what it stored.</summary>
    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // A power cut is an exception here, and a real machine would not live to log it.
        if (logLevel >= LogLevel.Error && exception is not SimulatedCrashException)
        {
            throw Fail($"logged as an error: {formatter(state, exception)} {exception}");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Error;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;
}
