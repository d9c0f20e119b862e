using FastLog.Records;

namespace FastLog.Network;

/// <content>What the requests that were taken count against the bounds, and until when. The queue calls the methods
/// that return a <see cref="Relief"/>, inside of the gate.</content>
public sealed partial class RequestAdmission
{
    // Enough to keep a disk's thread busy, and so little that a disk that hangs leaves memory for the others.
    private const long KeptBytesMax = 2 * 1024 * 1024;

    private RequestBytesBudget _budget;
    private long _bytesMax;
    private long _bytes;
    private long _keptBytes;

    /// <summary>The bytes of this connection's requests and responses that count against the bounds.</summary>
    internal long Bytes => Volatile.Read(ref _bytes);

    private RequestBytesBudget? Writes => _context.Writes;

    /// <summary>A request's memory is kept for a disk. It counts even when the connection has closed.</summary>
    public void ChargeKept(long bytes)
    {
        lock (_gate)
        {
            _keptBytes += bytes;
            (Writes ?? _budget).Charge(bytes);
        }
    }

    /// <summary>Takes back what <see cref="ChargeKept"/> charged.</summary>
    public void ReleaseKept(long bytes)
    {
        Relief relief;
        lock (_gate)
        {
            _keptBytes -= bytes;
            relief = new(Writes ?? _budget, bytes, EndWaitIf(_keptBytes <= KeptBytesMax / 2, Awaited.Disk));
        }

        relief.Give();
    }

    /// <inheritdoc cref="PendingResponse.MarkStored"/>
    internal void ReleaseStored(PendingResponse response, long waitingBytes)
    {
        var bytes = Math.Max(0, response.ChargedBytes - Options.RequestOverheadBytes - waitingBytes);
        lock (_gate)
        {
            // A connection that has closed has given all of it back.
            if (response is not { State: ResponseState.Pending, IsWrite: true })
            {
                return;
            }

            response.StoredBytes = bytes;
        }

        Writes!.Release(bytes);
    }

    /// <summary>A written response counts like a request, since its memory is in use until it is sent.</summary>
    internal Relief OnCompleted(PendingResponse response)
    {
        if (response.Frame.PooledBytes is > 0 and var bytes)
        {
            response.ChargedBytes += bytes;
            _bytes += bytes;
            BudgetOf(response).Charge(bytes);
        }

        return new(reader: EndWaitIf(!_queue.HasUnfinished, Awaited.Turn));
    }

    /// <summary>A response was sent or dropped, and counts no more.</summary>
    internal Relief OnReleased(PendingResponse response)
    {
        _bytes -= response.ChargedBytes;
        Invariant.Check(_queue.Count >= 0 && _bytes >= 0, "more responses were released than added");

        // A reader that a full queue stopped is woken only when there is room for many requests, not for each response.
        var hasRoom = _queue.Count <= Options.ConnectionPendingResponsesMax / 4 * 3 && _bytes <= BytesMax / 4 * 3;
        return new(BudgetOf(response), response.SharedBytes, EndWaitIf(hasRoom || _queue.Count == 0, Awaited.Room));
    }

    /// <summary>The responses from <paramref name="first"/> on are dropped. A write that waits for followers keeps its
    /// memory, and so counts until <see cref="OnOrphanCompleted"/>.</summary>
    internal (Relief OfOthers, Relief OfWrites) OnClosed(PendingResponse? first)
    {
        var (otherBytes, writeBytes) = (0L, 0L);
        for (var response = first; response is not null; response = response.Next)
        {
            var waitsOn = response is { State: ResponseState.Pending, StoredBytes: not null };
            _bytes -= response.ChargedBytes;
            otherBytes += response.IsWrite ? 0 : response.ChargedBytes;
            writeBytes += response.IsWrite && !waitsOn ? response.SharedBytes : 0;
        }

        return (new(_budget, otherBytes), new(Writes, writeBytes));
    }

    internal Relief OnOrphanCompleted(PendingResponse response) =>
        new(Writes, response.StoredBytes is null ? 0 : response.SharedBytes);

    private RequestBytesBudget BudgetOf(PendingResponse response) => response.IsWrite ? Writes! : _budget;

    /// <summary>Changes the shared bound and the connection's own, also for what is pending. No write may be.</summary>
    private void MoveTo(RequestBytesBudget next, long bytesMax)
    {
        Relief relief;
        lock (_gate)
        {
            relief = new(_budget, _bytes);
            next.Charge(_bytes);
            (_budget, _bytesMax) = (next, bytesMax);
        }

        relief.Give();
    }
}
