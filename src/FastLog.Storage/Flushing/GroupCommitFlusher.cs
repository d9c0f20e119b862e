using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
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
    private readonly TimeProvider _time;
    private readonly Action _beforeRound;
    private readonly SyncThreads _syncThreads;
    private readonly CommitRound _round;
    private readonly Action<Exception> _onFailure;
    private readonly IWorker _worker;
    private List<PartitionLog> _waiting = [];
    private List<PartitionLog> _flushing = [];
    private int _holdsCount;
    private bool _isStarted;
    private bool _isBusy;
    private bool _isStopping;
    private CommitMetrics? _metrics;
    private long _roundsCount;
    private long _flushesCount;
    private long _roundStartedAt;
    private long? _backoffStartedAt;

    public GroupCommitFlusher(
        string name, ILogHome home, TimeProvider time, CommitJournal? journal, int threadsMax,
        Action beforeRound, Action<Exception> onFailure)
    {
        (_home, _time) = (home, time);
        _beforeRound = beforeRound;
        _syncThreads = new SyncThreads("sync " + name, threadsMax);
        _round = new CommitRound(home, journal, _syncThreads);
        _onFailure = onFailure;
        _worker = NodeEnvironment.Current.CreateWorker("flusher " + name, Turn);
    }

    /// <summary>The least time between the beginnings of two rounds.</summary>
    public int BackoffMs { get; init; }

    /// <summary>Group commits so far.</summary>
    public long RoundsCount => Volatile.Read(ref _roundsCount);

    /// <summary>Logs committed so far, over all rounds, in the journal or in their files.</summary>
    public long FlushesCount => Volatile.Read(ref _flushesCount);

    /// <summary>For how long the running round has lasted; 0 while none runs.</summary>
    public long RoundMs => Volatile.Read(ref _roundStartedAt) is not 0 and var startedAt
        ? (long)_time.GetElapsedTime(startedAt).TotalMilliseconds
        : _worker.HeldMs;

    /// <summary>What the rounds did, by the way they took.</summary>
    public CommitRound Round => _round;

    /// <summary>Where every round is noted; null while nobody asks.</summary>
    public CommitMetrics? Metrics
    {
        get => Volatile.Read(ref _metrics);
        set => Volatile.Write(ref _metrics, value);
    }

    // A busy worker looks for more by itself.
    private bool NeedsWaking => _isStarted && !_isBusy && _holdsCount == 0 && _waiting.Count > 0;

    public void Start()
    {
        lock (_gate)
            _isStarted = true;
        _worker.Wake();
    }

    public void Enqueue(PartitionLog log)
    {
        if (OneCommit.TryKeep(this, log) || !log.TryQueue(_home))
            return;
        bool wakes;
        lock (_gate)
        {
            _waiting.Add(log);
            wakes = _waiting.Count == 1 && NeedsWaking;
        }
        if (wakes)
            _worker.Wake();
    }

    /// <summary>Begins no round before <see cref="Release"/>: what is appended until then becomes durable in one.</summary>
    public void Hold()
    {
        lock (_gate)
            _holdsCount++;
    }

    public void Release()
    {
        bool wakes;
        lock (_gate)
        {
            _holdsCount--;
            wakes = NeedsWaking;
        }
        if (wakes)
            _worker.Wake();
    }

    /// <summary>Does what waits now on the caller's thread; for a flusher that was not started, where a test is the clock.</summary>
    public void RunWaiting()
    {
        Invariant.Check(
            !_isStarted || _isStopping || !NodeEnvironment.Current.HasThreads,
            "a flusher with a thread flushes by itself");
        try
        {
            while (TakeRound(heedsHolds: false))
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
        if (!NodeEnvironment.Current.HasThreads)
        {
            RunWaiting();
            return;
        }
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
        _worker.Close();
        _syncThreads.Stop();
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails on this thread, the directory must stop acknowledging.")]
    private int Turn()
    {
        // After a round and not before it, so that an append on a quiet disk is still committed at once.
        if (_backoffStartedAt is { } since && _time.GetElapsedTime(since).TotalMilliseconds < BackoffMs)
            return 1;
        if (!TakeRound(heedsHolds: true))
            return Timeout.Infinite;
        try
        {
            long startedAt = _time.GetTimestamp();
            Volatile.Write(ref _roundStartedAt, startedAt);
            FlushRound();
            Volatile.Write(ref _roundStartedAt, 0);
            _backoffStartedAt = BackoffMs > 0 && _round.LastRoundLogsCount > 0 ? startedAt : null;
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
        return 0;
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

    private bool TakeRound(bool heedsHolds)
    {
        lock (_gate)
        {
            _isBusy = false;
            if (_waiting.Count == 0)
                Monitor.PulseAll(_gate);
            if (_isStopping || _waiting.Count == 0 || (heedsHolds && _holdsCount > 0))
                return false;
            _isBusy = true;
            _flushing.Clear();
            (_waiting, _flushing) = (_flushing, _waiting);
            return true;
        }
    }
}
