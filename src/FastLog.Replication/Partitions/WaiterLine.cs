using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Replication.Partitions;

/// <summary>
/// Those who wait for one advancing offset of a partition, which <see cref="OffsetWaiters"/> keeps and passes in.
/// <para>
/// No wake-up is lost: a waiter announces itself before it compares the offset, and the offset moves before anybody
/// looks for waiters. So an offset that nobody waits for, as most are, moves without the lock.
/// No waiter is called twice: it leaves the ring, under the lock, before it is called. The calls happen outside of
/// the lock and one at a time: whoever finds a calling thread at work only leaves the new offset for it, so waiters
/// are called in order of their offsets.
/// </para>
/// </summary>
internal sealed class WaiterLine(Partition partition)
{
    private readonly Lock _lock = new();
    private OffsetWaiterRing _ring = new();

    // Whether a waiter may be registered, or is being called. It changes only under the lock.
    private bool _isInUse;
    private ErrorCode _failure = ErrorCode.None;

    // Set while a thread is calling waiters; the fields tell RemoveWaiter whom it would have to wait for.
    private bool _isCalling;
    private int _callingThreadId;
    private IOffsetWaiter? _called;
    private long _callsStarted;

    /// <summary>How many are waiting.</summary>
    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _ring.Count;
            }
        }
    }

    /// <summary>
    /// False if the offset is reached already. Else the waiter will be called once; if the partition has failed, at
    /// once and by this very thread.
    /// </summary>
    public bool TryAdd(IOffsetWaiter waiter, long endOffset, ref long reached)
    {
        ErrorCode failure;
        lock (_lock)
        {
            Interlocked.Exchange(ref _isInUse, true);
            if (Volatile.Read(ref reached) >= endOffset)
            {
                return false;
            }

            failure = _failure;
            if (failure == ErrorCode.None)
            {
                _ring.Add(waiter, endOffset);
                return true;
            }
        }

        waiter.OnPartitionFailed(partition, failure);
        return true;
    }

    /// <summary>Takes the waiter out; when this returns it will not be called any more, or has been called.</summary>
    /// <returns>How many registrations of it were taken out, that is how many calls will not come.</returns>
    public int Remove(IOffsetWaiter waiter)
    {
        if (!Volatile.Read(ref _isInUse))
        {
            return 0;
        }

        int removed;
        long call;
        lock (_lock)
        {
            removed = _ring.Remove(waiter);
            NoteUse();
            if (!ReferenceEquals(_called, waiter) || _callingThreadId == Environment.CurrentManagedThreadId)
            {
                return removed;
            }

            call = _callsStarted;
        }

        WaitForCall(waiter, call);
        return removed;
    }

    /// <summary>The offset has moved: calls everyone who waited for it or for less.</summary>
    public void CallReached(ref long reached)
    {
        if (Volatile.Read(ref _isInUse))
        {
            CallDue(ErrorCode.None, ref reached);
        }
    }

    /// <summary>Tells all, and all who come later, that the offset will not be reached.</summary>
    public void Fail(ErrorCode error, ref long reached)
    {
        Invariant.Check(error != ErrorCode.None, "a failure has an error code");
        CallDue(error, ref reached);
    }

    /// <summary>
    /// Tells some of those who wait now that they are not to wait on; the others and later ones do. Only for waiters
    /// that count their calls: <see cref="Remove"/> does not wait for these.
    /// </summary>
    public void Dismiss(Func<IOffsetWaiter, bool> isConcerned, ErrorCode error)
    {
        List<IOffsetWaiter> dismissed;
        lock (_lock)
        {
            dismissed = _ring.TakeAll(isConcerned);
        }

        foreach (var waiter in dismissed)
        {
            Call(waiter, isReached: false, error);
        }
    }

    private void NoteUse() => Volatile.Write(ref _isInUse, _isCalling || _ring.Count > 0);

    private void CallDue(ErrorCode failure, ref long reached)
    {
        for (var isCaller = false; ; isCaller = true)
        {
            IOffsetWaiter waiter;
            bool isReached;
            lock (_lock)
            {
                _failure = isCaller || failure == ErrorCode.None ? _failure : failure;
                if (_isCalling && !isCaller)
                {
                    return;
                }

                isReached = _ring.Count > 0 && _ring.FirstEndOffset <= Volatile.Read(ref reached);
                _isCalling = isReached || (_ring.Count > 0 && _failure != ErrorCode.None);
                if (!_isCalling)
                {
                    (_called, _callingThreadId) = (null, 0);
                    NoteUse();
                    return;
                }

                _called = waiter = _ring.TakeFirst();
                (failure, _callingThreadId) = (_failure, Environment.CurrentManagedThreadId);
                _callsStarted++;
            }

            Call(waiter, isReached, failure);
        }
    }

    private void Call(IOffsetWaiter waiter, bool isReached, ErrorCode failure)
    {
        try
        {
            // What was reached before the partition failed is on disk: that waiter has its success.
            if (isReached)
            {
                waiter.OnOffsetReached(partition);
            }
            else
            {
                waiter.OnPartitionFailed(partition, failure);
            }
        }
        catch (Exception exception) when (partition.TryReportWaiterFault(exception))
        {
            // One request's fault must not keep the others of the partition waiting for ever.
        }
    }

    private void WaitForCall(IOffsetWaiter waiter, long call)
    {
        // Calls are short by contract, so waiting for one under way is a spin, not a blocked thread.
        var spin = new SpinWait();
        while (true)
        {
            lock (_lock)
            {
                if (_callsStarted != call || !ReferenceEquals(_called, waiter))
                {
                    return;
                }
            }

            spin.SpinOnce();
        }
    }
}
