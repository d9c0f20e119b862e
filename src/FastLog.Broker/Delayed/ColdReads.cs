using FastLog.Broker.FetchSessions;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Delayed;

/// <summary>
/// The reads that disks make for the fetches of one connection, one at a time on each disk. A read may outlast its
/// fetch. So a disk that hangs delays only the first fetch that meets it, and what a slow disk reads is not in vain: a
/// later fetch takes it.
/// </summary>
/// <remarks>A connection serves one fetch at a time. The disks' threads and the wheel call too.</remarks>
public sealed class ColdReads(TimerWheel wheel, Func<bool> isClosed) : TimedOperation
{
    // After so long a read is late. Producers wait for the other partitions of a follower's fetch.
    private const int FollowerPatienceMs = 100;
    private const int ConsumerPatienceMs = 500;

    // So long records stay leased for a fetch that may never come.
    private const int KeptMsMax = 5_000;
    private const int LookMs = 50;

    // About so long a connection remembers how it has spent its time, and a new one has to show it.
    private const int BalanceMsMax = 5_000;

    private readonly Lock _lock = new();
    private readonly List<ColdRead> _reads = [];
    private ColdRead? _spare;
    private Action? _wake;
    private long? _firstAskedMs;

    // By how much the time with a read at a disk exceeds the time without one, up to the last change.
    private (long Ms, long AtMs) _balance = (-BalanceMsMax, wheel.ElapsedMs());
    private bool _hasNews;
    private bool _isScheduled;

    /// <summary>Whether records can leave without being read to memory.</summary>
    public bool SendsFromFiles { get; init; }

    /// <summary>Whether nobody is there to be answered.</summary>
    public bool IsClosed => isClosed();

    /// <summary>The partition whose turn it is, because the last pass had no time for it; null for none.</summary>
    public FetchTarget? NextInTurn { get; set; }

    /// <summary>Whether the connection has lately spent most of its time waiting for a disk. Otherwise its client is
    /// slow by itself.</summary>
    internal bool IsHeldBack => Volatile.Read(ref _balance.Ms) > 0;

    internal override bool EndsWithBroker => true;

    // Needs no lock on the fetch's thread, which is the only one that adds.
    private bool IsEmpty => _reads.Count == 0;

    private bool IsEnding => IsClosed || wheel.IsStopping;

    public static ColdReads For(Connection connection, TimerWheel wheel) =>
        new(wheel, () => connection.IsClosed) { SendsFromFiles = connection.SendsFromFiles };

    /// <summary>A fetch begins to look at all of its partitions, so it will see what has happened until now.</summary>
    public void BeginPass()
    {
        lock (_lock)
        {
            (_hasNews, _firstAskedMs) = (false, null);
        }
    }

    /// <summary>Whether the reads of this pass together have taken as long as one may.</summary>
    public bool HasWaitedEnough(DiskClass kind) =>
        _firstAskedMs is { } sinceMs && wheel.ElapsedMs() - sinceMs >= PatienceMsOf(kind);

    /// <summary>Reads from memory, takes what the disk has read, or asks the disk. It never waits.</summary>
    /// <param name="query">To be repeated until the read is done.</param>
    /// <param name="kind">Who asks.</param>
    /// <param name="mayBegin">Whether a new read of a disk may begin.</param>
    /// <param name="records">The outcome of a read that is done.</param>
    public ReadState Read(in ReadQuery query, DiskClass kind, bool mayBegin, out LogRead records)
    {
        if (!IsEmpty && query.Partition.Failure == ErrorCode.None && Take(query, out records) is { } done)
        {
            return done;
        }

        if (query.TryReadFromMemory(out records))
        {
            return ReadState.Done;
        }

        var refusal = IsClosed ? ErrorCode.NotLeaderOrFollower : query.Partition.Failure;
        if (refusal == ErrorCode.None)
        {
            return AskDisk(query, kind, mayBegin);
        }

        records = new LogRead(refusal, endOffset: -1);
        return ReadState.Done;
    }

    /// <summary>Has a fetch woken once, when a read changes its state.</summary>
    /// <param name="wake">Wakes it.</param>
    /// <param name="isWithinPass">Whether it stands at an awaited read. Otherwise it has passed late ones.</param>
    /// <returns>False if that has happened already: nobody will be called.</returns>
    public bool TryWait(Action wake, bool isWithinPass)
    {
        lock (_lock)
        {
            var waits = isWithinPass ? _reads.Exists(static read => read.State == ReadState.Awaited) : !_hasNews;
            _wake = waits ? wake : null;
            return waits;
        }
    }

    /// <summary>Ends a wait; false if the fetch was or will be woken, or did not wait.</summary>
    public bool StopWaiting() => TakeWake() is not null;

    internal override void OnDeadline()
    {
        var hasChanged = false;
        lock (_lock)
        {
            for (var i = _reads.Count - 1; i >= 0; i--)
            {
                hasChanged |= Age(_reads[i]);
            }

            _isScheduled = false;
            if (_reads.Exists(static read => read.State != ReadState.Hanging))
            {
                Schedule();
            }
        }

        if (hasChanged)
        {
            TakeWake()?.Invoke();
        }
    }

    private static int PatienceMsOf(DiskClass kind) =>
        kind == DiskClass.Replica ? FollowerPatienceMs : ConsumerPatienceMs;

    private ReadState? Take(in ReadQuery query, out LogRead records)
    {
        lock (_lock)
        {
            foreach (var read in _reads)
            {
                if (read.Answers(query))
                {
                    _reads.Remove(read);
                    (_spare, records) = (read, read.Take());
                    return read.State;
                }
            }
        }

        records = default;
        return null;
    }

    private ReadState AskDisk(in ReadQuery query, DiskClass kind, bool mayBegin)
    {
        ColdRead begun;
        lock (_lock)
        {
            foreach (var read in _reads)
            {
                if (read.Answers(query))
                {
                    // It was done just now, and the fetch takes it with its next look.
                    return ReadState.Awaited;
                }

                if (!read.IsDone && read.Disk == query.Partition.Disk)
                {
                    return read.State;
                }
            }

            if (!mayBegin)
            {
                return ReadState.Deferred;
            }

            UpdateBalance();
            (begun, _spare) = (_spare ?? new ColdRead(this), null);
            begun.Prepare(query, kind, wheel.ElapsedMs());
            _firstAskedMs ??= begun.SinceMs;
            _reads.Add(begun);
            Schedule();
        }

        begun.Begin();
        return ReadState.Awaited;
    }

    /// <summary>Called once by each read that has begun.</summary>
    internal void OnFinished(ColdRead read)
    {
        lock (_lock)
        {
            UpdateBalance();
            var isLate = read.State != ReadState.Awaited;
            (read.State, read.SinceMs) = (isLate ? ReadState.DoneLate : ReadState.Done, wheel.ElapsedMs());
            _hasNews |= isLate;
            if (IsClosed || (isLate && wheel.IsStopping))
            {
                Drop(read);
            }
            else
            {
                Schedule();
            }
        }

        // The fetch goes on upon this thread, which then makes its next read or sends its answer.
        using var woken = FollowUp.OfferForWoken();
        TakeWake()?.Invoke();
    }

    /// <returns>Whether a fetch that waits for the read has to know.</returns>
    private bool Age(ColdRead read)
    {
        var ageMs = wheel.ElapsedMs() - read.SinceMs;
        switch (read.State)
        {
            case ReadState.Awaited when ageMs >= PatienceMsOf(read.Kind) || IsEnding:
                read.State = ReadState.Late;
                return true;
            case ReadState.Late when ageMs >= DiskExecutor.HangingTime.TotalMilliseconds || IsEnding:
                (read.State, _hasNews) = (ReadState.Hanging, true);
                return true;
            case ReadState.Done or ReadState.DoneLate when ageMs >= KeptMsMax || IsEnding:
                Drop(read);
                return false;
            default:
                return false;
        }
    }

    private void UpdateBalance()
    {
        var (nowMs, sign) = (wheel.ElapsedMs(), _reads.Exists(static read => !read.IsDone) ? 1 : -1);
        _balance = (Math.Clamp(_balance.Ms + (sign * (nowMs - _balance.AtMs)), -BalanceMsMax, BalanceMsMax), nowMs);
    }

    private void Drop(ColdRead read)
    {
        _reads.Remove(read);
        read.Drop();
    }

    private void Schedule()
    {
        if (!_isScheduled)
        {
            _isScheduled = true;
            wheel.Schedule(this, LookMs);
        }
    }

    private Action? TakeWake()
    {
        lock (_lock)
        {
            (var wake, _wake) = (_wake, null);
            return wake;
        }
    }
}
