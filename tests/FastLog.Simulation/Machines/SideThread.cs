using System.Runtime.ExceptionServices;

namespace FastLog.Simulation.Machines;

/// <summary>
/// A real thread on which an event can stop halfway, with its locks held, while the history goes on. It takes turns
/// with the history's thread, so only one of them runs at a time and the seed still decides everything.
/// </summary>
internal sealed class SideThread : IDisposable
{
    [ThreadStatic]
    private static SideThread? _current;

    private readonly SemaphoreSlim _given = new(0);
    private readonly SemaphoreSlim _returned = new(0);
    private readonly LockWatch _watch;
    private readonly Thread _thread;
    private Action? _work;
    private ExceptionDispatchInfo? _failure;

    public SideThread(LockWatch watch)
    {
        _watch = watch;
        _thread = new Thread(Serve) { Name = "side thread", IsBackground = true };
        _thread.UnsafeStart();
    }

    /// <summary>Null on any other thread.</summary>
    public static SideThread? Current => _current;

    /// <summary>Whether its work has stopped halfway.</summary>
    public bool IsParked { get; private set; }

    /// <summary>Returns when the work is done or parked, and throws what the work throws.</summary>
    public void Run(Action work)
    {
        _work = work;
        Resume();
    }

    /// <summary>Lets parked work go on, and returns as <see cref="Run"/> does.</summary>
    public void Resume()
    {
        _watch.PassTo(_thread);
        _given.Release();
        _returned.Wait();
        _watch.PassTo(Thread.CurrentThread);
        Interlocked.Exchange(ref _failure, null)?.Throw();
    }

    /// <summary>The work calls this to stop until it is resumed.</summary>
    /// <param name="place">Where it has stopped, in words.</param>
    public void Park(string place)
    {
        IsParked = true;
        _returned.Release();
        _watch.WatchUntil(_given, place);
        IsParked = false;
    }

    /// <summary>Ends the thread, which must not be parked.</summary>
    public void Dispose()
    {
        _work = null;
        _given.Release();
        _thread.Join();
        _given.Dispose();
        _returned.Dispose();
    }

    private void Serve()
    {
        _current = this;
        for (_given.Wait(); _work is { } work; _given.Wait())
        {
            try
            {
                work();
            }
            catch (Exception failure)
            {
                _failure = ExceptionDispatchInfo.Capture(failure);
            }

            _returned.Release();
        }
    }
}
