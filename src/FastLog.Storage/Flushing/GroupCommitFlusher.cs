using System.Diagnostics.CodeAnalysis;
using FastLog.Platform;
using FastLog.Records;
using FastLog.Storage.Flushing;
using FastLog.Storage.Parts;

namespace FastLog.Storage;

/// <summary>
/// Syncs for everybody in one log directory: its threads run the steps that a <see cref="CommitSchedule"/> hands out.
/// When nothing waits, a single append is committed at once. After a failure all stop: fsync is never tried again.
/// <para>Lock order: a log's lock, the journal's, then this one, under which nothing waits for the disk.</para>
/// </summary>
internal sealed class GroupCommitFlusher
{
    // One for each round of the journal that can be in flight, and one that writes segments.
    private const int RunnersCount = CommitJournal.LanesCount + 1;

    private readonly object _gate = new();
    private readonly ILogHome _home;
    private readonly DirectoryResources _resources;
    private readonly DiskBatch _batch;
    private readonly Action<Exception> _onFailure;
    private readonly CommitSchedule _schedule;
    private readonly SegmentStep _segmentStep;
    private readonly Runner[] _runners;
    private readonly StepClock _journalClock;
    private readonly StepClock _segmentClock;

    // The segment step serves one thread at a time. Once the runners have stopped, the schedule cannot see to that.
    private readonly Lock _segmentLock = new();
    private CommitTally _journal;
    private CommitTally _files;
    private int _holdsCount;
    private bool _isStarted;
    private bool _isStopping;

    public GroupCommitFlusher(
        ILogHome home, DirectoryResources resources, CommitJournal? journal, DiskBatch batch,
        Action<Exception> onFailure)
    {
        (_home, _resources, _batch, _onFailure) = (home, resources, batch, onFailure);
        _schedule = new CommitSchedule(resources.Options, journal, resources.Disk.Device);
        _segmentStep = new SegmentStep(home, batch);
        (_journalClock, _segmentClock) = (new(resources.Time), new(resources.Time));
        var order = new Lock();
        _runners = [.. Enumerable.Range(0, RunnersCount)
            .Select(_ => new Runner(resources.Disk, new JournalStep(home, journal, order), Turn))];
    }

    /// <summary>What was committed through the journal.</summary>
    public CommitTally Journal => Locked(() => _journal);

    /// <summary>What was committed straight in the segments.</summary>
    public CommitTally Files => Locked(() => _files);

    public StepTime JournalTime => Locked(_journalClock.Read);

    public StepTime SegmentTime => Locked(_segmentClock.Read);

    /// <summary>Group commits so far.</summary>
    public long RoundsCount => (Journal + Files).RoundsCount;

    /// <summary>Logs committed so far, over all rounds, in the journal or in their files.</summary>
    public long FlushesCount => (Journal + Files).LogsCount;

    /// <summary>For how long the oldest running step has lasted; 0 while none runs.</summary>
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
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    private bool HasThreads => _isStarted && !_isStopping && NodeEnvironment.Current.HasThreads;

    public void Start()
    {
        lock (_gate)
        {
            _isStarted = true;
        }

        // Later the process may have no thread to spare.
        Array.ForEach(_runners, runner => runner.Worker.Wake());
    }

    public void Enqueue(LogCommits log)
    {
        if (!log.IsQueuedAt(_home) && !OneCommit.TryKeep(this, log))
        {
            EnqueueAll([log]);
        }
    }

    /// <summary>Lets logs wait for the same round.</summary>
    public void EnqueueAll(ReadOnlySpan<LogCommits> logs)
    {
        IWorker? sleeper;
        lock (_gate)
        {
            try
            {
                foreach (var log in logs)
                {
                    if (log.TryQueue(_home))
                    {
                        _schedule.Add(log);
                    }
                }
            }
            catch (Exception failure)
            {
                // A log that counts as queued and is not would never be committed again.
                _home.Halt(failure);
                throw;
            }

            sleeper = TakeSleeper();
        }

        // It is woken outside the gate, which it needs at once.
        sleeper?.Wake();
    }

    /// <summary>Has segments synced along with the commits. A failure or a stop leaves that undone.</summary>
    public void Enqueue(CatchUp catchUp)
    {
        IWorker? sleeper;
        lock (_gate)
        {
            _schedule.Add(catchUp);
            sleeper = TakeSleeper();
        }

        sleeper?.Wake();
    }

    /// <summary>Returns when the segments of logs are synced, or the flusher stops.</summary>
    /// <exception cref="DiskException">A sync failed on the caller's thread.</exception>
    public void CatchUpNow(IScheduledLog[] logs)
    {
        if (HasThreads)
        {
            var isDone = false;
            Enqueue(new CatchUp(logs, () => Signal(() => isDone = true)));
            WaitUntil(() => isDone);
        }
        else
        {
            var catchUp = new CatchUp(logs, onDone: () => { });
            for (List<IScheduledLog> step = []; !catchUp.IsTaken; step.Clear())
            {
                catchUp.Take(logs.Length, step);
                WriteSegments([], step);
            }
        }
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
        IWorker? sleeper;
        lock (_gate)
        {
            _holdsCount--;
            sleeper = TakeSleeper();
        }

        sleeper?.Wake();
    }

    /// <summary>Does the commits that wait on the caller's thread; for a flusher that a test has not started.</summary>
    public void RunWaiting() => RunAll(Work.Commits);

    /// <summary>Does the catch-ups that wait on the caller's thread, for such a flusher too.</summary>
    public void RunCatchUp() => RunAll(Work.CatchUps);

    /// <summary>Returns when all that was dirty at the call is committed, or the flusher stopped.</summary>
    public void WaitUntilIdle()
    {
        if (NodeEnvironment.Current.HasThreads)
        {
            WaitUntil(() => !_schedule.HasCommits);
        }
        else
        {
            RunWaiting();
        }
    }

    /// <summary>Ends the threads after the steps they are in. What still waits is left to the logs' closing.</summary>
    public void Stop()
    {
        Halt();
        Array.ForEach(_runners, runner => runner.Worker.Close());
        lock (_segmentLock)
        {
            _batch.Dispose();
        }
    }

    private void Halt() => Signal(() =>
    {
        _isStopping = true;
        _schedule.Stop();
    });

    private T Locked<T>(Func<T> read)
    {
        lock (_gate)
        {
            return read();
        }
    }

    private void Signal(Action change)
    {
        lock (_gate)
        {
            change();
            Monitor.PulseAll(_gate);
        }
    }

    private void WaitUntil(Func<bool> condition)
    {
        lock (_gate)
        {
            while (!condition() && !_isStopping)
            {
                // Many logs may take long. The steps report a disk that hangs, so this wait does not age.
                DiskAccess.BeforeWait(_resources.Disk, "a sync", _resources.Disk.Path);
                Monitor.Wait(_gate, TimeSpan.FromSeconds(1));
            }
        }
    }

    private Work AllowedWork => _holdsCount > 0 ? Work.CatchUps : Work.Commits | Work.CatchUps;

    // A runner that is awake and between two steps will look for work by itself.
    private IWorker? TakeSleeper()
    {
        if (!_isStarted
            || Array.Exists(_runners, runner => runner.IsAwake && runner.Step.IsEmpty)
            || !_schedule.HasStep(AllowedWork))
        {
            return null;
        }

        var sleeper = Array.Find(_runners, runner => !runner.IsAwake);
        sleeper?.IsAwake = true;
        return sleeper?.Worker;
    }

    private long RoundMsOf(Runner runner) => runner.StartedAt is not 0 and var startedAt
        ? (long)_resources.Time.GetElapsedTime(startedAt).TotalMilliseconds
        : runner.Worker.HeldMs;

    private void RunAll(Work work)
    {
        Invariant.Check(!HasThreads, "a flusher with a thread flushes by itself");
        try
        {
            while (Array.Find(_runners, runner => runner.Step.IsEmpty) is { } runner && RunStep(runner, work) == 0)
            {
            }
        }
        catch (DiskException failure)
        {
            Halt();
            _onFailure(failure);
        }
        catch (Exception failure)
        {
            Halt();
            _home.Halt(failure);
            throw;
        }
    }

    [SuppressMessage("Design", "CA1031", Justification = "Whatever fails here, the directory must stop acknowledging.")]
    private int Turn(Runner runner)
    {
        try
        {
            return RunStep(runner, asked: null);
        }
        catch (Exception failure)
        {
            Halt();
            _onFailure(failure);
            return Timeout.Infinite;
        }
    }

    /// <returns>In how many ms the runner is to look for its next step.</returns>
    private int RunStep(Runner runner, Work? asked)
    {
        var step = runner.Step;
        int cpuWeight;
        IWorker? sleeper;
        lock (_gate)
        {
            // Two callers of a flusher without threads may have chosen the same idle runner.
            if (asked is not null && !step.IsEmpty)
            {
                return 0;
            }

            if (_isStopping || !_schedule.TryBegin(step, asked ?? AllowedWork))
            {
                runner.IsAwake = asked is null ? _schedule.IsPausing : runner.IsAwake;
                return _isStopping ? Timeout.Infinite : _schedule.PauseMs();
            }

            runner.IsAwake |= asked is null;
            (runner.StartedAt, runner.MeasuredFrom) = (_resources.Time.GetTimestamp(), Metrics?.Begin() ?? 0);
            cpuWeight = ClockOf(step).Begin();
            sleeper = TakeSleeper();
        }

        sleeper?.Wake();
        var cpuBefore = cpuWeight > 0 ? ThreadCpu.ReadSeconds() : 0;
        var tally = Commit(runner);
        if (tally.LogsCount > 0)
        {
            Metrics?.Record(runner.MeasuredFrom, (int)tally.LogsCount, tally.SizeInBytes);
        }

        step.Finishes?.OnDone();
        EndStep(runner, tally, cpuWeight > 0 ? cpuWeight * (ThreadCpu.ReadSeconds() - cpuBefore) : 0);
        return 0;
    }

    private CommitTally Commit(Runner runner)
    {
        var step = runner.Step;
        if (step.Commits.Count > 0)
        {
            _home.SyncNames();
        }

        using var answers = FollowUp.Offer();
        var tally = !step.IsJournal ? WriteSegments(step.Commits, step.CatchUps)
            : runner.JournalStep.TryBegin(step.Commits) ? runner.JournalStep.End()
            : default;
        if (step.Commits.Count > 0)
        {
            _resources.Disk.NoteCommitted();
        }

        return tally;
    }

    private CommitTally WriteSegments(List<IScheduledLog> commits, List<IScheduledLog> catchUps)
    {
        lock (_segmentLock)
        {
            return _segmentStep.Run(commits, catchUps);
        }
    }

    private StepClock ClockOf(CommitStep step) => step.IsJournal ? _journalClock : _segmentClock;

    private void EndStep(Runner runner, CommitTally tally, double cpuSeconds)
    {
        lock (_gate)
        {
            (runner.Step.IsJournal ? ref _journal : ref _files) += tally;
            ClockOf(runner.Step).End(cpuSeconds);
            runner.StartedAt = 0;
            _schedule.End(runner.Step, runner.JournalStep.Declined, tally.SizeInBytes);
            if (!_schedule.HasCommits)
            {
                Monitor.PulseAll(_gate);
            }
        }
    }

    private sealed class Runner
    {
        public Runner(DiskExecutor disk, JournalStep journalStep, Func<Runner, int> turn) =>
            (JournalStep, Worker) =
                (journalStep, disk.CreateWorker("flusher " + disk.Path, DiskClass.Commit, () => turn(this)));

        public CommitStep Step { get; } = new();

        public JournalStep JournalStep { get; }

        public IWorker Worker { get; }

        /// <summary>The worker will look for more by itself.</summary>
        public bool IsAwake { get; set; }

        public long MeasuredFrom { get; set; }

        public long StartedAt
        {
            get => Volatile.Read(ref field);
            set => Volatile.Write(ref field, value);
        }
    }
}
