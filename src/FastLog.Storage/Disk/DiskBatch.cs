using FastLog.Platform;

namespace FastLog.Storage;

/// <summary>
/// Gives the device many writes or syncs at once, and waits for all of them. Linux takes them through
/// <see cref="AsyncIo"/>; threads do whatever that cannot take. Each request succeeds or fails by itself.
/// <para>One caller at a time. It allocates nothing once it has as many requests as a batch needs.</para>
/// </summary>
/// <param name="disk">The disk that the threads belong to.</param>
/// <param name="threadsMax">With 1 the caller does all requests itself, in order.</param>
public sealed class DiskBatch(DiskExecutor disk, int threadsMax) : IDisposable
{
    private readonly List<DiskRequest> _requests = [];
    private readonly List<DiskRequest> _blocking = [];
    private readonly SyncThreads _threads = new("sync " + disk.Path, threadsMax);
    private readonly AsyncIo _asyncIo = new();
    private Action<int>? _run;
    private int _count;

    /// <summary>An empty request, which is valid until <see cref="Clear"/>.</summary>
    public DiskRequest Add()
    {
        if (_count == _requests.Count)
        {
            _requests.Add(new DiskRequest());
        }

        return _requests[_count++];
    }

    /// <summary>Returns when the device has answered every request.</summary>
    public void Run()
    {
        for (var i = 0; i < _count; i++)
        {
            // A lone request is quickest on the caller's thread.
            if (_count == 1 || threadsMax == 1 || !_asyncIo.TryAdd(_requests[i]))
            {
                _blocking.Add(_requests[i]);
            }
        }

        try
        {
            _asyncIo.Submit();
            RunBlocking();
        }
        finally
        {
            _asyncIo.Wait(unfinished: _blocking);
        }

        RunBlocking();
    }

    public void Clear()
    {
        for (; _count > 0; _count--)
        {
            _requests[_count - 1].Clear();
        }

        _blocking.Clear();
    }

    /// <summary>Ends the threads and the use of asynchronous I/O. A later caller does its requests alone.</summary>
    public void Dispose()
    {
        _threads.Stop();
        _asyncIo.Dispose();
    }

    private void RunOne(int number)
    {
        using var access = disk.Borrow();
        _blocking[number].Run();
    }

    private void RunBlocking()
    {
        if (_blocking.Count > 0)
        {
            _threads.Run(_blocking.Count, _run ??= RunOne);
            _blocking.Clear();
        }
    }
}
