using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Flushing;

namespace FastLog.Storage;

/// <summary>
/// Syncs for everybody in one log directory. It has two lanes with threads of their own, so that the journal does not
/// wait for the syncs of segments. A lane takes all logs that came while it was busy, commits them in one
/// <see cref="CommitRound"/> and thereby completes all that was appended to them meanwhile. When nothing waits, a
/// single append is committed at once. After a failure both stop: fsync is never tried again.
/// <para>A log is in one round at a time, since a commit counts on the one before it.</para>
/// <para>The journal's lane has a second runner, which prepares a large round while the one before is synced.</para>
/// </summary>
internal sealed class GroupCommitFlusher
{
    /// <summary>When so much waits for the journal, its round begins before the last one is over.</summary>
    // Whoever comes later waits for one more sync. That pays only where the bytes take longer than the sync.
    public const int EarlyRoundBytesMin = 1024 * 1024;

    private readonly object _gate = new();
    private readonly ILogHome _home;
    private readonly TimeProvider _time;

    // The least time between the beginnings of two rounds of a lane.
    private readonly int _backoffMs;
    private readonly SyncThreads _syncThreads;
    private readonly Action<Exception> _onFailure;
    private readonly Lane _journalLane = new();
    private readonly Lane _fileLane = new();
    private readonly JournalRound _journalRound;
    private readonly Runner[] _runners;

    // The logs in the lanes, and whether each has asked for another commit since.
    private readonly Dictionary<PartitionLog, bool> _logs = [];
    private int _holdsCount;
    private bool _isStarted;
    private bool _isStopping;
    private CommitMetrics? _metrics;

    public GroupCommitFlusher(
        string name, ILogHome home, TimeProvider time, CommitJournal? journal, int threadsMax, int backoffMs,
        Action<Exception> onFailure)
    {
        (_home, _time, _backoffMs, _onFailure) = (home, time, backoffMs, onFailure);
        _syncThreads = new SyncThreads("sync " + name, threadsMax);
        (_journalRound, Files) = (new JournalRound(home, journal), new FileRound(home, _syncThreads));
        _journalLane.Runners.Add(new("flusher " + name, _journalLane, _journalRound, Turn));
        if (journal is not null && _backoffMs == 0)
        {
            _journalLane.Runners.Add(new("flusher " + name, _journalLane, new JournalRound(home, journal), Turn));
        }

        _fileLane.Runners.Add(new("flusher of files " + name, _fileLane, Files, Turn));
        _runners = [.. _journalLane.Runners, .. _fileLane.Runners];
    }

    public (long RoundsCount, long LogsCount) Journal => (
        _journalLane.Runners.Sum(runner => runner.Round.RoundsCount),
        _journalLane.Runners.Sum(runner => runner.Round.LogsCount));

    public FileRound Files { get; }

    /// <summary>Group commits so far.</summary>
    public long RoundsCount => Journal.RoundsCount + Files.RoundsCount;

    /// <summary>Logs committed so far, over all rounds, in the journal or in their files.</summary>
    public long FlushesCount => Journal.LogsCount + Files.LogsCount;

    /// <summary>For how long the oldest running round has lasted; 0 while none runs.</summary>
    public long RoundMs
    {
        get
        {
            var longestMs = 0L;
            foreach (var runner in _runners)
            {
                longestMs = Math.Max(longestMs, RoundMsOf(runner));
            }

            return longestMs;
        }
    }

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
        Array.ForEach(_runners, runner => runner.Worker.Wake());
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
                LaneFor(log).Add(log);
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
            while (TryRunRound(_runners[0], isTurn: false) | TryRunRound(_runners[^1], isTurn: false))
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
        Array.ForEach(_runners, runner => runner.Worker.Close());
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

    private Lane LaneFor(PartitionLog log) => _journalRound.MayTake(log) ? _journalLane : _fileLane;

    private Sleepers TakeSleepers() =>
        _isStarted && _holdsCount == 0 ? new(_journalLane.TakeSleeper(), _fileLane.TakeSleeper()) : default;

    private long RoundMsOf(Runner runner) => runner.StartedAt is not 0 and var startedAt
        ? (long)_time.GetElapsedTime(startedAt).TotalMilliseconds
        : runner.Worker.HeldMs;

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails here, the directory must stop acknowledging.")]
    private int Turn(Runner runner)
    {
        // After a round and not before it, so that an append on a quiet disk is still committed at once.
        if (runner.BackoffStartedAt is { } since && _time.GetElapsedTime(since).TotalMilliseconds < _backoffMs)
        {
            return 1;
        }

        try
        {
            return TryRunRound(runner, isTurn: true) ? 0 : Timeout.Infinite;
        }
        catch (Exception failure)
        {
            Halt();
            _onFailure(failure);
            return Timeout.Infinite;
        }
    }

    private bool TryRunRound(Runner runner, bool isTurn)
    {
        var lane = runner.Lane;
        lock (_gate)
        {
            runner.IsAwake = false;
            if (_isStopping || (isTurn ? _holdsCount > 0 || !lane.NeedsRunner : lane.Waiting.Count == 0))
            {
                return false;
            }

            runner.IsAwake = true;
            (lane.Waiting, lane.WaitingBytes, runner.Flushing) = (runner.Flushing, 0, lane.Waiting);
            StartClock(runner);
        }

        _home.SyncNames();
        if (runner.Round.Commit(runner.Flushing) is > 0 and var logsCount)
        {
            Metrics?.Record(runner.MeasuredFrom, logsCount, runner.Round.LastRoundBytes);
            runner.BackoffStartedAt = _backoffMs > 0 ? runner.StartedAt : null;
        }

        EndRound(runner).Wake();
        return true;
    }

    private void StartClock(Runner runner) =>
        (runner.StartedAt, runner.MeasuredFrom) = (_time.GetTimestamp(), Metrics?.Begin() ?? 0);

    private Sleepers EndRound(Runner runner)
    {
        lock (_gate)
        {
            foreach (var log in runner.Flushing)
            {
                var isDeclined = runner.Round.Declined.Remove(log);
                if (_logs.Remove(log, out var hasAsked) && (hasAsked || isDeclined))
                {
                    _logs.Add(log, false);
                    (isDeclined ? _fileLane : LaneFor(log)).Add(log);
                }
            }

            // A round that began early has waited for this one, which would make the disk look twice as slow.
            foreach (var other in runner.Lane.Runners)
            {
                if (other.StartedAt > runner.StartedAt)
                {
                    StartClock(other);
                }
            }

            runner.StartedAt = 0;
            runner.Flushing.Clear();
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
        public List<Runner> Runners { get; } = [];

        public List<PartitionLog> Waiting { get; set; } = [];

        /// <summary>What the waiting logs had when they came.</summary>
        public long WaitingBytes { get; set; }

        public bool NeedsRunner => Waiting.Count > 0
            && (WaitingBytes >= EarlyRoundBytesMin || !Runners.Exists(runner => runner.IsAwake));

        public void Add(PartitionLog log)
        {
            Waiting.Add(log);
            WaitingBytes += log.UncommittedBytes;
        }

        // A runner that is between two rounds will take all that waits.
        public IWorker? TakeSleeper()
        {
            var isNeeded = NeedsRunner && !Runners.Exists(runner => runner.IsAwake && runner.Flushing.Count == 0);
            var sleeper = isNeeded ? Runners.Find(runner => !runner.IsAwake) : null;
            sleeper?.IsAwake = true;
            return sleeper?.Worker;
        }
    }

    private sealed class Runner
    {
        public Runner(string name, Lane lane, CommitRound round, Func<Runner, int> turn) =>
            (Lane, Round, Worker) = (lane, round, NodeEnvironment.Current.CreateWorker(name, () => turn(this)));

        public Lane Lane { get; }

        public CommitRound Round { get; }

        public IWorker Worker { get; }

        public List<PartitionLog> Flushing { get; set; } = [];

        /// <summary>The worker will look for more by itself.</summary>
        public bool IsAwake { get; set; }

        public long? BackoffStartedAt { get; set; }

        public long MeasuredFrom { get; set; }

        public long StartedAt
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
