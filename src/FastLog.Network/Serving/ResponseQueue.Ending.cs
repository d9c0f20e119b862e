using FastLog.Platform;

namespace FastLog.Network;

/// <content>How a connection ends: with its answers, or without them.</content>
public sealed partial class ResponseQueue
{
    /// <summary>No further request is admitted.</summary>
    /// <returns>True when nothing is left to be answered.</returns>
    public bool BeginDrain()
    {
        bool isEmpty;
        lock (_gate)
        {
            _draining = true;
            isEmpty = _count == 0;
        }

        WakeReader();
        return isEmpty;
    }

    /// <summary>Drops all responses: the completed ones now, each of the others when it is completed.</summary>
    public void Close()
    {
        PendingResponse? completed;
        RequestBytesBudget charged;
        long otherBytes;
        long writeBytes;
        bool wakeSender;
        lock (_gate)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
            charged = _budget;
            completed = OrphanAll(out otherBytes, out writeBytes);
            wakeSender = !_sending;
            _sending = true;
        }

        charged.Release(otherBytes);
        writes?.Release(writeBytes);
        WakeReader();
        while (completed is not null)
        {
            var next = completed.Next;
            connection.Recycle(completed);
            completed = next;
        }

        if (wakeSender)
        {
            NodeEnvironment.Current.Queue(this);
        }
    }

    /// <summary>Empties the queue: returns the completed responses as a chain and leaves the others to whoever
    /// completes them. A write that waits for followers keeps its memory, and so counts until then.</summary>
    private PendingResponse? OrphanAll(out long otherBytes, out long writeBytes)
    {
        PendingResponse? completed = null;
        var bytes = 0L;
        (otherBytes, writeBytes) = (0, 0);
        for (var response = _head; response is not null;)
        {
            var next = response.Next;
            response.Next = null;
            bytes += response.ChargedBytes;
            otherBytes += response.IsWrite ? 0 : response.ChargedBytes;
            var waitsOn = response is { State: ResponseState.Pending, StoredBytes: not null };
            writeBytes += response.IsWrite && !waitsOn ? response.SharedBytes : 0;
            _count--;
            if (response.State == ResponseState.Pending)
            {
                response.State = ResponseState.Orphaned;
            }
            else
            {
                response.Next = completed;
                completed = response;
            }

            response = next;
        }

        _bytes -= bytes;
        _head = null;
        _tail = null;
        return completed;
    }
}
