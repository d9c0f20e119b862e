using System.Threading.Tasks.Sources;
using FastLog.Records;
using FastLog.Replication.Context;

namespace FastLog.Replication;

/// <summary>
/// What a fetcher's loop sleeps on. The loop goes on upon the thread that wakes it: the one that has read an answer,
/// or the one that has synced, because handing over to another thread costs more than sending a fetch.
/// </summary>
internal sealed class FetcherSignal : IValueTaskSource<bool>, IThreadPoolWorkItem, IAsyncDisposable
{
    private readonly ITimer _alarm;
    private ManualResetValueTaskSourceCore<bool> _woken;
    private State _state;
    private long _alarmAtTicks = long.MaxValue;
    private int _hasNews;
    private int _isQueued;

    public FetcherSignal(ReplicationContext context)
    {
        _alarm = context.Time.CreateTimer(
            static signal => ((FetcherSignal)signal!).Ring(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    private enum State
    {
        Listening,
        Waiting,
        Woken,
        WokenToAppend,
    }

    /// <summary>To be called before the loop looks at its state.</summary>
    public void Listen() => Interlocked.Exchange(ref _state, State.Listening);

    /// <summary>Ends with the first wake-up since <see cref="Listen"/>, and gives true on a thread that may append an
    /// answer.</summary>
    public ValueTask<bool> WaitAsync()
    {
        _woken.Reset();
        var seen = Interlocked.CompareExchange(ref _state, State.Waiting, State.Listening);
        return seen == State.Listening ? new(this, _woken.Version) : new(seen == State.WokenToAppend);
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

    bool IValueTaskSource<bool>.GetResult(short token) => _woken.GetResult(token);

    ValueTaskSourceStatus IValueTaskSource<bool>.GetStatus(short token) => _woken.GetStatus(token);

    void IValueTaskSource<bool>.OnCompleted(
        Action<object?> continuation, object? state, short token, ValueTaskSourceOnCompletedFlags flags) =>
        _woken.OnCompleted(continuation, state, token, flags);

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
        var woken = mayAppend ? State.WokenToAppend : State.Woken;
        if (Interlocked.CompareExchange(ref _state, woken, State.Listening) == State.Waiting
            && Interlocked.CompareExchange(ref _state, woken, State.Waiting) == State.Waiting)
        {
            _woken.SetResult(mayAppend);
        }
    }
}
