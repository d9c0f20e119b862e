using FastLog.Platform;
using FastLog.Storage.Flushing.Planning;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Says what the flusher does next. A round takes all logs that wait, and the planner divides them into a journal step
/// and a segment step, which run side by side. Segment steps run one at a time, and take the due catch-ups along.
/// <para>The next round begins when the journal step is over, so small commits do not wait for segments. While the
/// plan saves bytes it waits for the segment step too, because larger rounds need fewer writes for their bytes.</para>
/// <para>A log is in one round at a time, since a commit counts on the one before it. The flusher calls the schedule
/// under its lock.</para>
/// </summary>
internal sealed class CommitSchedule(
    LogDirectoryOptions options, CommitJournal? journal, DiskDevice device, Func<double> nowMs)
{
    /// <summary>When so much waits, its round begins before the last journal step is over.</summary>
    // Whoever comes later waits for one more sync. That pays only where the bytes take longer than the sync.
    public const int EarlyRoundBytesMin = 1024 * 1024;

    // A round that also uses the journal gains from uneven logs, since the largest get the spare writes. A longer pause
    // would make the logs even.
    private const double MixedPauseShare = 0.125;
    private const double DirectPauseShare = 0.25;
    private const double PauseMsMax = 5;

    private readonly CommitPlanning _planning = new(options.PlannerScale, device);
    private readonly WriteOutQueue _writeOuts = new();
    private readonly CatchUpQueue _catchUps = new();

    // The logs that wait or are in a round, and whether each has asked for another commit since.
    private readonly Dictionary<LogCommits, bool> _logs = [];
    private readonly List<LogCommits> _waiting = [];
    private readonly List<LogCommits> _forSegments = [];
    private long _waitingBytes;
    private int _journalStepsCount;
    private CommitStep? _segmentStep;
    private double? _pauseEndMs;
    private double _pauseShare;

    public bool HasCommits => _logs.Count > 0;

    /// <summary>Whether logs wait for the end of a pause between two rounds.</summary>
    public bool IsPausing => _waiting.Count > 0 && _pauseEndMs is not null;

    /// <inheritdoc cref="CommitPlanning.RecordBytesPerSecond"/>
    public double RecordBytesPerSecond => _planning.RecordBytesPerSecond;

    /// <inheritdoc cref="CommitPlanning.IsDeviceTheLimit"/>
    public bool IsDeviceTheLimit => _planning.IsDeviceTheLimit;

    private double FilledShare => journal?.FilledShare ?? 0;

    private bool IsJournalApart => journal is { Failure: null, Place.Folder: not null };

    private int PieceBytes => (int)options.PlannerScale.Shrink(device.PieceBytes);

    private bool IsRoundDue => _waiting.Count > 0
        && (_journalStepsCount == 0 || (_journalStepsCount == 1 && _waitingBytes >= EarlyRoundBytesMin))
        && !(_planning.SavesBytes && (_forSegments.Count > 0 || _segmentStep?.Commits.Count > 0))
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

    public void Add(CatchUp catchUp) => _catchUps.Add(catchUp, nowMs());

    /// <summary>Whether a runner should come. It waits out a pause by itself.</summary>
    public bool HasStep(Work work) =>
        (work.HasFlag(Work.Commits) && (IsRoundDue || IsPausing || (_segmentStep is null && _forSegments.Count > 0)))
        || (work.HasFlag(Work.CatchUps) && _segmentStep is null && CatchUpInMs() == 0);

    /// <summary>In how many ms time alone makes a step due; <see cref="Timeout.Infinite"/> for never.</summary>
    public int PauseMs() => IsPausing ? 1
        : _segmentStep is null && CatchUpInMs() is >= 0 and var dueMs ? Math.Max(1, dueMs)
        : Timeout.Infinite;

    /// <summary>Fills an empty step with what is to be done now; false when there is nothing.</summary>
    public bool TryBegin(CommitStep step, Work work)
    {
        _pauseEndMs = _pauseEndMs is { } endMs && nowMs() < endMs ? endMs : null;
        if (work.HasFlag(Work.Commits) && IsRoundDue)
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
        }

        if (!step.IsEmpty)
        {
            step.BeganMs = nowMs();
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
            PauseIfSaving(step);
        }

        step.Clear();
        Measure();
    }

    public CommitLoad MeasureLoad()
    {
        if (!HasCommits)
        {
            Measure();
        }

        return _planning.Load;
    }

    private int CatchUpInMs() =>
        _writeOuts.HasStep ? 0 : _catchUps.IsEmpty ? Timeout.Infinite : _catchUps.DueInMs(nowMs(), FilledShare);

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
            _planning.NoteStep(step.BeganMs / 1000, nowMs() / 1000, step.IsJournal);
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
                nowMs(), FilledShare, step.CatchUps, Math.Max(pieceBytes, _writeOuts.AllowedBytes));
            foreach (var log in step.CatchUps)
            {
                _writeOuts.NoteSync(log);
            }

            _writeOuts.Take(pieceBytes, step.CatchUps);
        }
    }

    /// <summary>A commit in a segment takes along what the journal holds of its log, which is write-out.</summary>
    private bool ChoosesJournal(LogCommits log)
    {
        var sizeInBytes = Math.Max(0, log.UncommittedBytes);
        var usesJournal = _planning.ChoosesJournal(
            sizeInBytes,
            mayUseJournal: journal is { Failure: null } && log.MayUseJournal,
            mayUseSegment: _writeOuts.AllowedBytes >= 0 || log.JournaledBytes <= 2L * sizeInBytes);
        if (!usesJournal)
        {
            _writeOuts.NoteSync(log);
        }

        return usesJournal;
    }

    private void PlanRound(List<LogCommits> forJournal)
    {
        _planning.BeginRound(writesTwice: !IsJournalApart);
        foreach (var log in _waiting)
        {
            (ChoosesJournal(log) ? forJournal : _forSegments).Add(log);
        }

        // After a round and not before it, so that an append on a quiet disk is still committed at once.
        _pauseEndMs = options.FlushBackoffMs > 0 && _waitingBytes > 0 ? nowMs() + options.FlushBackoffMs : null;
        _pauseShare = forJournal.Count > 0 ? MixedPauseShare : DirectPauseShare;
        _waiting.Clear();
        _waitingBytes = 0;
    }

    // The producers that were just answered send again at once. A round that waits for them takes twice the bytes of
    // each log, and so half the writes. The device loses little time, and a throttled one has none to lose.
    private void PauseIfSaving(CommitStep ended)
    {
        if (_planning.SavesBytes && ended.Commits.Count > 0)
        {
            _pauseEndMs = Math.Max(_pauseEndMs ?? 0, nowMs() + Math.Min(_planning.RoundMs * _pauseShare, PauseMsMax));
        }
    }

    // The schedule's own pause is a cost of the plan, but log.flush.backoff.ms says nothing about the device.
    private void Measure()
    {
        var isWaiting = HasCommits && !(options.FlushBackoffMs > 0 && _pauseEndMs is not null);
        var isBusy = isWaiting || _journalStepsCount > 0 || _segmentStep is not null;
        _planning.Advance(nowMs() / 1000, isBusy);
    }
}
