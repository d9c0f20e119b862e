using System.Diagnostics.CodeAnalysis;
using FastLog.Records;

namespace FastLog.Storage;

/// <summary>
/// One thread per log directory that syncs for everybody: it takes all logs that became dirty while it was busy with
/// the ones before, commits them in one <see cref="CommitRound"/> and thereby completes all that was appended to them
/// meanwhile. When nothing waits, a single append is committed at once; the more wait, the more one sync covers. Whether
/// that is a sync of the commit journal or of the logs' own files is the round's choice, also for a log alone; it shares
/// the files out among <see cref="SyncThreads"/>. After a failure it stops: fsync is never tried again.
/// Nothing is allocated once the lists have grown.
/// </summary>
internal sealed class GroupCommitFlusher
{
    private readonly object _gate = new();
    private readonly ILogHome _home;
    private readonly Action _beforeRound;
    private readonly SyncThreads _syncThreads;
    private readonly CommitRound _round;
    private readonly Action<Exception> _onFailure;
    private readonly Thread _thread;
    private List<PartitionLog> _waiting = [];
    private List<PartitionLog> _flushing = [];
    private int _holdsCount;
    private bool _isBusy;
    private bool _isStopping;
    private CommitMetrics? _metrics;
    private long _roundsCount;
    private long _flushesCount;
    private long _roundStartedAt;

    public GroupCommitFlusher(
        string name, ILogHome home, CommitJournal? journal, int threadsMax, Action beforeRound, Action<Exception> onFailure)
    {
        _home = home;
        _beforeRound = beforeRound;
        _syncThreads = new SyncThreads("sync " + name, threadsMax);
        _round = new CommitRound(home, journal, _syncThreads);
        _onFailure = onFailure;
        _thread = new Thread(Run) { Name = "flusher " + name, IsBackground = true };
    }

    /// <summary>The least time between the beginnings of two rounds.</summary>
    public int BackoffMs { get; init; }

    /// <summary>Group commits so far.</summary>
    public long RoundsCount => Volatile.Read(ref _roundsCount);

    /// <summary>Logs committed so far, over all rounds, in the journal or in their files.</summary>
    public long FlushesCount => Volatile.Read(ref _flushesCount);

    /// <summary>For how long the running round has lasted; 0 while none runs.</summary>
    public long RoundMs => Volatile.Read(ref _roundStartedAt) is not 0 and var startedAt
        ? (long)_home.Time.GetElapsedTime(startedAt).TotalMilliseconds
        : 0;

    /// <summary>Whether a log waits for the next round.</summary>
    public bool IsWanted
    {
        get
        {
            lock (_gate)
                return _waiting.Count > 0;
        }
    }

    /// <summary>What the rounds did, by the way they took.</summary>
    public CommitRound Round => _round;

    /// <summary>Where every round is noted; null while nobody asks.</summary>
    public CommitMetrics? Metrics
    {
        get => Volatile.Read(ref _metrics);
        set => Volatile.Write(ref _metrics, value);
    }

    public void Start() => _thread.Start();

    public void Enqueue(PartitionLog log)
    {
        if (OneCommit.TryKeep(this, log) || !log.TryQueue(_home))
            return;
        lock (_gate)
        {
            _waiting.Add(log);
            if (_waiting.Count == 1)
                Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Begins no round before <see cref="Release"/>: what is appended until then becomes durable in one.</summary>
    public void Hold()
    {
        lock (_gate)
            _holdsCount++;
    }

    public void Release()
    {
        lock (_gate)
        {
            if (--_holdsCount == 0)
                Monitor.PulseAll(_gate);
        }
    }

    /// <summary>Does what waits now on the caller's thread; for a flusher that was not started, where a test is the clock.</summary>
    public void RunWaiting()
    {
        Invariant.Check(!_thread.IsAlive, "a flusher with a thread flushes by itself");
        try
        {
            while (TakeRound(waits: false))
                FlushRound();
        }
        catch (DiskException failure)
        {
            _onFailure(failure);
        }
    }

    /// <summary>Returns when all that was dirty at the call is committed, or the flusher stopped.</summary>
    public void WaitUntilIdle()
    {
        lock (_gate)
        {
            while ((_isBusy || _waiting.Count > 0) && !_isStopping)
                Monitor.Wait(_gate);
        }
    }

    /// <summary>Ends the thread after the round it is in. What still waits is left to the logs' closing.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.PulseAll(_gate);
        }
        if (_thread.IsAlive && Thread.CurrentThread != _thread)
            _thread.Join();
        _syncThreads.Stop();
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails on this thread, the directory must stop acknowledging.")]
    private void Run()
    {
        try
        {
            while (TakeRound(waits: true))
            {
                long startedAt = _home.Time.GetTimestamp();
                Volatile.Write(ref _roundStartedAt, startedAt);
                FlushRound();
                Volatile.Write(ref _roundStartedAt, 0);
                if (_round.LastRoundLogsCount > 0)
                    BackOff(startedAt);
            }
        }
        catch (Exception failure)
        {
            lock (_gate)
            {
                _isStopping = true;
                _isBusy = false;
                Monitor.PulseAll(_gate);
            }
            _onFailure(failure);
        }
    }

    // After a round and not before it, so that an append on a quiet disk is still committed at once. It sleeps apart
    // from the gate, where the next append would wake it.
    private void BackOff(long startedAt)
    {
        while (_home.Time.GetElapsedTime(startedAt).TotalMilliseconds < BackoffMs && !Volatile.Read(ref _isStopping))
            Thread.Sleep(1);
    }

    private void FlushRound()
    {
        CommitMetrics? metrics = Metrics;
        long started = metrics?.Begin() ?? 0;
        _beforeRound();
        _round.Commit(_flushing);
        if (_round.LastRoundLogsCount == 0)
            return;
        metrics?.Record(started, _round.LastRoundLogsCount, _round.LastRoundBytes);
        Volatile.Write(ref _flushesCount, _flushesCount + _round.LastRoundLogsCount);
        Volatile.Write(ref _roundsCount, _roundsCount + 1);
    }

    private bool TakeRound(bool waits)
    {
        lock (_gate)
        {
            _isBusy = false;
            if (_waiting.Count == 0)
                Monitor.PulseAll(_gate);
            while ((_waiting.Count == 0 || _holdsCount > 0) && !_isStopping && waits)
                Monitor.Wait(_gate);
            if (_isStopping || _waiting.Count == 0)
                return false;
            _isBusy = true;
            _flushing.Clear();
            (_waiting, _flushing) = (_flushing, _waiting);
            return true;
        }
    }
}
