using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>Some logs, whose segments are to be synced.</summary>
/// <param name="logs">The logs.</param>
/// <param name="onDone">Called without the flusher's lock when all of them are synced.</param>
internal sealed class CatchUp(IScheduledLog[] logs, Action onDone)
{
    // Commits that share a step with these logs wait for their bytes.
    public const int StepLogsMax = 32;

    public IScheduledLog[] Logs => logs;

    public Action OnDone => onDone;

    /// <summary>How far each log is to be synced at least; null for as far as it goes by then.</summary>
    public long[]? EndOffsets { get; init; }

    /// <summary>Whether the syncs are spread out by <see cref="CatchUpPace"/>.</summary>
    public bool IsPaced { get; init; }

    public double AddedMs { get; set; }

    public int TakenCount { get; private set; }

    public bool IsTaken => TakenCount == logs.Length;

    /// <summary>The logs of a half that has just filled. What is appended from now on is not in it.</summary>
    public static CatchUp OfHalf(IScheduledLog[] logs, bool isPaced, Action onDone) =>
        new(logs, onDone) { EndOffsets = Array.ConvertAll(logs, log => log.LogEndOffset), IsPaced = isPaced };

    /// <summary>Adds the logs for one step to a list. A log that a commit has synced since needs none.</summary>
    public void Take(int dueCount, List<IScheduledLog> step, long bytesMax = long.MaxValue)
    {
        for (long bytes = 0; TakenCount < dueCount && step.Count < StepLogsMax && bytes < bytesMax; TakenCount++)
        {
            if (logs[TakenCount] is var log
                && log.RecoveryPoint < (EndOffsets?[TakenCount] ?? log.LogEndOffset))
            {
                step.Add(log);
                bytes += log.JournaledBytes;
            }
        }
    }
}
