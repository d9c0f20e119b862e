using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// The bytes of requests in flight over all connections, and the read loops that wait for them to become fewer. They
/// go on in the order in which they came: among thousands, one could otherwise lose the race for room again and again.
/// </summary>
/// <remarks>The gate is taken only while some wait. Lock order: the gate of a <see cref="RequestAdmission"/>, then this
/// one's. Waiters are woken outside of it.</remarks>
/// <param name="bytesMax">The bound; less than 0 for none.</param>
/// <param name="bytesFree">A request of so many bytes does not wait.</param>
/// <param name="headroomBytes">How far beyond the bound short requests are still taken.</param>
public sealed class RequestBytesBudget(long bytesMax, long bytesFree = -1, long headroomBytes = 0)
{
    private readonly Lock _gate = new();
    private readonly LinkedList<Waiter> _waiting = [];
    private readonly LinkedList<Waiter> _short = [];
    private readonly HashSet<(RequestAdmission, bool IsShort)> _known = [];
    private long _bytes;
    private int _waitingCount;

    /// <summary>The bytes in flight.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    public bool IsHalfFull => bytesMax >= 0 && Bytes >= bytesMax / 2;

    public bool HasWaiters => Volatile.Read(ref _waitingCount) > 0;

    /// <summary>Charges the bytes; if there is no room, or others wait for it, notes that <paramref name="waiter"/>
    /// wants to be woken.</summary>
    public bool TryCharge(long bytes, RequestAdmission waiter, bool isShort)
    {
        var goesFirst = waiter.TakeTurn() || isShort || bytes <= bytesFree;
        if ((goesFirst || !HasWaiters) && TryAdd(bytes, isShort))
        {
            return true;
        }

        lock (_gate)
        {
            // Before the second look, so that a release after it finds the waiter.
            Interlocked.Increment(ref _waitingCount);
            var isCharged = (goesFirst || _waiting.Count == 0) && TryAdd(bytes, isShort);
            if (!isCharged && _known.Add((waiter, isShort)))
            {
                var line = isShort ? _short : _waiting;
                _ = goesFirst ? line.AddFirst(new Waiter(waiter, bytes)) : line.AddLast(new Waiter(waiter, bytes));
            }

            _waitingCount = _waiting.Count + _short.Count;
            return isCharged;
        }
    }

    /// <summary>Charges bytes that cannot wait: a response was written, or a client has logged in.</summary>
    public void Charge(long bytes) => Interlocked.Add(ref _bytes, bytes);

    /// <summary>Takes charged bytes back, and wakes the read loops that have room now.</summary>
    public void Release(long bytes)
    {
        var after = Interlocked.Add(ref _bytes, -bytes);
        Invariant.Check(after >= 0, "more request bytes were released than charged");

        // Some of those that are woken have closed meanwhile, and leave their room unused.
        Wake(2 * bytes);
    }

    /// <summary>Wakes the oldest waiters that have room, until they want about so many bytes.</summary>
    public void Wake(long bytes = long.MaxValue)
    {
        for (var wokenBytes = 0L; HasWaiters && wokenBytes < bytes && TakeWaiter(wokenBytes) is { } waiter;)
        {
            wokenBytes += waiter.Bytes;
            waiter.Admission.GiveTurn();
        }
    }

    private bool IsFull(long bytes, bool isShort) => bytesMax >= 0 && bytes - (isShort ? headroomBytes : 0) >= bytesMax;

    private bool TryAdd(long bytes, bool isShort)
    {
        long before;
        do
        {
            // The last request may exceed the bound, since one that is larger than what ever gets free would otherwise
            // wait for ever.
            before = Bytes;
            if (IsFull(before, isShort) && bytes > bytesFree)
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _bytes, before + bytes, before) != before);
        return true;
    }

    private Waiter? TakeWaiter(long promisedBytes)
    {
        lock (_gate)
        {
            var line = _short.Count > 0 ? _short : _waiting;
            if (line.First?.Value is not { } first || IsFull(Bytes + promisedBytes, isShort: line == _short))
            {
                return null;
            }

            line.RemoveFirst();
            _known.Remove((first.Admission, line == _short));
            _waitingCount = _waiting.Count + _short.Count;
            return first;
        }
    }

    private readonly record struct Waiter(RequestAdmission Admission, long Bytes);
}
