using FastLog.Platform.Sharing;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Says what the flusher does next. A round takes all logs that wait, which the device's plan divides into a journal
/// step and a segment step. These run side by side. Segment steps run one at a time, and take the due catch-ups along.
/// <para>The next round begins when the journal step is over, so small commits do not wait for segments. Where the
/// plan gives rounds a length, it waits for that and for the segment step: longer rounds need fewer writes.</para>
/// <para>A log is in one round at a time, since a commit counts on the one before it. The flusher calls the schedule
/// under its lock.</para>
/// </summary>
internal sealed class CommitSchedule(LogDirectoryOptions options, CommitJournal? journal, DiskDevice device)
{
    /// <summary>When so much waits, its round begins before the last journal step is over.</summary>
    // Whoever comes later waits for one more sync. That pays only where the bytes take longer than the sync.
    public const int EarlyRoundBytesMin = 1024 * 1024;

    /// <summary>Write-out costs a sync of each log, so its pieces are no smaller on a slow device.</summary>
    private const int WriteOutBytesMin = 256 * 1024;

    private readonly WriteOutQueue _writeOuts = new();
    private readonly CatchUpQueue _catchUps = new();
    private readonly RoundPace _pace = new();

    // The logs that wait or are in a round, and whether each has asked for another commit since.
    private readonly Dictionary<LogCommits, bool> _logs = [];
    private readonly List<LogCommits> _waiting = [];
    private readonly List<LogCommits> _forSegments = [];
    private readonly List<(LogCommits Log, int SizeInBytes)> _small = [];
    private long _waitingBytes;
    private int _journalStepsCount;
    private CommitStep? _segmentStep;
    private double? _pauseEndMs;
    private bool _hasStopped;
    private DiskPlan _plan = device.Plan;

    /// <summary>A long round has one segment step. A second one for write-out would hold up the next round.</summary>
    private bool _hasHadSegmentStep;

    public bool HasCommits => _logs.Count > 0;

    /// <summary>Whether logs wait for the end of a pause between two rounds.</summary>
    public bool IsPausing => _waiting.Count > 0 && _pauseEndMs is not null;

    private double NowMs => 1000 * device.Now;

    private double FilledShare => journal?.FilledShare ?? 0;

    private bool IsJournalApart => journal is { Failure: null, Place.Folder: not null };

    private int PieceBytes => (int)options.PlannerScale.Shrink(Math.Max(WriteOutBytesMin, _plan.PieceBytes));

    private bool IsRoundDue => _waiting.Count > 0
        && (_journalStepsCount == 0 || (_journalStepsCount == 1 && _waitingBytes >= EarlyRoundBytesMin))
        && !_pace.IsRunning
        && !IsPausing;

    public void Add(LogCommits log)
    {
        if (!_logs.TryAdd(log, false))
        {
            _logs[log] = true;
            return;
        }

        AddWaiting(log);
        if (_logs.Count == 1)
        {
            Measure();
        }
    }

    public void Add(CatchUp catchUp) => _catchUps.Add(catchUp, NowMs);

    /// <summary>Whether a runner should come. It waits out a pause by itself.</summary>
    public bool HasStep(Work work) =>
        (work.HasFlag(Work.Commits) && (IsRoundDue || IsPausing || (_segmentStep is null && _forSegments.Count > 0)))
        || (work.HasFlag(Work.CatchUps) && _segmentStep is null && CatchUpInMs() == 0);

    /// <summary>In how many ms time alone makes a step due; <see cref="Timeout.Infinite"/> for never.</summary>
    public int PauseMs() => IsPausing ? Math.Max(1, (int)Math.Round(_pauseEndMs!.Value - NowMs))
        : _segmentStep is null && CatchUpInMs() is >= 0 and var dueMs ? Math.Max(1, dueMs)
        : Timeout.Infinite;

    /// <summary>Fills an empty step with what is to be done now; false when there is nothing.</summary>
    /// <param name="step">The step.</param>
    /// <param name="work">What it may take up.</param>
    /// <param name="isPaced">False for a caller that runs the commits itself, and cannot come back later.</param>
    public bool TryBegin(CommitStep step, Work work, bool isPaced = true)
    {
        _pauseEndMs = _pauseEndMs is { } endMs && NowMs < endMs ? endMs : null;
        if (work.HasFlag(Work.Commits) && IsRoundDue && !(isPaced && TryPause()))
        {
            PlanRound(step.Commits);
        }

        if (step.Commits.Count > 0)
        {
            step.IsJournal = true;
            _journalStepsCount++;
        }
        else if (_segmentStep is null)
        {
            FillSegmentStep(step, work);
            _segmentStep = step.IsEmpty ? null : step;
            _hasHadSegmentStep |= _pace.IsRunning && !step.IsEmpty;
        }

        if (!step.IsEmpty)
        {
            step.BeganMs = NowMs;
            Measure();
        }

        return !step.IsEmpty;
    }

    /// <summary>Takes a step back that has been run, and empties it.</summary>
    /// <param name="step">The step.</param>
    /// <param name="declined">The logs of a journal step that the journal could not take.</param>
    /// <param name="committedBytes">The bytes of the records that the step has committed.</param>
    public void End(CommitStep step, HashSet<LogCommits> declined, long committedBytes)
    {
        Count(step, committedBytes);
        foreach (var log in step.Commits)
        {
            if (step.IsJournal && declined.Remove(log))
            {
                _forSegments.Add(log);
            }
            else if (_logs.Remove(log, out var hasAsked) && hasAsked)
            {
                _logs.Add(log, false);
                AddWaiting(log);
            }
        }

        if (step.IsJournal)
        {
            _journalStepsCount--;
        }
        else
        {
            _segmentStep = null;
        }

        step.Clear();
        if (_pace.IsRunning && _journalStepsCount == 0 && _forSegments.Count == 0
            && _segmentStep?.Commits.Count is null or 0)
        {
            _pace.End(device.Now);
        }

        Measure();
    }

    /// <summary>No further step begins, and one that has failed never ends. Background work must not wait for them.
    /// </summary>
    public void Stop()
    {
        _hasStopped = true;
        Measure();
    }

    private int CatchUpInMs() => _hasHadSegmentStep && _pace.IsRunning ? Timeout.Infinite
        : _hasHadSegmentStep && _pace.PauseLeft(device.Now) is > 0 and var seconds ? (int)Math.Ceiling(1000 * seconds)
        : _writeOuts.HasStep ? 0
        : _catchUps.IsEmpty ? Timeout.Infinite
        : _catchUps.DueInMs(NowMs, FilledShare);

    private void Count(CommitStep step, long committedBytes)
    {
        if (step.IsJournal && committedBytes > 0)
        {
            // A round also writes its padding and its receipt.
            device.CountPlanned(IsJournalApart ? 0 : committedBytes + options.PlannerScale.BlockBytes);
            _writeOuts.NoteJournaled(step.Commits, committedBytes, PieceBytes);
        }

        // With the journal on another device, this one is too slow when write-out queues.
        if (IsJournalApart ? !step.IsJournal && (committedBytes > 0 || step.CatchUps.Count > 0) : committedBytes > 0)
        {
            device.NoteStep(step.BeganMs / 1000, step.IsJournal, _pace.KeepsUp(device.Now));
        }
    }

    private void AddWaiting(LogCommits log)
    {
        // The quorum must not wait for a round, or for a journal whose device hangs.
        if (log.Set.Partition.IsMetadata)
        {
            _forSegments.Add(log);
            return;
        }

        _waiting.Add(log);
        _waitingBytes += log.UncommittedBytes;
    }

    private void FillSegmentStep(CommitStep step, Work work)
    {
        if (work.HasFlag(Work.Commits))
        {
            step.Commits.AddRange(_forSegments);
            _forSegments.Clear();
        }

        var takesCatchUps = work.HasFlag(Work.CatchUps) && !step.Commits.Exists(log => log.Set.Partition.IsMetadata);
        while (takesCatchUps && step.CatchUps.Count == 0 && step.Finishes is null && CatchUpInMs() == 0)
        {
            var pieceBytes = PieceBytes;
            step.Finishes = _catchUps.Take(
                NowMs, FilledShare, step.CatchUps, Math.Max(pieceBytes, _writeOuts.AllowedBytes));
            foreach (var log in step.CatchUps)
            {
                _writeOuts.NoteSync(log);
            }

            _writeOuts.Take(pieceBytes, step.CatchUps);
        }
    }

    private void PlanRound(List<LogCommits> forJournal)
    {
        (_plan, _hasHadSegmentStep) = (device.Plan, false);
        var split = new RoundSplit(_plan, options.PlannerScale);
        foreach (var log in _waiting)
        {
            var sizeInBytes = Math.Max(0, log.UncommittedBytes);
            if (split.Add(sizeInBytes, journal is { Failure: null } && log.MayUseJournal, log.IsCached))
            {
                _small.Add((log, sizeInBytes));
            }
            else
            {
                AddForSegment(log);
            }
        }

        if (_plan.RoundSeconds > 0)
        {
            _writeOuts.LimitTo(split.SmallBytes);
        }

        DivideSmall(ref split, forJournal);

        // After a round and not before it, so that an append on a quiet disk is still committed at once.
        _pauseEndMs = options.FlushBackoffMs > 0 && _waitingBytes > 0 ? NowMs + options.FlushBackoffMs : null;
        _pace.Begin(_plan, split.RecordBytes, device.Now);
        _small.Clear();
        _waiting.Clear();
        _waitingBytes = 0;
    }

    private void DivideSmall(ref RoundSplit split, List<LogCommits> forJournal)
    {
        if (_plan.WritesOnce)
        {
            _small.Sort(static (one, other) => other.SizeInBytes - one.SizeInBytes);
        }

        var (newLogsCount, window) = (0, device.WindowNumber);
        foreach (var (log, sizeInBytes) in _small)
        {
            (newLogsCount, log.CountedWindow) = (newLogsCount + (log.CountedWindow == window ? 0 : 1), window);

            // A commit in a segment takes along what the journal holds of its log, and such write-out has its pace.
            var mayMove = _writeOuts.AllowedBytes >= 0 || log.JournaledBytes <= 2L * sizeInBytes;
            if (mayMove && split.TryMove(sizeInBytes, log.IsCached))
            {
                AddForSegment(log);
            }
            else
            {
                forJournal.Add(log);
            }
        }

        device.NoteRound(split, newLogsCount, IsJournalApart);
    }

    private void AddForSegment(LogCommits log)
    {
        _writeOuts.NoteSync(log);
        _forSegments.Add(log);
    }

    /// <summary>Puts a round off if its pace says so.</summary>
    private bool TryPause()
    {
        var now = device.Now;
        if (_pace.PauseLeft(now) == 0)
        {
            return false;
        }

        // The logs have grown since they began to wait.
        var sizeInBytes = 0L;
        foreach (var log in _waiting)
        {
            sizeInBytes += log.UncommittedBytes;
        }

        _pauseEndMs = _pace.WaitOf(sizeInBytes, now) is > 0 and var seconds ? 1000 * (now + seconds) : null;
        return _pauseEndMs is not null;
    }

    // A pause that only gathers records is a cost of the commits. Any other pause is free for background work.
    private void Measure()
    {
        var isWaiting = HasCommits && !_pace.HasSpareTime && !(options.FlushBackoffMs > 0 && _pauseEndMs is not null);
        device.Advance(isBusy: !_hasStopped && (isWaiting || _journalStepsCount > 0 || _segmentStep is not null));
    }
}
