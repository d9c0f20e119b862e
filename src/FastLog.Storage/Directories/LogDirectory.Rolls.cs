namespace FastLog.Storage;

/// <content>The rolls by age that <see cref="RollRule"/> has put off.</content>
public sealed partial class LogDirectory
{
    // By the time of the roll. A log is here once for each of its segments at most.
    private readonly PriorityQueue<LogRolls, long> _plannedRolls = new();

    /// <summary>Does the rolls whose time has come, one after the other. For the broker's scheduler.</summary>
    public void RollPlannedSegments() => Guarded(() =>
    {
        while (TakeDueRoll() is { } log)
        {
            _ = Try<bool>(() =>
            {
                log.RollPlanned(this);
                return true;
            });
        }
    });

    void ILogHome.RollLater(LogRolls log, long atMs)
    {
        lock (_plannedRolls)
        {
            _plannedRolls.Enqueue(log, atMs);
        }
    }

    private LogRolls? TakeDueRoll()
    {
        lock (_plannedRolls)
        {
            return _plannedRolls.TryPeek(out _, out var atMs) && atMs <= _resources.NowMs
                ? _plannedRolls.Dequeue()
                : null;
        }
    }
}
