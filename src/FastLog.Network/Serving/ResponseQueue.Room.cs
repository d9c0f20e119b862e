namespace FastLog.Network;

/// <content>Whether there is memory for a request.</content>
public sealed partial class ResponseQueue
{
    // Enough to keep a disk's thread busy, and so little that a disk that hangs leaves memory for the others.
    private const long KeptBytesMax = 2 * 1024 * 1024;

    private long _keptBytes;
    private bool _asksForWrite;

    /// <summary>The bytes of this connection's requests and responses that count against the bounds.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Whether the read loop waits for its turn, for a disk, or for memory that others hold.</summary>
    public bool IsWaitingForOthers
    {
        get
        {
            lock (_gate)
            {
                return _readerWait is ReaderWait.Turn or ReaderWait.Disk || (_readerWait == ReaderWait.Room && !IsFull);
            }
        }
    }

    /// <summary>Whether a request has arrived that starts only when those before it are finished.</summary>
    public bool IsWaitingForTurn
    {
        get
        {
            lock (_gate)
            {
                return _readerWait == ReaderWait.Turn;
            }
        }
    }

    /// <summary>Whether the answer that is being sent counts against the bound of writes.</summary>
    public bool IsSendingWrite
    {
        get
        {
            lock (_gate)
            {
                return _taken is { IsWrite: true };
            }
        }
    }

    private bool IsFull => _count >= options.ConnectionPendingResponsesMax || _bytes >= BytesMax;

    // Writes that wait for a slow follower could fill their bound by their number. So its second half is for the
    // connections that have nothing pending. The others go on when an answer of their own has left. A long request
    // waits before it arrives, so that it holds none of the memory for arriving requests meanwhile.
    private bool Yields => _asksForWrite && _count > 0 && connection.Kind != PeerKind.Node && writes!.IsHalfFull;

    // What is not a write has the smaller of the shared bounds, and no connection fills that alone either.
    private long BytesMax => writes is null || _asksForWrite
        ? _bytesMax
        : Math.Min(_bytesMax, Math.Max(1, (options.QueuedBytesMax - options.WriteBytesMax) / 2));

    /// <summary>Asks whether the first bytes of a long request may be taken in.</summary>
    /// <param name="stream">The request's stream, if that is known.</param>
    /// <param name="bytes">What to charge against the bound of all connections; null for a request that reserves its
    /// memory as it arrives.</param>
    public Admission TryBegin(RequestStream? stream, long? bytes)
    {
        lock (_gate)
        {
            _asksForWrite = IsWrite(stream);
            return _closed || _draining ? Admission.Stopped
                : WaitsWhileMuted() ? Admission.Wait
                : Yields ? WaitUnless(hasRoom: false)
                : ChargeIfRoom(bytes is null ? null : _budget, bytes ?? 0, isShort: false);
        }
    }

    /// <summary>Asks whether a long request may arrive up to <paramref name="wantedBytes"/>.</summary>
    public Admission TryReserve(ArrivalBudget.Claim claim, long arrivedBytes, long wantedBytes)
    {
        lock (_gate)
        {
            if (_closed || _draining)
            {
                return Admission.Stopped;
            }

            return WaitUnless(claim.Budget!.TryReserve(claim, arrivedBytes, wantedBytes));
        }
    }

    /// <summary>A request's memory is kept for a disk. It counts even when the connection has closed.</summary>
    public void ChargeKept(long bytes)
    {
        lock (_gate)
        {
            _keptBytes += bytes;
            (writes ?? _budget).Charge(bytes);
        }
    }

    /// <summary>Takes back what <see cref="ChargeKept"/> charged.</summary>
    public void ReleaseKept(long bytes)
    {
        bool wake;
        lock (_gate)
        {
            _keptBytes -= bytes;
            wake = _keptBytes <= KeptBytesMax / 2 && TakeReaderWait(ReaderWait.Disk);
        }

        (writes ?? _budget).Release(bytes);
        if (wake)
        {
            _readerWake.Set();
        }
    }

    /// <inheritdoc cref="PendingResponse.MarkStored"/>
    public void OnStored(PendingResponse response, long waitingBytes)
    {
        var bytes = Math.Max(0, response.ChargedBytes - options.RequestOverheadBytes - waitingBytes);
        lock (_gate)
        {
            // A connection that has closed has given all of it back.
            if (response is not { State: ResponseState.Pending, IsWrite: true })
            {
                return;
            }

            response.StoredBytes = bytes;
        }

        writes!.Release(bytes);
    }

    private bool IsWrite(RequestStream? stream) =>
        writes is not null && connection.LoginRequestBytesMax is null
        && (stream is { IsOfWrites: true } || connection.Kind == PeerKind.Node);

    private RequestBytesBudget BudgetOf(PendingResponse response) => response.IsWrite ? writes! : _budget;

    // Produces that fill the bound may wait for a follower's fetch, and members must not miss their heartbeats.
    private bool IsShort(RequestStream? stream, long bytes) =>
        (connection.Kind == PeerKind.Node && stream is not { IsOfWrites: true }) || (stream is { IsWaitedFor: true }
            ? (_count == 0 || _unfinished > 0) && bytes <= BlockPool.MediumBytes
            : _count == 0 && bytes <= (stream is null ? BlockPool.MediumBytes : BlockPool.SmallBytes));

    private Admission ChargeIfRoom(RequestBytesBudget? shared, long bytes, bool isShort)
    {
        if (_keptBytes >= KeptBytesMax)
        {
            _readerWait = ReaderWait.Disk;
            return Admission.Wait;
        }

        return WaitUnless(!IsFull && (shared is null || shared.TryCharge(bytes, this, isShort)));
    }

    private Admission WaitUnless(bool hasRoom)
    {
        _readerWait = hasRoom ? _readerWait : ReaderWait.Room;
        return hasRoom ? Admission.Admitted : Admission.Wait;
    }
}
