using FastLog.Platform;

namespace FastLog.Network;

/// <summary>
/// Lets a thread that watches sockets serve the few requests that it has woken itself, such as the fetches of two
/// followers after a produce, once its pass over a connection has ended. Waking a thread of the pool for each costs
/// more than answering it.
/// <para>A thread of the pool takes nothing, because its pass may wait for a disk. A connection that receives without
/// a pause moves to the pool, so under load the woken requests spread over all cores.</para>
/// </summary>
internal readonly ref struct AfterPass
{
    // Further requests go to the pool, so that the thread is soon back at its sockets.
    private const int TakenCountMax = 4;

    [ThreadStatic]
    private static Queue<IThreadPoolWorkItem>? _taken;

    [ThreadStatic]
    private static bool _isOpen;

    private readonly bool _isOutermost;

    private AfterPass(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Takes work until <see cref="Dispose"/>, where the thread must hold no lock.</summary>
    public static AfterPass Begin()
    {
        var opens = !_isOpen && !NodeEnvironment.Current.IsOnPool;
        _isOpen |= opens;
        return new AfterPass(opens);
    }

    /// <summary>Has work done soon, but never inside this call. It must not throw, and wait only on the pool.</summary>
    public static void Queue(IThreadPoolWorkItem work)
    {
        if (_isOpen && (_taken ??= new()).Count < TakenCountMax)
        {
            _taken.Enqueue(work);
        }
        else
        {
            NodeEnvironment.Current.Queue(work);
        }
    }

    /// <summary>Does the work that was taken.</summary>
    public void Dispose()
    {
        if (_isOutermost)
        {
            _isOpen = false;
            while (_taken?.TryDequeue(out var work) == true)
            {
                work.Execute();
            }
        }
    }
}
