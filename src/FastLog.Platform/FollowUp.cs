using FastLog.Platform;

namespace FastLog.Records;

/// <summary>
/// Lets a thread do the first piece of work that it gives rise to, once it is through with its own. Waking a thread of
/// the pool costs more than sending a short answer. All further pieces go to the pool, so the thread is soon back.
/// </summary>
public readonly ref struct FollowUp : IDisposable
{
    [ThreadStatic]
    private static bool _isOffered;

    [ThreadStatic]
    private static IThreadPoolWorkItem? _taken;

    private readonly bool _isOutermost;

    private FollowUp(bool isOutermost) => _isOutermost = isOutermost;

    /// <summary>Offers this thread until <see cref="Dispose"/>, where it must hold no lock. It should not wait for
    /// anything meanwhile, since the work would wait along.</summary>
    public static FollowUp Offer()
    {
        var offer = new FollowUp(isOutermost: !_isOffered);
        _isOffered = true;
        return offer;
    }

    /// <summary>Has work done soon, but never inside this call. The work must be short, and neither wait nor
    /// throw.</summary>
    public static void Queue(IThreadPoolWorkItem work)
    {
        if (_isOffered && _taken is null)
        {
            _taken = work;
        }
        else
        {
            NodeEnvironment.Current.Queue(work);
        }
    }

    /// <summary>Ends the offer and does the work that was taken.</summary>
    public void Dispose()
    {
        if (_isOutermost)
        {
            var work = _taken;
            (_isOffered, _taken) = (false, null);
            if (work is not null)
            {
                // The work may serve any partition, so it must not wait even for this thread's own disk.
                using var access = DiskAccess.None();
                work.Execute();
            }
        }
    }
}
