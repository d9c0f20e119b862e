namespace FastLog.Platform;

/// <summary>A worker with a thread of its own, which starts when it is first woken.</summary>
internal sealed class ThreadWorker(string name, Func<int> turn, ThreadPriority priority) : IWorker
{
    private readonly object _gate = new();
    private readonly WakeFlag _woken = new();
    private volatile Thread? _thread;
    private volatile bool _isClosed;

    public void Wake()
    {
        _woken.Set();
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

        _woken.Set();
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
        _woken.Wait(pauseMs);
        return !_isClosed;
    }
}
