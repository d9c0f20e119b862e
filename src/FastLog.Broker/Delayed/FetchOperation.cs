using FastLog.Broker.FetchSessions;
using FastLog.Broker.Requests;
using FastLog.Protocol;
using FastLog.Records;
using FastLog.Replication;
using FastLog.Replication.Partitions;

namespace FastLog.Broker.Delayed;

/// <summary>
/// A fetch request from decoding to answer. It reads, and when there is less than <c>min.bytes</c> it waits for the
/// high watermark of its partitions (a follower for their end) or for <c>max.wait</c>, then reads again. Reading holds
/// segment leases, waiting for new records holds none.
/// </summary>
/// <remarks>
/// One thread at a time runs the operation. Wake-ups (a partition's flusher thread, the wheel) only mark it and, when
/// it sleeps, queue it to the thread pool: a disk's flusher never serves a fetch. A thread that watches sockets
/// serves the fetches that it has woken itself (<see cref="FollowUp"/>). Records that are not in memory are read by
/// their disks' threads (<see cref="ColdReads"/>), one partition after the other, so the limits of bytes hold exactly.
/// </remarks>
public sealed class FetchOperation(
    OperationPool<FetchOperation> pool, TimerWheel wheel, ReplicaRegistry replicas, FetchResponses responses)
    : DelayedOperation, IOffsetWaiter, IThreadPoolWorkItem
{
    private enum Phase
    {
        Running,
        Waiting,
        Answered,
    }

    // How often a long wait looks whether anybody is still there to be answered.
    private const long LookUpMs = 5_000;

    private readonly Lock _lock = new();
    private readonly FetchReads _reads = new();
    private RequestContext _context;
    private FetchContext _session;
    private FetchLimits _limits;
    private Phase _phase;
    private bool _woken;
    private bool _expired;
    private bool _timed;
    private long _waitLeftMs;
    private ColdReads? _cold;
    private Action? _wake;
    private FetchLine? _line;
    private TimeSpan _arrivedAt;

    /// <summary>What is read; without a session the handler fills it in before <see cref="Start"/>.</summary>
    public FetchReads Reads => _reads;

    // max.wait is the time for new records to come, not for reading those that are there. But a follower has to be
    // back in time to stay in sync.
    private bool WaitsForSlowDisk => _reads.ExpectsFirstRecords && !_limits.IsFollower && !wheel.IsStopping;

    // No record wakes the consumer of a replica that is left behind, so a long wait ends early.
    private bool MayWaitInVain => !_limits.IsFollower && _limits.Rivals?.Invoke() is { } found && found != Rivals.None;

    // The follower's wait runs while its fetch stands in line, because the leader expects it back by then.
    private TimeSpan TimeInLine => _line is null ? TimeSpan.Zero : wheel.Elapsed - _arrivedAt;

    /// <summary>Begins a new life for one request. A fetch that has a line is started by that.</summary>
    public void Begin(in RequestContext context, in FetchContext session, in FetchLimits limits, FetchLine? line = null)
    {
        BeginLife();
        (_line, _arrivedAt) = (line, line is null ? default : wheel.Elapsed);
        _context = context;
        _session = session;
        _limits = limits;
        _phase = Phase.Running;
        _woken = false;
        _expired = limits.MaxWaitMs <= 0;
        _timed = false;
        _waitLeftMs = limits.MaxWaitMs;
        _cold = context.Connection.State is ConnectionState state
            ? state.ColdReads ??= ColdReads.For(context.Connection, wheel)
            : ColdReads.For(context.Connection, wheel);
    }

    /// <summary>Reads and answers, now or later. The caller must not touch the operation afterwards.</summary>
    public void Start()
    {
        var startMs = _limits.IsFollower ? replicas.NowMs : 0;
        if (_session.Session is { } session)
        {
            lock (session)
            {
                if (!session.Streams)
                {
                    session.Sweep(replicas, _limits, wheel.ElapsedMs());
                }

                session.Begin(_reads);
            }
        }
        else
        {
            // A fetch of nothing has nothing to wait for.
            _expired |= _reads.All.IsEmpty;
        }

        _reads.Check(_context, _limits);
        if (_limits.IsFollower && _session.Session is not { Streams: true })
        {
            // The high watermark may move, and a producer get its answer.
            using var answer = FollowUp.Offer();
            _reads.TellLeaders(replicas, _limits);
            _session.Session?.Requests.Newest = _limits.ArrivedAt(startMs);
        }

        Run();
    }

    /// <summary>Ends the wait for records, also before it has begun. Only for a fetch that stands in a line.</summary>
    public void CutShort()
    {
        Hold();
        Wake(expired: true);
    }

    void IThreadPoolWorkItem.Execute()
    {
        using var answer = FollowUp.Offer();
        StopWaiting();
        Run();
    }

    void IOffsetWaiter.OnOffsetReached(Partition partition) => Wake(expired: false);

    void IOffsetWaiter.OnPartitionFailed(Partition partition, ErrorCode error) => Wake(expired: false);

    internal override bool EndsWithBroker => true;

    internal override void OnDeadline()
    {
        lock (_lock)
        {
            var goesOn = _phase != Phase.Answered && _waitLeftMs > 0 && !MayWaitInVain
                && !wheel.IsStopping && !_context.Connection.IsClosed;
            if (goesOn)
            {
                ScheduleNext();
                return;
            }
        }

        Wake(expired: true);
    }

    private protected override void ReturnToPool()
    {
        _context = default;
        _session = default;
        (_cold, _line) = (null, null);
        _reads.Clear();
        pool.Return(this);
    }

    private void Run()
    {
#pragma warning disable CA1031 // Whatever a fetch meets ends its own connection, not the thread that many share.
        try
        {
            if (!ReadOrWait())
            {
                return;
            }
        }
        catch (Exception e)
        {
            Abort(e);
            return;
        }
#pragma warning restore CA1031

        End();
        responses.Send(_context, _session, _reads, _limits, TimeInLine);
        _line?.OnAnswered();
        Release();
    }

    /// <summary>True: there is something to answer. False: the operation waits, and belongs to whoever wakes
    /// it.</summary>
    private bool ReadOrWait()
    {
        while (true)
        {
            bool final;
            lock (_lock)
            {
                _woken = false;
                final = _expired;
            }

            if (_timed && _session.Session is { } session)
            {
                lock (session)
                {
                    session.GoOn(_reads, replicas, _limits, final ? wheel.ElapsedMs() : null);
                }

                _reads.Check(_context, _limits);
            }

            var satisfied = _reads.ReadAll(replicas, _limits, _cold!);
            if (_reads.IsWithinPass)
            {
                _context.Response.MarkWaiting(RequestPhase.Disk);
            }
            else if (satisfied || (final && !WaitsForSlowDisk))
            {
                return true;
            }
            else
            {
                _reads.ReleaseLeases();
                _context.Response.MarkWaiting(_reads.ExpectsFirstRecords ? RequestPhase.Disk : RequestPhase.Idle);
                StartTimer();
            }

            if (TryWaitForDisks() && (_reads.IsWithinPass || TryWaitForRecords()) && TrySleep())
            {
                return false;
            }

            StopWaiting();
        }
    }

    /// <summary>Registers for news of the reads that are under way. False: read again.</summary>
    private bool TryWaitForDisks()
    {
        if (!_reads.IsWithinPass && !_reads.HasPassedOver)
        {
            return true;
        }

        Hold();
        if (_cold!.TryWait(_wake ??= () => Wake(expired: false), _reads.IsWithinPass))
        {
            return true;
        }

        Release();
        return false;
    }

    /// <summary>Registers for news of every partition. False: read again.</summary>
    private bool TryWaitForRecords()
    {
        foreach (ref readonly var read in _reads.All)
        {
            if (read.Partition is null || (read.UpperBound < 0 && !read.IsPassedOver))
            {
                // Not there, or held back: no news of it would change the answer.
                continue;
            }

            Hold();
            if (!read.TryWait(this, _limits.Isolation))
            {
                Release();
                return false;
            }

            if (read.AwaitsHighWatermark(_limits.IsFollower) && !read.IsPassedOver)
            {
                Hold();
                if (!read.Partition.TryWaitForHighWatermark(this, read.ToldHighWatermark + 1))
                {
                    Release();
                    return false;
                }
            }
        }

        if (_session.Session is { } session)
        {
            lock (session)
            {
                Hold();
                if (!session.TryWait(this))
                {
                    Release();
                }
            }
        }

        return true;
    }

    /// <summary>True: somebody will wake the operation; false: read again.</summary>
    private bool TrySleep()
    {
        lock (_lock)
        {
            if (_woken)
            {
                return false;
            }

            _phase = Phase.Waiting;
            return true;
        }
    }

    private void StartTimer()
    {
        if (!_timed)
        {
            _timed = true;
            _waitLeftMs = Math.Max(0, _waitLeftMs - (long)TimeInLine.TotalMilliseconds);
            Hold();
            ScheduleNext();
        }
    }

    private void ScheduleNext()
    {
        var delayMs = Math.Min(_waitLeftMs, LookUpMs);
        _waitLeftMs -= delayMs;
        wheel.Schedule(this, wheel.IsStopping ? 0 : delayMs);
    }

    private void StopWaiting()
    {
        if (_cold!.StopWaiting())
        {
            Release();
        }

        if (_reads.IsWithinPass)
        {
            return;
        }

        if (_session.Session?.StopWaiting(this) == true)
        {
            Release();
        }

        foreach (ref readonly var read in _reads.All)
        {
            if (read.Partition is { } partition)
            {
                // Counted, since a request may name a partition twice and then waits there twice.
                Release(partition.RemoveWaiter(this));
            }
        }
    }

    /// <summary>Called once by each place at which the operation waits.</summary>
    internal void Wake(bool expired)
    {
        bool queue;
        lock (_lock)
        {
            _expired |= expired;
            _woken = true;
            queue = _phase == Phase.Waiting;
            if (queue)
            {
                _phase = Phase.Running;
            }
        }

        if (queue)
        {
            FollowUp.QueueWoken(this);
        }

        Release();
    }

    private void Abort(Exception reason)
    {
        StopWaiting();
        End();
        _reads.ReleaseLeases();
        _context.Response.CloseConnection($"Fetch failed: {reason}");
        _line?.OnAnswered();
        Release();
    }

    private void End()
    {
        lock (_lock)
        {
            Invariant.Check(_phase == Phase.Running, "a fetch is answered by the thread that runs it");
            _phase = Phase.Answered;
        }

        if (_timed && wheel.Cancel(this))
        {
            Release();
        }
    }
}
