namespace FastLog.Network;

/// <summary>
/// The memory of long requests that have not been taken yet, over all connections. Each reserves the next part of
/// itself before it is read; at the bound it waits, and the oldest request goes on first.
/// </summary>
/// <remarks>
/// Unfinished requests could fill the bound and wait for each other for ever. So one at a time may leave it and arrive
/// to its end. Lock order: the gate of a <see cref="ResponseQueue"/>, then this one's; waiters are woken outside of it.
/// The gate is taken only while some request is at the bound.
/// </remarks>
/// <param name="bytesMax">The bound; less than 0 for none.</param>
internal sealed class ArrivalBudget(long bytesMax)
{
    private readonly Lock _gate = new();
    private readonly PriorityQueue<Claim, long> _waiting = new();
    private Claim? _beyond;
    private long _reservedBytes;
    private long _arrivedBytes;
    private long _lastNumber;
    private int _atBoundCount;

    /// <summary>How much of these requests has arrived.</summary>
    public long ArrivedBytes => Interlocked.Read(ref _arrivedBytes);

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

    /// <summary>Lets a request have so many bytes in all. If it has to wait, its connection is woken when it has them.
    /// </summary>
    public bool TryReserve(Claim claim, long arrivedBytes, long wantedBytes)
    {
        Interlocked.Add(ref _arrivedBytes, arrivedBytes - claim.ArrivedBytes);
        claim.ArrivedBytes = arrivedBytes;
        claim.Number = claim.IsOpen ? claim.Number : Interlocked.Increment(ref _lastNumber);
        if (!claim.IsAtBound)
        {
            claim.WantedBytes = wantedBytes;
            if (wantedBytes <= claim.ReservedBytes || (Volatile.Read(ref _atBoundCount) == 0 && TryGrantWithin(claim)))
            {
                return true;
            }

            // Before the next look, so that a release after it takes the gate.
            claim.IsAtBound = true;
            Interlocked.Increment(ref _atBoundCount);
        }

        lock (_gate)
        {
            if (wantedBytes <= claim.ReservedBytes || claim.IsWaiting)
            {
                return !claim.IsWaiting;
            }

            claim.WantedBytes = wantedBytes;
            var isNext = claim == _beyond || !_waiting.TryPeek(out _, out var oldest) || claim.Number < oldest;
            if (isNext && TryGrant(claim))
            {
                if (claim != _beyond)
                {
                    LeaveBound(claim);
                }

                return true;
            }

            claim.IsWaiting = true;
            _waiting.Enqueue(claim, claim.Number);
            return false;
        }
    }

    /// <summary>The request was taken, or its connection has ended. Wakes those that have room now.</summary>
    public void Release(Claim claim)
    {
        if (!claim.IsOpen)
        {
            return;
        }

        if (claim.IsAtBound)
        {
            lock (_gate)
            {
                if (claim.IsWaiting)
                {
                    _waiting.Remove(claim, out _, out _);
                }

                if (claim == _beyond)
                {
                    (_beyond, claim.ReservedBytes) = (null, 0);
                }

                LeaveBound(claim);
            }
        }

        Interlocked.Add(ref _arrivedBytes, -claim.ArrivedBytes);
        Interlocked.Add(ref _reservedBytes, -claim.ReservedBytes);
        (claim.Number, claim.ArrivedBytes, claim.ReservedBytes, claim.IsWaiting) = (0, 0, 0, false);
        while (Volatile.Read(ref _atBoundCount) > 0 && GrantNext() is { } next)
        {
            next.Wake();
        }
    }

    private Claim? GrantNext()
    {
        lock (_gate)
        {
            if (!_waiting.TryPeek(out var next, out _) || !TryGrant(next))
            {
                return null;
            }

            next.IsWaiting = false;
            return _waiting.Dequeue();
        }
    }

    private void LeaveBound(Claim claim)
    {
        claim.IsAtBound = false;
        Interlocked.Decrement(ref _atBoundCount);
    }

    private bool TryGrant(Claim claim)
    {
        if (claim != _beyond && TryGrantWithin(claim))
        {
            return true;
        }

        if (_beyond is null)
        {
            _beyond = claim;
            Interlocked.Add(ref _reservedBytes, -claim.ReservedBytes);
        }
        else if (claim != _beyond)
        {
            return false;
        }

        claim.Grant();
        return true;
    }

    private bool TryGrantWithin(Claim claim)
    {
        var moreBytes = claim.WantedBytes - claim.ReservedBytes;
        long before;
        do
        {
            before = Interlocked.Read(ref _reservedBytes);
            if (bytesMax >= 0 && before + moreBytes > bytesMax)
            {
                return false;
            }
        }
        while (Interlocked.CompareExchange(ref _reservedBytes, before + moreBytes, before) != before);
        claim.Grant();
        return true;
    }

    /// <summary>What one connection has, for one request after the other.</summary>
    /// <param name="wake">Has the connection ask again.</param>
    internal sealed class Claim(Action wake)
    {
        /// <summary>The age of its request, from 1 on; 0 between requests.</summary>
        public long Number { get; set; }

        public long ArrivedBytes { get; set; }

        public long ReservedBytes { get; set; }

        public long WantedBytes { get; set; }

        /// <summary>It may be waiting, or beyond the bound, and so the gate guards it. Only its connection sets this.
        /// </summary>
        public bool IsAtBound { get; set; }

        public bool IsWaiting { get; set; }

        /// <summary>Grows as long as the connection gets on.</summary>
        public long GrantsCount { get; private set; }

        public bool IsOpen => Number != 0;

        public void Grant() => (ReservedBytes, GrantsCount) = (WantedBytes, GrantsCount + 1);

        public void Wake() => wake();
    }
}
