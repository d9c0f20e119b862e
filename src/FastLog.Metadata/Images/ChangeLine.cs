using FastLog.Platform;

namespace FastLog.Metadata.Images;

/// <summary>
/// Carries out changes of the metadata in their order: on the caller's thread, but one that takes long on a thread of
/// its own, and so those that come meanwhile. After one that failed there, none is carried out. One caller at a time.
/// </summary>
internal sealed class ChangeLine(Action<MetadataDelta> carryOut)
{
    // Each holds an image. Beyond it the caller waits, and the rest stays in the log.
    private const int WaitingMax = 1000;

    private readonly TaskCompletionSource<Exception> _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _done = Task.CompletedTask;
    private int _waitingCount;

    /// <summary>Completes when all that were added so far are carried out.</summary>
    public Task Done => _done;

    /// <summary>Completes with what a change threw on a thread of its own.</summary>
    public Task<Exception> Failed => _failed.Task;

    public void Add(MetadataDelta delta, bool takesLong)
    {
        if ((_done.IsCompleted && !takesLong) || Volatile.Read(ref _waitingCount) >= WaitingMax)
        {
            CarryOutAfter(_done, delta);
            return;
        }

        Interlocked.Increment(ref _waitingCount);
        _done = NodeEnvironment.Current.RunAfter(_done, before => CarryOutAside(before, delta));
    }

    private void CarryOutAfter(Task before, MetadataDelta delta)
    {
        before.GetAwaiter().GetResult();
        carryOut(delta);
    }

    private void CarryOutAside(Task before, MetadataDelta delta)
    {
        Interlocked.Decrement(ref _waitingCount);
        try
        {
            CarryOutAfter(before, delta);
        }
        catch (Exception failure)
        {
            _failed.TrySetResult(failure);
            throw;
        }
    }
}
