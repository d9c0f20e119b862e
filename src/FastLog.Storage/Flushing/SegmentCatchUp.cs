using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// Syncs the files of logs whose bytes the journal holds, behind the flusher's back: nobody waits for it but the journal
/// for its room. The thread is made at the first need.
/// </summary>
internal sealed class SegmentCatchUp(
    string name, Action<PartitionLog[], SegmentCatchUp.Pace?> sync, Action<long> onDone, Action<Exception> onFailure)
{
    private const int LookMs = 2;

    private readonly object _gate = new();
    private readonly Queue<(long Number, PartitionLog[] Logs)> _waiting = [];
    private IWorker? _worker;
    private bool _isStopping;

    /// <summary>Waits until more logs are due than are synced, and says how many are due.</summary>
    public delegate int Pace(int syncedCount, int logsCount);

    /// <summary>How much of the journal's half is used, from 0 to 1; null for no journal.</summary>
    public Func<double>? FilledShare { get; set; }

    /// <summary>Whether a thread is to do the work; without, a test calls <see cref="RunWaiting"/>.</summary>
    public bool StartsThread { get; init; } = true;

    public void Enqueue(long number, PartitionLog[] logs)
    {
        lock (_gate)
        {
            _waiting.Enqueue((number, logs));
            Monitor.PulseAll(_gate);
            if (StartsThread && !_isStopping)
                (_worker ??= NodeEnvironment.Current.CreateWorker("catch-up " + name, Turn)).Wake();
        }
    }

    /// <summary>Does what waits on the caller's thread.</summary>
    public void RunWaiting()
    {
        while (TryTake(out (long Number, PartitionLog[] Logs) next))
            Do(next);
    }

    /// <summary>Ends the thread after what it is at; what waits is left to the logs' closing.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.PulseAll(_gate);
        }
        _worker?.Close();
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails on this thread, the directory must stop acknowledging.")]
    private int Turn()
    {
        try
        {
            RunWaiting();
        }
        catch (Exception failure)
        {
            Stop();
            onFailure(failure);
        }
        return Timeout.Infinite;
    }

    private void Do((long Number, PartitionLog[] Logs) next)
    {
        long begunAt = NodeEnvironment.Current.Time.GetTimestamp();
        bool isPaced = StartsThread && next.Number != 0 && NodeEnvironment.Current.HasThreads;
        sync(next.Logs, isPaced ? (syncedCount, logsCount) => WaitUntilDue(syncedCount, logsCount, begunAt) : null);
        onDone(next.Number);
    }

    // A stop, and whoever needs open files back, do not wait for the pace.
    private int WaitUntilDue(int syncedCount, int logsCount, long begunAt)
    {
        lock (_gate)
        {
            while (!_isStopping && _waiting.Count == 0)
            {
                double elapsedMs = NodeEnvironment.Current.Time.GetElapsedTime(begunAt).TotalMilliseconds;
                int dueCount = CatchUpPace.DueCount(logsCount, FilledShare!(), elapsedMs);
                if (dueCount > syncedCount)
                    return dueCount;
                Monitor.Wait(_gate, LookMs);
            }
            return logsCount;
        }
    }

    private bool TryTake(out (long Number, PartitionLog[] Logs) next)
    {
        lock (_gate)
        {
            return !_isStopping & _waiting.TryDequeue(out next);
        }
    }
}
