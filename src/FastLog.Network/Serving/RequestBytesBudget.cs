using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// The bytes of requests in flight over all connections, and the read loops that wait for them to become fewer.
/// </summary>
/// <remarks>The gate is taken only at the bound. Lock order: the gate of a <see cref="RequestAdmission"/>, then this
/// one's. Waiters are woken outside of it.</remarks>
/// <param name="bytesMax">The bound; less than 0 for none.</param>
/// <param name="bytesFree">A request of so many bytes does not wait.</param>
/// <param name="headroomBytes">How far beyond the bound short requests are still taken.</param>
public sealed class RequestBytesBudget(long bytesMax, long bytesFree = -1, long headroomBytes = 0)
{
    private readonly Lock _gate = new();
    private readonly Queue<RequestAdmission> _waiting = new();
    private readonly HashSet<RequestAdmission> _known = [];
    private long _bytes;

    /// <summary>The bytes in flight.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    public bool IsHalfFull => bytesMax >= 0 && Bytes >= bytesMax / 2;

    public bool HasWaiters
    {
        get
        {
            lock (_gate)
            {
                return _waiting.Count > 0;
            }
        }
    }

    /// <summary>Charges the bytes; if there is no room, notes that <paramref name="waiter"/> wants to be woken.</summary>
    public bool TryCharge(long bytes, RequestAdmission waiter, bool isShort)
    {
        if (TryAdd(bytes, isShort))
        {
            return true;
        }

        lock (_gate)
        {
            // A release after this second look finds the waiter.
            if (TryAdd(bytes, isShort))
            {
                return true;
            }

            if (_known.Add(waiter))
            {
                _waiting.Enqueue(waiter);
            }

            return false;
        }
    }

    /// <summary>Charges bytes that cannot wait: a response was written, or a client has logged in.</summary>
    public void Charge(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Takes charged bytes back, and wakes the read loops that wait for room.</summary>
    public void Release(long bytes)
    {
        var after = Interlocked.Add(ref _bytes, -bytes);
        Invariant.Check(after >= 0, "more request bytes were released than charged");

        // Requests wait only at their bound, so the release that goes below it reaches them all.
        var excess = after < bytesMax ? after - bytesMax : after - bytesMax - headroomBytes;
        if (excess >= 0 || excess + bytes < 0)
        {
            return;
        }

        int toWake;
        lock (_gate)
        {
            toWake = _waiting.Count;
        }

        for (; toWake > 0 && TryTakeWaiter(out RequestAdmission? waiter); toWake--)
        {
            waiter.WakeReader();
        }
    }

    private bool TryAdd(long bytes, bool isShort)
    {
        long before;
        do
        {
            // The last request may exceed the bound, since one that is larger than what ever gets free would otherwise
            // wait for ever.
            before = Bytes;
            if (bytesMax >= 0 && before - (isShort ? headroomBytes : 0) >= bytesMax && bytes > bytesFree)
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _bytes, before + bytes, before) != before);
        return true;
    }

    private bool TryTakeWaiter([System.Diagnostics.CodeAnalysis.NotNullWhen(true)] out RequestAdmission? waiter)
    {
        lock (_gate)
        {
            if (!_waiting.TryDequeue(out waiter))
            {
                return false;
            }

            _known.Remove(waiter);
            return true;
        }
    }
}
