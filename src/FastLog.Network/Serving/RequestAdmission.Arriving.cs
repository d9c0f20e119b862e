namespace FastLog.Network;

/// <content>Long requests, which need memory before they have arrived. For the read loop.</content>
public sealed partial class RequestAdmission
{
    private long _announcedBytes;

    /// <summary>What the request that is arriving has reserved.</summary>
    internal ArrivalBudget.Claim Claim { get; }

    /// <summary>The largest request of a client that has to log in and has not yet; null for others.</summary>
    internal int? LoginRequestBytesMax { get; private set; }

    /// <summary>Asks whether a long request may begin to arrive, and opens its <see cref="Claim"/>.</summary>
    internal Verdict TryOpen(RequestStream? stream, int sizeBytes)
    {
        var verdict = TryBegin(stream, shared: null, bytes: 0);
        if (verdict == Verdict.GoOn)
        {
            var isOfNode = IsOfNode;
            var isApart = (isOfNode || Writes is not null) && stream is not { IsOfWrites: true }
                && sizeBytes <= _context.OtherArrivals.RequestBytesMax;
            (isApart ? _context.OtherArrivals : _context.Arrivals).Open(Claim, sizeBytes, isApart && isOfNode);
        }

        return verdict;
    }

    /// <summary>Asks for its next step, and lowers <paramref name="neededBytes"/> to the end of that.</summary>
    internal Verdict TryReserve(long arrivedBytes, ref int neededBytes)
    {
        neededBytes = (int)Math.Min(neededBytes, ArrivalBudget.EndOfStepAfter(arrivedBytes));
        lock (_gate)
        {
            return _queue.IsEnding ? Verdict.Stop
                : Claim.Budget!.TryReserve(Claim, arrivedBytes, neededBytes) ? Verdict.GoOn
                : WaitFor(Awaited.Room);
        }
    }

    /// <summary>Whoever has not logged in yet is charged for all of a request as soon as he announces it: there may be
    /// thousands of him.</summary>
    internal Verdict TryAnnounce(int sizeBytes)
    {
        var verdict = _announcedBytes > 0 ? Verdict.GoOn : TryBegin(stream: null, _budget, sizeBytes);
        _announcedBytes = verdict == Verdict.GoOn ? sizeBytes : 0;
        return verdict;
    }

    /// <summary>The request was handled, or will never be: gives back what it held for its arrival.</summary>
    internal void EndArrival()
    {
        Claim.Budget?.Release(Claim);
        if (_announcedBytes > 0)
        {
            _budget.Release(_announcedBytes);
            _announcedBytes = 0;
        }
    }

    /// <inheritdoc cref="Connection.BeginLogin"/>
    internal void BeginLogin(int requestBytesMax)
    {
        LoginRequestBytesMax = requestBytesMax;
        // So little that an answer has to be read before the next request is taken.
        MoveTo(_context.LoginBudget, BlockPool.SmallBytes);
    }

    /// <summary>Gives a client that has logged in the ordinary bounds, unless a request is charged to those of the
    /// login already.</summary>
    internal void LiftLoginBounds()
    {
        if (LoginRequestBytesMax is not null && _announcedBytes == 0 && _connection.HasProved)
        {
            LoginRequestBytesMax = null;
            MoveTo(_context.Budget, Options.ConnectionQueuedBytesMax);
        }
    }

    private Verdict TryBegin(RequestStream? stream, RequestBytesBudget? shared, long bytes)
    {
        lock (_gate)
        {
            _asksForWrite = IsWrite(stream);
            return _queue.IsEnding ? Verdict.Stop
                : IsMuted ? WaitFor(Awaited.Sound)
                : Yields ? WaitFor(Awaited.Room)
                : ChargeIfRoom(shared, bytes, isShort: false);
        }
    }
}
