using FastLog.Client;
using Microsoft.Extensions.Logging;

namespace FastLog.Server.Commands.Output;

/// <summary>What a client has to tell while it works (a broker is away, a topic was made) as lines on stderr. What is
/// said again and again is printed once.</summary>
internal sealed class Notices(TextWriter? writer = null) : ILogger
{
    private const string ClearLine = "\r\u001b[K";

    private readonly Lock _gate = new();
    private string _last = "";

    /// <summary>Prints a line for each text that is not null.</summary>
    public static void Tell(IEnumerable<string?> texts)
    {
        var notices = new Notices();
        foreach (var text in texts.OfType<string>())
        {
            notices.LogWarning("{Text}", text);
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Information;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception,
        Func<TState, Exception?, string> formatter)
    {
        // Commands have their own words for a missing broker or topic, and for records that are sent again.
        if (!IsEnabled(logLevel) || eventId == RetryLog.Event)
        {
            return;
        }

        var text = formatter(state, exception);
        lock (_gate)
        {
            if (text != _last)
            {
                _last = text;
                // A terminal may show a line of progress there.
                var start = writer is null && !Console.IsErrorRedirected ? ClearLine : "";
                (writer ?? Console.Error).WriteLine($"{start}fastlog: {text}");
            }
        }
    }
}
