using FastLog.Simulation.Machines;
using Microsoft.Extensions.Logging;

namespace FastLog.Simulation.Brokers;

/// <summary>Puts what a node logs among the events. An error is a bug unless it has a cause.</summary>
internal sealed class NodeLog(SimulatedWorld world, SimulatedMachine machine, Predicate<string> hasCause)
    : ILoggerFactory, ILogger
{
    public void Log<TState>(
        LogLevel logLevel,
        EventId eventId,
        TState state,
        Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        if (!IsEnabled(logLevel) || machine.Disk.HasStopped)
        {
            return;
        }

        if (logLevel >= LogLevel.Error
            && (exception is SystemException and not IOException || !hasCause(formatter(state, exception))))
        {
            world.Fail($"node {machine} logs an error: {formatter(state, exception)} {exception}");
        }

        if (world.History.IsTold)
        {
            var line = $"{formatter(state, exception)} {exception?.Message}".ReplaceLineEndings(" ");
            var kind = eventId.Name is { } name ? $" ({name})" : "";
            world.History.Note($"  node {machine} logs {logLevel}{kind}: {line}");
        }
    }

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider)
    {
    }

    public void Dispose()
    {
    }
}
