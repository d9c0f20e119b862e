using System.Diagnostics.CodeAnalysis;
using System.Runtime.ExceptionServices;
using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// Syncs many files side by side. A sync mostly waits, and the kernel merges the device flushes of those that wait
/// together. Threads are started when they are first needed, and the caller is one of them.
/// One caller at a time.
/// </summary>
/// <param name="name">The threads' name.</param>
/// <param name="threadsMax">With 1 the caller does all syncs itself, in order.</param>
internal sealed class SyncThreads(string name, int threadsMax)
{
    private readonly object _gate = new();
    private readonly object _endGate = new();
    private Action<int>? _sync;
    private ExceptionDispatchInfo? _failure;
    private int _count;
    private int _next;
    private int _unfinishedCount;
    private int _threadsCount;
    private bool _isStopped;

    /// <summary>Null when the process is at its limit of threads or descriptors, and must do with those it has.
    /// </summary>
    public static Thread? TryStart(string name, ThreadStart work)
    {
        try
        {
            return NodeEnvironment.Current.HasThreads ? NodeEnvironment.Current.StartThread(name, work) : null;
        }
        catch (OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Does syncs by their numbers, and returns when none is running. None begins after a failure.</summary>
    /// <exception cref="DiskException">A sync failed.</exception>
    public void Run(int count, Action<int> sync)
    {
        lock (_gate)
        {
            (_sync, _count, _next, _unfinishedCount, _failure) = (sync, count, 0, count, null);
            var wanted = _isStopped ? 0 : Math.Min(count, threadsMax) - 1;
            for (var i = 0; i < Math.Min(wanted, _threadsCount); i++)
            {
                Monitor.Pulse(_gate);
            }

            while (_threadsCount < wanted && TryStart(name, () => Work(waits: true)) is not null)
            {
                _threadsCount++;
            }
        }

        Work(waits: false);
        lock (_endGate)
        {
            while (Volatile.Read(ref _unfinishedCount) > 0)
            {
                Monitor.Wait(_endGate);
            }
        }

        _sync = null;
        _failure?.Throw();
    }

    /// <summary>Ends the threads. A later caller does its syncs alone.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.PulseAll(_gate);
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Run throws it on the caller's thread.")]
    private void Work(bool waits)
    {
        while (TryTake(waits, out var number))
        {
            try
            {
                if (Volatile.Read(ref _failure) is null)
                {
                    _sync!(number);
                }
            }
            catch (Exception failure)
            {
                Keep(failure);
            }

            if (Interlocked.Decrement(ref _unfinishedCount) == 0 && waits)
            {
                lock (_endGate)
                {
                    Monitor.Pulse(_endGate);
                }
            }
        }
    }

    // A full disk or a refused file may be forgiven, so it must not hide a failure that is final.
    private void Keep(Exception failure)
    {
        lock (_endGate)
        {
            if (_failure?.SourceException is null
                or DiskException { IsOutOfSpace: true } or DiskException { IsRefused: true })
            {
                Volatile.Write(ref _failure, ExceptionDispatchInfo.Capture(failure));
            }
        }
    }

    private bool TryTake(bool waits, out int number)
    {
        lock (_gate)
        {
            while (_next == _count && waits && !_isStopped)
            {
                Monitor.Wait(_gate);
            }

            number = _next < _count ? _next++ : -1;
            return number >= 0;
        }
    }
}
