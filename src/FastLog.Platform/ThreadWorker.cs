namespace FastLog.Platform;

/// <summary>A worker with a thread of its own, which starts when it is first woken.</summary>
internal sealed class ThreadWorker(string name, Func<int> turn, ThreadPriority priority) : IWorker
{
    private readonly object _gate = new();
    private WakeFlag? _woken;
    private volatile Thread? _thread;
    private volatile bool _isClosed;

    // A flag takes pinned memory, which is slow to allocate, and many workers are never woken.
    private WakeFlag Woken => LazyInitializer.EnsureInitialized(ref _woken, static () => new WakeFlag());

    public void Wake()
    {
        Woken.Set();
        if (_thread is not null)
        {
            return;
        }

        lock (_gate)
        {
            if (_thread is null && !_isClosed)
            {
                var thread = new Thread(Run) { Name = name, IsBackground = true, Priority = priority };
                thread.UnsafeStart();
                _thread = thread;
            }
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }

        // The flag exists before the thread does.
        _woken?.Set();
        if (_thread != Thread.CurrentThread)
        {
            _thread?.Join();
        }
    }

    private void Run()
    {
        for (var pauseMs = 0; WaitForTurn(pauseMs);)
        {
            pauseMs = turn();
        }
    }

    private bool WaitForTurn(int pauseMs)
    {
        Woken.Wait(pauseMs);
        return !_isClosed;
    }
}
