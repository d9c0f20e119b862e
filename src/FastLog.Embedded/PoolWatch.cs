using FastLog.Platform;

namespace FastLog.Embedded;

/// <summary>
/// Adds threads to the pool while work waits in it. A node's sockets and timers need the pool, tests often block all
/// its threads, and .NET by itself adds only one or two a second. All brokers of a process share one watch.
/// </summary>
internal sealed class PoolWatch : IThreadPoolWorkItem
{
    private const int PeriodMs = 10;
    private const int StepThreadsMax = 16;
    private const int ThreadsMax = 1024;

    private static readonly Lock Gate = new();
    private static PoolWatch? _shared;
    private static int _brokersCount;

    private readonly IWorker _worker;
    private volatile bool _isProbeWaiting;
    private int _ownMinimum;
    private int _usersMinimum;

    private PoolWatch() => _worker = NodeEnvironment.Current.CreateWorker("pool watch", Look);

    /// <summary>A broker starts.</summary>
    public static void Join()
    {
        lock (Gate)
        {
            if (_brokersCount++ == 0)
            {
                _shared = new PoolWatch();
                _shared._worker.Wake();
            }
        }
    }

    /// <summary>A broker has ended. After the last one, the pool's minimum is the user's again.</summary>
    public static void Leave()
    {
        lock (Gate)
        {
            if (--_brokersCount == 0)
            {
                _shared!._worker.Close();
                _shared.SetMinimum(0);
            }
        }
    }

    void IThreadPoolWorkItem.Execute() => _isProbeWaiting = false;

    private int Look()
    {
        if (_isProbeWaiting)
        {
            ThreadPool.GetMaxThreads(out var max, out _);
            ThreadPool.GetAvailableThreads(out var available, out _);
            var wanted = max - available + (int)Math.Min(StepThreadsMax, ThreadPool.PendingWorkItemCount);
            SetMinimum(Math.Min(Math.Max(wanted, _ownMinimum), Math.Min(max, ThreadsMax)));
        }
        else
        {
            _isProbeWaiting = true;
            NodeEnvironment.Current.Queue(this);
        }

        return PeriodMs;
    }

    private void SetMinimum(int threadsCount)
    {
        ThreadPool.GetMinThreads(out var current, out var completionPorts);
        _usersMinimum = current == _ownMinimum ? _usersMinimum : current;
        _ownMinimum = Math.Max(threadsCount, _usersMinimum);
        ThreadPool.SetMinThreads(_ownMinimum, completionPorts);
    }
}
