using FastLog.Records;
using FastLog.Replication.Context;

namespace FastLog.Replication;

/// <summary>
/// What a fetcher's loop sleeps on. The loop goes on upon the thread that wakes it: the one that has read an answer,
/// or the one that has synced, because handing over to another thread costs more than sending a fetch.
/// </summary>
internal sealed class FetcherSignal : IThreadPoolWorkItem, IAsyncDisposable
{
    private readonly ReplicationContext _context;
    private readonly ITimer _alarm;
    private TaskCompletionSource<bool> _woken = new();
    private long _alarmAtTicks = long.MaxValue;
    private int _hasNews;
    private int _isQueued;

    public FetcherSignal(ReplicationContext context)
    {
        _context = context;
        _alarm = context.Time.CreateTimer(
            static signal => ((FetcherSignal)signal!).Ring(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>To be called before the loop looks at its state.</summary>
    /// <returns>What completes at the next wake-up, with true on a thread that may append an answer.</returns>
    public Task<bool> Listen()
    {
        if (_woken.Task.IsCompleted)
        {
            Interlocked.Exchange(ref _woken, new());
        }

        return _woken.Task;
    }

    /// <summary>Whether <see cref="OnNews"/> was called since the last look.</summary>
    public bool TakeNews() => Interlocked.Exchange(ref _hasNews, 0) != 0;

    /// <summary>An answer has come. The caller holds no lock.</summary>
    public void OnAnswer() => Wake(mayAppend: true);

    /// <summary>There may be something to tell the leader. A flusher wakes the loop once, when it has told all logs
    /// of its commit. The caller may hold locks.</summary>
    public void OnNews()
    {
        Volatile.Write(ref _hasNews, 1);
        if (Interlocked.Exchange(ref _isQueued, 1) == 0)
        {
            FollowUp.QueueBrief(this);
        }
    }

    /// <summary>Wakes the loop at a time at the latest.</summary>
    public void WakeAt(TimeSpan time, TimeSpan now)
    {
        if (time.Ticks < Volatile.Read(ref _alarmAtTicks))
        {
            // A timer for less than a millisecond would ring at once, again and again.
            Volatile.Write(ref _alarmAtTicks, time.Ticks);
            var waitMs = Math.Max(1, Math.Ceiling((time - now).TotalMilliseconds));
            _alarm.Change(TimeSpan.FromMilliseconds(waitMs), Timeout.InfiniteTimeSpan);
        }
    }

    public ValueTask DisposeAsync() => _alarm.DisposeAsync();

    void IThreadPoolWorkItem.Execute()
    {
        Volatile.Write(ref _isQueued, 0);
        Wake(mayAppend: false);
    }

    private void Ring()
    {
        Volatile.Write(ref _alarmAtTicks, long.MaxValue);
        Wake(mayAppend: true);
    }

    private void Wake(bool mayAppend)
    {
        // Either the loop sees what has changed, or this sees what the loop listens to.
        Interlocked.MemoryBarrier();
        _context.Background.Give(Volatile.Read(ref _woken), mayAppend);
    }
}
