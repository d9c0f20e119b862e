using FastLog.Protocol;

namespace FastLog.Network;

/// <content>What the read loop waits for, and who wakes it. It goes on upon another thread.</content>
public sealed partial class RequestAdmission
{
    private readonly WakeSignal _readerWake = new(continuesOnPool: true);
    private Awaited? _awaited;
    private int _mutesCount;
    private bool _hasTurn;

    private enum Awaited
    {
        /// <summary>Too much is pending: until responses were sent, here or on other connections.</summary>
        Room,

        /// <summary>Until the requests before it are finished.</summary>
        Turn,

        /// <summary>Until the connection is no longer muted.</summary>
        Sound,

        /// <summary>Until a disk has taken some of the requests that are kept for it.</summary>
        Disk,
    }

    /// <summary>Whether a request has arrived that starts only when those before it are finished.</summary>
    public bool IsWaitingForTurn => LookAtWait().For == Awaited.Turn;

    /// <summary>Whether the read loop waits here. It does not notice then that the peer has left.</summary>
    internal bool IsWaiting => LookAtWait().For is not null;

    /// <summary>Whether the read loop waits for its turn, for a disk, or for memory that others hold.</summary>
    internal bool IsWaitingForOthers => LookAtWait() is (Awaited.Turn or Awaited.Disk, _) or (Awaited.Room, false);

    /// <summary>What the last <see cref="Verdict.Wait"/> was for. Only for the read loop.</summary>
    internal RequestPhase WaitsIn { get; private set; }

    internal bool IsMuted => Volatile.Read(ref _mutesCount) > 0;

    /// <summary>No request starts until each call has had its <see cref="Unmute"/>.</summary>
    public void Mute()
    {
        lock (_gate)
        {
            _mutesCount++;
        }
    }

    /// <summary>Takes back one <see cref="Mute"/>.</summary>
    public void Unmute()
    {
        WakeSignal? reader;
        lock (_gate)
        {
            reader = EndWaitIf(--_mutesCount == 0, Awaited.Sound);
        }

        reader?.Set();
    }

    /// <summary>Waits until it is worth asking again, after a <see cref="Verdict.Wait"/>.</summary>
    internal ValueTask WaitAsync() => _readerWake.WaitAsync();

    /// <summary>A budget has room for the request that waits, and lets it pass those that came later.</summary>
    internal void GiveTurn()
    {
        lock (_gate)
        {
            _hasTurn = true;
        }

        WakeReader();
    }

    /// <summary>Whether <see cref="GiveTurn"/> was called since the last time. Inside of the gate.</summary>
    internal bool TakeTurn()
    {
        (var hasTurn, _hasTurn) = (_hasTurn, false);
        return hasTurn;
    }

    /// <summary>Lets the read loop ask again, whatever it waits for.</summary>
    internal void WakeReader()
    {
        WakeSignal? reader;
        lock (_gate)
        {
            (reader, _awaited) = (_awaited is null ? null : _readerWake, null);
        }

        reader?.Set();
    }

    private (Awaited? For, bool IsFull) LookAtWait()
    {
        lock (_gate)
        {
            return (_awaited, IsFull);
        }
    }

    private Verdict WaitFor(Awaited awaited)
    {
        _awaited = awaited;
        WaitsIn = awaited switch
        {
            Awaited.Sound when _connection.IsThrottled => RequestPhase.Quota,
            Awaited.Sound or Awaited.Disk => RequestPhase.Disk,
            Awaited.Room when !IsFull => RequestPhase.Memory,
            _ => RequestPhase.Idle,
        };
        return Verdict.Wait;
    }

    /// <summary>Returns what to set outside of the gate, if the read loop has waited for just that.</summary>
    private WakeSignal? EndWaitIf(bool hasCome, Awaited awaited)
    {
        if (!hasCome || _awaited != awaited)
        {
            return null;
        }

        _awaited = null;
        return _readerWake;
    }
}
