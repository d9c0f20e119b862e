using System.Runtime.InteropServices;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>
/// The pending responses of one connection in the order of their requests: who may read on, who may send, and when.
/// </summary>
/// <remarks>
/// <para>A state machine under one short lock. No user code, socket call or wake-up happens inside of it.</para>
/// <para>A request starts when all before it are finished, except for those of its own <see cref="RequestStream"/>. All
/// unfinished requests are therefore of one stream, and the queue keeps only which one, and how many they are.</para>
/// <para>One thread at a time sends: the one that set <c>_sending</c>. While the read loop passes over received frames,
/// only the end of the pass starts the sending, on the read loop's own thread, so that all answers of the pass leave
/// together. At other times the thread that completes a response, which may be the disk's flusher, makes the sending
/// a <see cref="FollowUp"/>.</para>
/// </remarks>
public sealed partial class ResponseQueue(
    Connection connection, RequestBytesBudget budget, RequestBytesBudget? writes, NetworkOptions options)
    : IThreadPoolWorkItem
{
    private readonly Lock _gate = new();
    private readonly WakeSignal _senderWake = new(continuesOnPool: false);
    private readonly WakeSignal _readerWake = new(continuesOnPool: true);
    private RequestBytesBudget _budget = budget;
    private long _bytesMax = options.ConnectionQueuedBytesMax;
    private PendingResponse? _head;
    private PendingResponse? _tail;
    private PendingResponse? _taken;
    private long _releasedCount;
    private int _count;
    private long _bytes;
    private int _unfinished;
    private RequestStream? _stream;
    private bool _sending;
    private bool _inPass;
    private ReaderWait _readerWait;
    private int _mutesCount;
    private bool _draining;
    private bool _closed;

    private enum ReaderWait
    {
        None,

        /// <summary>Too much is pending: until responses were sent, here or on other connections.</summary>
        Room,

        /// <summary>Until the requests before it are finished.</summary>
        Turn,

        /// <summary>Until the connection is no longer muted.</summary>
        Sound,

        /// <summary>Until a disk has taken some of the requests that are kept for it.</summary>
        Disk,
    }

    /// <summary>What the bytes count against, besides the bound of the connection. For the read loop, which alone has
    /// it changed.</summary>
    public RequestBytesBudget Budget => _budget;

    /// <summary>Requests taken and not yet answered.</summary>
    public int Count => Volatile.Read(ref _count);

    public bool IsClosed => Volatile.Read(ref _closed);

    public bool IsDraining => Volatile.Read(ref _draining);

    /// <summary>Whether responses are being sent. If no byte leaves meanwhile, the peer does not read.</summary>
    public bool IsSending => Volatile.Read(ref _sending);

    /// <summary>How many responses were sent or dropped.</summary>
    public long ReleasedCount => Volatile.Read(ref _releasedCount);

    public bool IsMuted => Volatile.Read(ref _mutesCount) > 0;

    /// <summary>Whether a request behind the last one could start before that is finished. For the read loop.</summary>
    public bool MayOverlap => _stream is not null;

    /// <summary>Whether the read loop waits here. It does not notice then that the peer closed the
    /// connection.</summary>
    public bool IsReaderWaiting
    {
        get
        {
            lock (_gate)
            {
                return _readerWait != ReaderWait.None;
            }
        }
    }

    /// <summary>From now on the bytes count against other bounds, those that are pending too. For the beginning and the
    /// end of a login, when no write is pending.</summary>
    /// <param name="next">The bound that the connection shares with others.</param>
    /// <param name="bytesMax">Its own.</param>
    public void MoveTo(RequestBytesBudget next, long bytesMax)
    {
        RequestBytesBudget before;
        long bytes;
        lock (_gate)
        {
            (before, bytes) = (_budget, _bytes);
            next.Charge(bytes);
            (_budget, _bytesMax) = (next, bytesMax);
        }

        before.Release(bytes);
    }

    /// <summary>Waits until it is worth asking again, after an answer of <see cref="Admission.Wait"/>.</summary>
    public ValueTask WaitToGoOnAsync() => _readerWake.WaitAsync();

    /// <summary>Starts a request, if it is its turn and there is room: puts its response at the end of the queue.</summary>
    /// <param name="response">Stays the caller's unless the request is admitted.</param>
    /// <param name="stream">What the request may overlap with; null for nothing.</param>
    /// <param name="bytes">The size of the request.</param>
    /// <param name="chargedBytes">How much of that was charged while the request arrived. Unless it is 0, the request
    /// is not asked to wait for room again.</param>
    /// <param name="isReserved">Whether it holds memory of the <see cref="ArrivalBudget"/>.</param>
    public Admission TryAdd(
        PendingResponse response, RequestStream? stream, long bytes, long chargedBytes, bool isReserved)
    {
        response.Queue = this;
        // The room that short requests have beyond the bound allows for no more than one largest request.
        var decodedBytes = stream is null && bytes > BlockPool.MediumBytes
            ? Math.Min(options.DecodedFactor * bytes, options.SocketRequestBytesMax)
            : bytes;
        response.ChargedBytes = decodedBytes + options.RequestOverheadBytes;
        response.IsWrite = IsWrite(stream);
        lock (_gate)
        {
            if (_closed || _draining)
            {
                return Admission.Stopped;
            }

            // A long request that began to arrive before is taken: it would hold its memory, which is everybody's.
            if (chargedBytes == 0 && !isReserved && WaitsWhileMuted())
            {
                return Admission.Wait;
            }

            if (_unfinished > 0 && (stream is null || stream != _stream))
            {
                _readerWait = ReaderWait.Turn;
                return Admission.Wait;
            }

            _asksForWrite = response.IsWrite;
            if (chargedBytes > 0)
            {
                // Its memory is in use already, so nobody would be helped if it waited.
                _budget.Charge(response.ChargedBytes - chargedBytes);
            }
            else if (!isReserved && Yields)
            {
                return WaitUnless(hasRoom: false);
            }
            else if (ChargeIfRoom(BudgetOf(response), response.ChargedBytes, IsShort(stream, bytes)) == Admission.Wait)
            {
                return Admission.Wait;
            }

            response.State = ResponseState.Pending;
            _unfinished++;
            _stream = stream;
            _count++;
            _bytes += response.ChargedBytes;
            if (_tail is null)
            {
                _head = response;
            }
            else
            {
                _tail.Next = response;
            }

            _tail = response;
            return Admission.Admitted;
        }
    }

    /// <summary>No request starts until each call has had its <see cref="Unmute"/>.</summary>
    public void Mute()
    {
        lock (_gate)
        {
            _mutesCount++;
        }
    }

    /// <summary>Takes back one <see cref="Mute"/>. The read loop goes on upon another thread.</summary>
    public void Unmute()
    {
        bool wake;
        lock (_gate)
        {
            wake = --_mutesCount == 0 && TakeReaderWait(ReaderWait.Sound);
        }

        if (wake)
        {
            _readerWake.Set();
        }
    }

    /// <summary>No request starts before all that started are finished.</summary>
    public void HoldFollowing()
    {
        lock (_gate)
        {
            _stream = null;
        }
    }

    /// <summary>Marks a response as completed. Starts the sending if the response is the next to leave, and wakes the
    /// read loop if a request waited for it.</summary>
    public void Complete(PendingResponse response, ResponseState outcome)
    {
        bool start = false;
        bool wake = false;
        bool isOrphan;
        lock (_gate)
        {
            isOrphan = response.State == ResponseState.Orphaned;
            if (response.State == ResponseState.Abandoned)
            {
                return;
            }

            Invariant.Check(isOrphan || response.State == ResponseState.Pending, "a response was completed twice");
            response.State = outcome;
            if (!isOrphan)
            {
                ChargeWritten(response);
                start = TryStartSending(response);
                _unfinished--;
                wake = _unfinished == 0 && TakeReaderWait(ReaderWait.Turn);
            }
        }

        if (wake)
        {
            _readerWake.Set();
        }

        if (start)
        {
            FollowUp.Queue(this);
        }
        else if (isOrphan)
        {
            writes?.Release(response.StoredBytes is null ? 0 : response.SharedBytes);
            connection.Recycle(response);
        }
    }

    /// <summary>Gives up on a response whose request failed in Process, unless it was completed before it failed.
    /// </summary>
    public void Abandon(PendingResponse response)
    {
        lock (_gate)
        {
            if (response.Queue == this && response.State == ResponseState.Pending)
            {
                response.State = ResponseState.Abandoned;
                _unfinished--;
            }
        }
    }

    /// <summary>From here on completed responses wait for <see cref="EndPass"/>.</summary>
    public void BeginPass()
    {
        lock (_gate)
        {
            _inPass = true;
        }
    }

    /// <summary>Sends what is ready, on the calling thread as far as the socket takes it.</summary>
    public void EndPass()
    {
        bool start;
        lock (_gate)
        {
            _inPass = false;
            start = TryStartSending(_head);
        }

        if (start)
        {
            _senderWake.Set();
        }
    }

    /// <summary>The sending loop waits here until it is to send.</summary>
    public ValueTask WaitForReadyAsync() => _senderWake.WaitAsync();

    /// <summary>Takes the completed responses at the head, linked by Next. Null when there are none: the caller then no
    /// longer sends.</summary>
    public PendingResponse? TakeReady(int responsesMax)
    {
        lock (_gate)
        {
            if (_closed || !IsReady(_head))
            {
                _sending = false;
                return null;
            }

            PendingResponse first = _head!;
            PendingResponse last = first;
            for (int taken = 1; taken < responsesMax && IsReady(last.Next); taken++)
            {
                last = last.Next!;
            }

            _head = last.Next;
            _tail = _head is null ? null : _tail;
            last.Next = null;
            return _taken = first;
        }
    }

    /// <summary>A response was sent or dropped, and no longer counts against the bounds.</summary>
    /// <returns>True when the connection drains and this was the last one.</returns>
    public bool OnReleased(PendingResponse response)
    {
        bool wake;
        bool drained;
        RequestBytesBudget charged;
        lock (_gate)
        {
            charged = BudgetOf(response);
            _taken = response.Next;
            _releasedCount++;
            _count--;
            _bytes -= response.ChargedBytes;
            Invariant.Check(_count >= 0 && _bytes >= 0, "more responses were released than added");
            // A reader that a full queue stopped is woken only when there is room for many requests, not for each
            // response.
            bool hasRoom = _count <= options.ConnectionPendingResponsesMax / 4 * 3
                && _bytes <= BytesMax / 4 * 3;
            wake = (hasRoom || _count == 0) && TakeReaderWait(ReaderWait.Room);
            drained = _draining && _count == 0;
        }

        charged.Release(response.SharedBytes);
        if (wake)
        {
            _readerWake.Set();
        }

        return drained;
    }

    /// <summary>The files that completed responses keep open.</summary>
    public List<SafeHandle> ListFiles()
    {
        List<SafeHandle> files = [];
        lock (_gate)
        {
            AddFrom(_taken);
            AddFrom(_head);
        }

        return files;

        void AddFrom(PendingResponse? response)
        {
            for (; response is not null; response = response.Next)
            {
                for (var i = 0; response.State == ResponseState.Ready && i < response.Frame.PartsCount; i++)
                {
                    if (response.Frame.PartAt(i).Region?.File is { } file)
                    {
                        files.Add(file);
                    }
                }
            }
        }
    }

    /// <summary>Whether a response that is already written waits behind a pending one.</summary>
    public bool HasReadyBehind(PendingResponse pending)
    {
        lock (_gate)
        {
            var next = _closed ? null : pending.Next;
            while (next is { State: not ResponseState.Ready })
            {
                next = next.Next;
            }

            return next is not null;
        }
    }

    /// <summary>Lets the read loop ask again, if it waits.</summary>
    public void WakeReader()
    {
        bool wake;
        lock (_gate)
        {
            wake = TakeReaderWait(_readerWait);
        }

        if (wake)
        {
            _readerWake.Set();
        }
    }

    /// <summary>Starts the sending loop.</summary>
    public void Execute() => _senderWake.Set();

    /// <summary>Counts the memory of a written response like a request's, since it is in use until the response is
    /// sent.</summary>
    private void ChargeWritten(PendingResponse response)
    {
        long bytes = response.Frame.PooledBytes;
        if (bytes > 0)
        {
            response.ChargedBytes += bytes;
            _bytes += bytes;
            BudgetOf(response).Charge(bytes);
        }
    }

    private static bool IsReady(PendingResponse? response) =>
        response is not null && response.State != ResponseState.Pending;

    private bool TryStartSending(PendingResponse? completed)
    {
        if (_sending || _inPass || _closed || completed != _head || !IsReady(completed))
        {
            return false;
        }

        _sending = true;
        return true;
    }

    private bool WaitsWhileMuted()
    {
        if (_mutesCount > 0)
        {
            _readerWait = ReaderWait.Sound;
        }

        return _mutesCount > 0;
    }

    private bool TakeReaderWait(ReaderWait reason)
    {
        if (_readerWait == ReaderWait.None || _readerWait != reason)
        {
            return false;
        }

        _readerWait = ReaderWait.None;
        return true;
    }
}
