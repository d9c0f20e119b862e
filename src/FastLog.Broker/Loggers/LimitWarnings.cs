using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace FastLog.Broker.Loggers;

/// <summary>
/// Logs that a limit was reached which no client gets an error for. Every request may reach it again, so each warning
/// is repeated only after a while.
/// </summary>
public sealed class LimitWarnings(ILogger logger, TimeProvider time)
{
    internal static readonly TimeSpan Silence = TimeSpan.FromMinutes(10);

    private readonly ConcurrentDictionary<string, long> _loggedAt = new(StringComparer.Ordinal);

    /// <summary>Logs a warning, unless it was logged lately.</summary>
    /// <param name="warning">Names the limit and what follows from it. It has nothing that a client chooses.</param>
    public void Reached(string warning)
    {
        var now = time.GetTimestamp();
        var isDue = _loggedAt.TryGetValue(warning, out var last)
            ? time.GetElapsedTime(last, now) >= Silence && _loggedAt.TryUpdate(warning, now, last)
            : _loggedAt.TryAdd(warning, now);
        if (isDue)
        {
            logger.LogWarning("{Warning}", warning);
        }
    }
}
