using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Machines;

/// <summary>The logs of one machine. What production code calls an error is a bug, as nothing here damages what it
/// stored; unless the power failed in the middle of it.</summary>
internal sealed class MachineLoggers(SimulatedWorld world, SimulatedMachine machine) : ILoggerFactory, ILogger
{
    /// <summary>Who reads and judges the lines instead, where disks are damaged.</summary>
    public ILogger? Reader { get; init; }

    public ILogger<T> For<T>() => new Logger<T>(this);

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (Reader is not null)
        {
            Reader.Log(logLevel, eventId, state, exception, formatter);
        }
        else if (logLevel >= LogLevel.Error && !machine.Disk.HasStopped)
        {
            throw world.Fail($"machine {machine.Id} logs an error: {formatter(state, exception)} {exception}");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => Reader?.IsEnabled(logLevel) ?? logLevel >= LogLevel.Error;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void Dispose()
    {
    }
}
