namespace FastLog.Platform;

/// <summary>A worker with a thread of its own, which starts when it is first woken.</summary>
internal sealed class ThreadWorker(string name, Func<int> turn, ThreadPriority priority) : IWorker
{
    private readonly object _gate = new();
    private Thread? _thread;
    private bool _isWoken;
    private bool _isClosed;

    public void Wake()
    {
        lock (_gate)
        {
            _isWoken = true;
            Monitor.Pulse(_gate);
            if (_thread is null && !_isClosed)
            {
                var thread = new Thread(Run) { Name = name, IsBackground = true, Priority = priority };
                thread.Start();
                _thread = thread;
            }
        }
    }

    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            Monitor.Pulse(_gate);
        }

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
        lock (_gate)
        {
            if (pauseMs != 0 && !_isWoken && !_isClosed)
            {
                Monitor.Wait(_gate, pauseMs);
            }

            _isWoken = false;
            return !_isClosed;
        }
    }
}
