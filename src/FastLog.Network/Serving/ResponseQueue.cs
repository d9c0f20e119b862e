using System.Runtime.InteropServices;
using FastLog.Platform;
using FastLog.Records;

namespace FastLog.Network;

/// <summary>The pending responses of one connection in the order of their requests: who may send, and when.</summary>
/// <remarks>
/// <para>A state machine under one short lock, which it shares with <see cref="RequestAdmission"/>. No user code,
/// socket call or wake-up happens inside of it.</para>
/// <para>A request starts when all before it are finished, except for those of its own <see cref="RequestStream"/>. All
/// unfinished requests are therefore of one stream, and the queue keeps only which one, and how many they are.</para>
/// <para>One thread at a time sends: the one that set <c>_sending</c>. While the read loop passes over received frames,
/// only the end of the pass starts the sending, on the read loop's own thread, so that all answers of the pass leave
/// together. At other times the thread that completes a response, which may be the disk's flusher, makes the sending
/// a <see cref="FollowUp"/>.</para>
/// </remarks>
public sealed class ResponseQueue(Connection connection, Lock gate) : IThreadPoolWorkItem
{
    private readonly WakeSignal _senderWake = new(continuesOnPool: false);
    private PendingResponse? _head;
    private PendingResponse? _tail;
    private PendingResponse? _taken;
    private long _releasedCount;
    private int _count;
    private int _unfinished;
    private RequestStream? _stream;
    private bool _sending;
    private bool _inPass;
    private bool _draining;
    private bool _closed;

    /// <summary>Requests taken and not yet answered.</summary>
    public int Count => Volatile.Read(ref _count);

    public bool IsClosed => Volatile.Read(ref _closed);

    public bool IsDraining => Volatile.Read(ref _draining);

    /// <summary>Whether responses are being sent. If no byte leaves meanwhile, the peer does not read.</summary>
    public bool IsSending => Volatile.Read(ref _sending);

    /// <summary>How many responses were sent or dropped.</summary>
    public long ReleasedCount => Volatile.Read(ref _releasedCount);

    /// <summary>Whether a request behind the last one could start before that is finished. For the read loop.</summary>
    public bool MayOverlap => _stream is not null;

    /// <summary>Whether the answer that is being sent is that of a write.</summary>
    public bool IsSendingWrite
    {
        get
        {
            lock (gate)
            {
                return _taken is { IsWrite: true };
            }
        }
    }

    // These four are for the admission, inside of the gate.
    internal bool IsEnding => _closed || _draining;

    internal bool HasUnfinished => _unfinished > 0;

    internal bool MayStart(RequestStream? stream) => !HasUnfinished || (stream is not null && stream == _stream);

    internal void Add(PendingResponse response, RequestStream? stream)
    {
        (response.Connection, response.State) = (connection, ResponseState.Pending);
        _unfinished++;
        _stream = stream;
        _count++;
        if (_tail is null)
        {
            _head = response;
        }
        else
        {
            _tail.Next = response;
        }

        _tail = response;
    }

    /// <summary>No request starts before all that started are finished.</summary>
    public void HoldFollowing()
    {
        lock (gate)
        {
            _stream = null;
        }
    }

    /// <summary>Marks a response as completed. Starts the sending if it is the next to leave.</summary>
    public void Complete(PendingResponse response, ResponseState outcome)
    {
        bool start = false;
        bool isOrphan;
        Relief relief;
        lock (gate)
        {
            isOrphan = response.State == ResponseState.Orphaned;
            if (response.State == ResponseState.Abandoned)
            {
                return;
            }

            Invariant.Check(isOrphan || response.State == ResponseState.Pending, "a response was completed twice");
            response.State = outcome;
            if (isOrphan)
            {
                relief = connection.Admission.OnOrphanCompleted(response);
            }
            else
            {
                _unfinished--;
                relief = connection.Admission.OnCompleted(response);
                start = TryStartSending(response);
            }
        }

        relief.Give();
        if (start)
        {
            FollowUp.Queue(this);
        }
        else if (isOrphan)
        {
            connection.Recycle(response);
        }
    }

    /// <summary>Gives up on a response whose request failed in Process, unless it was completed before it failed.
    /// </summary>
    public void Abandon(PendingResponse response)
    {
        lock (gate)
        {
            if (response.Connection == connection && response.State == ResponseState.Pending)
            {
                response.State = ResponseState.Abandoned;
                _unfinished--;
            }
        }
    }

    /// <summary>From here on completed responses wait for <see cref="EndPass"/>.</summary>
    public void BeginPass()
    {
        lock (gate)
        {
            _inPass = true;
        }
    }

    /// <summary>Sends what is ready, on the calling thread as far as the socket takes it.</summary>
    public void EndPass()
    {
        bool start;
        lock (gate)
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
        lock (gate)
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

    /// <summary>A response that was taken has been sent or dropped.</summary>
    /// <returns>True when the connection drains and this was the last one.</returns>
    public bool OnReleased(PendingResponse response)
    {
        bool drained;
        Relief relief;
        lock (gate)
        {
            _taken = response.Next;
            _releasedCount++;
            _count--;
            relief = connection.Admission.OnReleased(response);
            drained = _draining && _count == 0;
        }

        relief.Give();
        return drained;
    }

    /// <summary>The files that completed responses keep open.</summary>
    public List<SafeHandle> ListFiles()
    {
        List<SafeHandle> files = [];
        lock (gate)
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
        lock (gate)
        {
            var next = _closed ? null : pending.Next;
            while (next is { State: not ResponseState.Ready })
            {
                next = next.Next;
            }

            return next is not null;
        }
    }

    /// <summary>No further request is admitted.</summary>
    /// <returns>True when nothing is left to be answered.</returns>
    public bool BeginDrain()
    {
        bool isEmpty;
        lock (gate)
        {
            _draining = true;
            isEmpty = _count == 0;
        }

        connection.Admission.WakeReader();
        return isEmpty;
    }

    /// <summary>Drops all responses: the completed ones now, each of the others when it is completed.</summary>
    public void Close()
    {
        PendingResponse? completed;
        Relief ofOthers, ofWrites;
        bool wakeSender;
        lock (gate)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
            (ofOthers, ofWrites) = connection.Admission.OnClosed(_head);
            completed = OrphanAll();
            wakeSender = !_sending;
            _sending = true;
        }

        ofOthers.Give();
        ofWrites.Give();
        connection.Admission.WakeReader();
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

    /// <summary>Starts the sending loop.</summary>
    public void Execute() => _senderWake.Set();

    /// <summary>Empties the queue: returns the completed responses as a chain and leaves the others to whoever
    /// completes them.</summary>
    private PendingResponse? OrphanAll()
    {
        PendingResponse? completed = null;
        for (var response = _head; response is not null;)
        {
            var next = response.Next;
            response.Next = null;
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

        (_head, _tail) = (null, null);
        return completed;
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
}
