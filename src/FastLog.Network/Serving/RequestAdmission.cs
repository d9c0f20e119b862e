namespace FastLog.Network;

/// <summary>Decides when the next request of a connection is taken. MEMORY.md has the rules, with examples.</summary>
/// <remarks>It shares its gate with the connection's <see cref="ResponseQueue"/>. So one lock judges a request and
/// queues its response, and no answer leaves unnoticed between a refusal and the wait for that answer.</remarks>
public sealed partial class RequestAdmission
{
    private readonly Connection _connection;
    private readonly ServingContext _context;
    private readonly ResponseQueue _queue;
    private readonly Lock _gate;
    private bool _asksForWrite;

    internal RequestAdmission(Connection connection, ServingContext context, Lock gate)
    {
        (_connection, _context, _queue, _gate) = (connection, context, connection.Queue, gate);
        (_budget, _bytesMax) = (context.Budget, context.Options.ConnectionQueuedBytesMax);
        Claim = new(WakeReader);
    }

    private NetworkOptions Options => _context.Options;

    private bool IsFull => _queue.Count >= Options.ConnectionPendingResponsesMax || _bytes >= BytesMax;

    // What is not a write has the smaller of the shared bounds, and no connection fills that alone either.
    private long BytesMax => Writes is null || _asksForWrite
        ? _bytesMax
        : Math.Min(_bytesMax, Math.Max(1, (Options.QueuedBytesMax - Options.WriteBytesMax) / 2));

    // Writes that wait for a slow follower could fill their bound by their number. So its second half is for the
    // connections that have nothing pending. The others go on when an answer of their own has left. A long request
    // waits before it arrives, so that it holds none of the memory for arriving requests meanwhile.
    private bool Yields => _asksForWrite && _queue.Count > 0 && !IsOfNode && Writes!.IsHalfFull;

    private bool IsOfNode => _connection.Kind == PeerKind.Node;

    /// <summary>Takes a request that has arrived and queues its response, if it has its turn and room.</summary>
    /// <param name="response">Stays the caller's unless the request is taken.</param>
    /// <param name="stream">What the request may overlap with; null for nothing.</param>
    /// <param name="bytes">The size of the request.</param>
    internal Verdict TryTake(PendingResponse response, RequestStream? stream, long bytes)
    {
        (response.ChargedBytes, response.IsWrite) = (CostOf(stream, bytes), IsWrite(stream));
        lock (_gate)
        {
            if (_queue.IsEnding)
            {
                return Verdict.Stop;
            }

            // A long request that began to arrive before is taken: it would hold its memory, which is everybody's.
            if (IsMuted && _announcedBytes == 0 && !Claim.IsOpen)
            {
                return WaitFor(Awaited.Sound);
            }

            if (!_queue.MayStart(stream))
            {
                return WaitFor(Awaited.Turn);
            }

            _asksForWrite = response.IsWrite;
            if (_announcedBytes > 0)
            {
                // Its memory is in use already, so nobody would be helped if it waited.
                _budget.Charge(response.ChargedBytes - _announcedBytes);
                _announcedBytes = 0;
            }
            else if (!Claim.IsOpen && Yields)
            {
                return WaitFor(Awaited.Room);
            }
            else if (ChargeIfRoom(BudgetOf(response), response.ChargedBytes, IsShort(stream, bytes)) == Verdict.Wait)
            {
                return Verdict.Wait;
            }

            _bytes += response.ChargedBytes;
            _queue.Add(response, stream);
            return Verdict.GoOn;
        }
    }

    // The room that short requests have beyond the bound allows for no more than one largest request.
    private long CostOf(RequestStream? stream, long bytes) =>
        Options.RequestOverheadBytes + (stream is null && bytes > BlockPool.MediumBytes
            ? Math.Min(Options.DecodedFactor * bytes, Options.SocketRequestBytesMax)
            : bytes);

    private bool IsWrite(RequestStream? stream) =>
        Writes is not null && LoginRequestBytesMax is null && (stream is { IsOfWrites: true } || IsOfNode);

    // Produces that fill the bound may wait for a follower's fetch, and members must not miss their heartbeats.
    private bool IsShort(RequestStream? stream, long bytes) =>
        (IsOfNode && stream is not { IsOfWrites: true }) || (stream is { IsWaitedFor: true }
            ? (_queue.Count == 0 || _queue.HasUnfinished) && bytes <= BlockPool.MediumBytes
            : _queue.Count == 0 && bytes <= (stream is null ? BlockPool.MediumBytes : BlockPool.SmallBytes));

    private Verdict ChargeIfRoom(RequestBytesBudget? shared, long bytes, bool isShort) =>
        _keptBytes >= KeptBytesMax ? WaitFor(Awaited.Disk)
        : IsFull || shared?.TryCharge(bytes, this, isShort) == false ? WaitFor(Awaited.Room)
        : Verdict.GoOn;
}
