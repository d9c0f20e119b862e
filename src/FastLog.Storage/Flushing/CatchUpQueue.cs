using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// The logs whose segments are to be synced although no append waits for that: to free a half of the journal, for a
/// checkpoint, or so that files can be closed. It says which of them are due, and the flusher adds those to its next
/// step. The flusher calls it under its lock, and tells it the time.
/// </summary>
internal sealed class CatchUpQueue
{
    private readonly Queue<CatchUp> _waiting = [];

    public bool IsEmpty => _waiting.Count == 0;

    public void Add(CatchUp catchUp, double nowMs)
    {
        catchUp.AddedMs = nowMs;
        _waiting.Enqueue(catchUp);
    }

    /// <summary>In how many ms the next log is due: 0 for now, and <see cref="Timeout.Infinite"/> for never.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="filledShare">How much of the journal's other half is used, from 0 to 1.</param>
    public int DueInMs(double nowMs, double filledShare) => !_waiting.TryPeek(out var first) ? Timeout.Infinite
        : first.IsTaken || DueCount(first, nowMs, filledShare) > first.TakenCount ? 0
        : Math.Max(1, (int)(first.AddedMs + CatchUpPace.DueMs(first.TakenCount, first.Logs.Length) - nowMs) + 1);

    /// <summary>Adds the due logs for one step to a list.</summary>
    /// <returns>The catch-up that is complete once that step is; null for none.</returns>
    public CatchUp? Take(double nowMs, double filledShare, List<IScheduledLog> logs, long bytesMax = long.MaxValue)
    {
        if (!_waiting.TryPeek(out var first))
        {
            return null;
        }

        first.Take(DueCount(first, nowMs, filledShare), logs, bytesMax);
        return first.IsTaken ? _waiting.Dequeue() : null;
    }

    // A catch-up that others wait for is not spread out.
    private int DueCount(CatchUp first, double nowMs, double filledShare) => first.IsPaced && _waiting.Count == 1
        ? CatchUpPace.DueCount(first.Logs.Length, filledShare, nowMs - first.AddedMs)
        : first.Logs.Length;
}
