using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// Syncs for everybody in one log directory. It has two lanes with a thread each, so that the journal does not wait for
/// the syncs of segments. A lane takes all logs that came while it was busy, commits them in one
/// <see cref="CommitRound"/> and thereby completes all that was appended to them meanwhile. When nothing waits, a
/// single append is committed at once. After a failure both stop: fsync is never tried again.
/// <para>A log is in one lane at a time, since a commit counts on the one before it.</para>
/// </summary>
internal sealed class GroupCommitFlusher
{
    private readonly object _gate = new();
    private readonly ILogHome _home;
    private readonly TimeProvider _time;
    private readonly SyncThreads _syncThreads;
    private readonly Action<Exception> _onFailure;
    private readonly Lane _journalLane;
    private readonly Lane _fileLane;

    // The logs in the lanes, and whether each has asked for another commit since.
    private readonly Dictionary<PartitionLog, bool> _logs = [];
    private int _holdsCount;
    private bool _isStarted;
    private bool _isStopping;
    private CommitMetrics? _metrics;

    public GroupCommitFlusher(
        string name, ILogHome home, TimeProvider time, CommitJournal? journal, int threadsMax,
        Action<Exception> onFailure)
    {
        (_home, _time, _onFailure) = (home, time, onFailure);
        _syncThreads = new SyncThreads("sync " + name, threadsMax);
        (Journal, Files) = (new JournalRound(home, journal), new FileRound(home, _syncThreads));
        _journalLane = new Lane("flusher " + name, Journal, Turn);
        _fileLane = new Lane("flusher of files " + name, Files, Turn);
    }

    /// <summary>The least time between the beginnings of two rounds of a lane.</summary>
    public int BackoffMs { get; init; }

    public JournalRound Journal { get; }

    public FileRound Files { get; }

    /// <summary>Group commits so far.</summary>
    public long RoundsCount => Journal.RoundsCount + Files.RoundsCount;

    /// <summary>Logs committed so far, over all rounds, in the journal or in their files.</summary>
    public long FlushesCount => Journal.LogsCount + Files.LogsCount;

    /// <summary>For how long the oldest running round has lasted; 0 while none runs.</summary>
    public long RoundMs => Math.Max(RoundMsOf(_journalLane), RoundMsOf(_fileLane));

    /// <summary>Where every round is noted; null while nobody asks.</summary>
    public CommitMetrics? Metrics
    {
        get => Volatile.Read(ref _metrics);
        set => Volatile.Write(ref _metrics, value);
    }

    public void Start()
    {
        lock (_gate)
        {
            _isStarted = true;
        }

        // Later the process may have no thread to spare.
        _journalLane.Worker.Wake();
        _fileLane.Worker.Wake();
    }

    public void Enqueue(PartitionLog log)
    {
        if (OneCommit.TryKeep(this, log) || !log.TryQueue(_home))
        {
            return;
        }

        Sleepers sleepers;
        lock (_gate)
        {
            if (_logs.TryAdd(log, false))
            {
                LaneFor(log).Waiting.Add(log);
            }
            else
            {
                _logs[log] = true;
            }

            sleepers = TakeSleepers();
        }

        sleepers.Wake();
    }

    /// <summary>Begins no round before <see cref="Release"/>, so that one covers what is appended until then.</summary>
    public void Hold()
    {
        lock (_gate)
        {
            _holdsCount++;
        }
    }

    public void Release()
    {
        Sleepers sleepers;
        lock (_gate)
        {
            _holdsCount--;
            sleepers = TakeSleepers();
        }

        sleepers.Wake();
    }

    /// <summary>Does what waits on the caller's thread; for a flusher that a test has not started.</summary>
    public void RunWaiting()
    {
        Invariant.Check(
            !_isStarted || _isStopping || !NodeEnvironment.Current.HasThreads,
            "a flusher with a thread flushes by itself");
        try
        {
            while (TryRunRound(_journalLane, heedsHolds: false) | TryRunRound(_fileLane, heedsHolds: false))
            {
            }
        }
        catch (DiskException failure)
        {
            Halt();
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
            while (_logs.Count > 0 && !_isStopping)
            {
                Monitor.Wait(_gate);
            }
        }
    }

    /// <summary>Ends the threads after the rounds they are in. What still waits is left to the logs' closing.</summary>
    public void Stop()
    {
        Halt();
        _journalLane.Worker.Close();
        _fileLane.Worker.Close();
        _syncThreads.Stop();
    }

    private void Halt()
    {
        lock (_gate)
        {
            _isStopping = true;
            Monitor.PulseAll(_gate);
        }
    }

    private Lane LaneFor(PartitionLog log) => Journal.MayTake(log) ? _journalLane : _fileLane;

    private Sleepers TakeSleepers() =>
        _isStarted && _holdsCount == 0 ? new(_journalLane.TakeSleeper(), _fileLane.TakeSleeper()) : default;

    private long RoundMsOf(Lane lane) => lane.StartedAt is not 0 and var startedAt
        ? (long)_time.GetElapsedTime(startedAt).TotalMilliseconds
        : lane.Worker.HeldMs;

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails here, the directory must stop acknowledging.")]
    private int Turn(Lane lane)
    {
        // After a round and not before it, so that an append on a quiet disk is still committed at once.
        if (lane.BackoffStartedAt is { } since && _time.GetElapsedTime(since).TotalMilliseconds < BackoffMs)
        {
            return 1;
        }

        try
        {
            return TryRunRound(lane, heedsHolds: true) ? 0 : Timeout.Infinite;
        }
        catch (Exception failure)
        {
            Halt();
            _onFailure(failure);
            return Timeout.Infinite;
        }
    }

    private bool TryRunRound(Lane lane, bool heedsHolds)
    {
        lock (_gate)
        {
            lane.IsAwake = !_isStopping && lane.Waiting.Count > 0 && !(heedsHolds && _holdsCount > 0);
            if (!lane.IsAwake)
            {
                return false;
            }

            (lane.Waiting, lane.Flushing) = (lane.Flushing, lane.Waiting);
        }

        lane.StartedAt = _time.GetTimestamp();
        var metrics = Metrics;
        var started = metrics?.Begin() ?? 0;
        _home.SyncNames();
        if (lane.Round.Commit(lane.Flushing) is > 0 and var logsCount)
        {
            metrics?.Record(started, logsCount, lane.Round.LastRoundBytes);
            lane.BackoffStartedAt = BackoffMs > 0 ? lane.StartedAt : null;
        }

        lane.StartedAt = 0;
        EndRound(lane).Wake();
        return true;
    }

    private Sleepers EndRound(Lane lane)
    {
        lock (_gate)
        {
            foreach (var log in lane.Flushing)
            {
                var isDeclined = lane.Round.Declined.Remove(log);
                if (_logs.Remove(log, out var hasAsked) && (hasAsked || isDeclined))
                {
                    _logs.Add(log, false);
                    (isDeclined ? _fileLane : LaneFor(log)).Waiting.Add(log);
                }
            }

            lane.Flushing.Clear();
            if (_logs.Count == 0)
            {
                Monitor.PulseAll(_gate);
            }

            return TakeSleepers();
        }
    }

    // They are woken outside the gate, which they need at once.
    private readonly record struct Sleepers(IWorker? One, IWorker? Other)
    {
        public void Wake()
        {
            One?.Wake();
            Other?.Wake();
        }
    }

    private sealed class Lane
    {
        public Lane(string name, CommitRound round, Func<Lane, int> turn) =>
            (Round, Worker) = (round, NodeEnvironment.Current.CreateWorker(name, () => turn(this)));

        public CommitRound Round { get; }

        public IWorker Worker { get; }

        public List<PartitionLog> Waiting { get; set; } = [];

        public List<PartitionLog> Flushing { get; set; } = [];

        /// <summary>The worker will look for more by itself.</summary>
        public bool IsAwake { get; set; }

        public long? BackoffStartedAt { get; set; }

        public long StartedAt
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }

        public IWorker? TakeSleeper()
        {
            var isNeeded = !IsAwake && Waiting.Count > 0;
            IsAwake |= isNeeded;
            return isNeeded ? Worker : null;
        }
    }
}
