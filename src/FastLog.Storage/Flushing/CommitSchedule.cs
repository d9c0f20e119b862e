using FastLog.Platform.Sharing;
using FastLog.Storage.Parts;

namespace FastLog.Storage.Flushing;

/// <summary>
/// Says what the flusher does next. Steps of the journal and of the segments run side by side, and neither kind waits
/// for the other. A journal step takes all commits that would gain nothing by waiting. The others wait for a round,
/// which takes a few milliseconds' worth of them whenever the last segment step is over, and the due catch-ups too.
/// <para>A log may be in several steps of the journal, because they end in their order. No step takes a log whose
/// segment is being synced for a commit. The flusher calls the schedule under its lock.</para>
/// </summary>
internal sealed class CommitSchedule(LogDirectoryOptions options, IScheduledJournal? journal, DiskDevice device)
{
    private readonly WriteOutQueue _writeOuts = new();
    private readonly CatchUpQueue _catchUps = new();
    private readonly RoundQueue _forRounds = new(options.PlannerScale);
    private readonly JournalDepth _depth = new();

    // The logs that wait, or are in a step of the segments.
    private readonly Dictionary<IScheduledLog, Wish> _logs = [];
    private readonly List<IScheduledLog> _metadata = [];
    private readonly List<IScheduledLog> _forJournal = [];
    private readonly List<IScheduledLog> _leftToJournal = [];
    private readonly List<RoundQueue.Commit> _round = [];
    private readonly List<CommitStep> _running = [];
    private long _forJournalBytes;
    private long _leftToJournalBytes;
    private double _journalSeconds;
    private DiskCost _costSinceRound;
    private int _journalStepsCount;
    private bool _hasSegmentStep;
    private double? _pauseEndMs;
    private bool _hasStopped;
    private bool _hasMetadataPassed;
    private DiskPlan _plan = device.Plan;

    /// <summary>What a log has asked for since it began to wait.</summary>
    private enum Wish
    {
        Nothing,
        AnotherCommit,

        /// <summary>An earlier step of the journal has declined it, so this commit is for its segment.</summary>
        Segment,
    }

    public bool HasCommits => _logs.Count > 0 || _journalStepsCount > 0;

    /// <summary>Whether logs wait for the end of <c>log.flush.backoff.ms</c>.</summary>
    public bool IsPausing => _forJournal.Count > 0 && _pauseEndMs is not null;

    private double NowMs => 1000 * device.Now;

    private double FilledShare => journal?.FilledShare ?? 0;

    private bool IsJournalApart => journal is { IsUsable: true, IsApart: true };

    private int WriteOutBytes => (int)options.PlannerScale.Shrink(_plan.WriteOutBytes);

    private bool IsJournalDue => (_leftToJournal.Count > 0 || (_forJournal.Count > 0 && !IsPausing))
        && _journalStepsCount < _depth.RoundsMax(_forJournalBytes, isDiskFull: _plan.IsFull && !IsJournalApart);

    private bool IsRoundDue => !_hasSegmentStep && (_metadata.Count > 0 || !_forRounds.IsEmpty);

    public void Add(IScheduledLog log)
    {
        if (!_logs.TryAdd(log, Wish.Nothing))
        {
            _logs[log] = _logs[log] == Wish.Segment ? Wish.Segment : Wish.AnotherCommit;
            return;
        }

        AddWaiting(log);
        if (_logs.Count == 1 && _journalStepsCount == 0)
        {
            Measure();
        }
    }

    public void Add(CatchUp catchUp) => _catchUps.Add(catchUp, NowMs);

    /// <summary>Whether a runner should come. It waits out a pause by itself.</summary>
    public bool HasStep(Work work) =>
        (work.HasFlag(Work.Commits) && (IsJournalDue || IsPausing || IsRoundDue))
        || (work.HasFlag(Work.CatchUps) && !_hasSegmentStep && CatchUpInMs() == 0);

    /// <summary>In how many ms time alone makes a step due; <see cref="Timeout.Infinite"/> for never.</summary>
    public int PauseMs() => IsPausing ? Math.Max(1, (int)Math.Round(_pauseEndMs!.Value - NowMs))
        : !_hasSegmentStep && CatchUpInMs() is >= 0 and var dueMs ? Math.Max(1, dueMs)
        : Timeout.Infinite;

    /// <summary>Fills an empty step with what is to be done now; false when there is nothing.</summary>
    /// <param name="step">The step.</param>
    /// <param name="work">What it may take up.</param>
    public bool TryBegin(CommitStep step, Work work)
    {
        _pauseEndMs = _pauseEndMs is { } endMs && NowMs < endMs ? endMs : null;

        // Each kind of step may hand all of its commits to the other kind.
        while (work.HasFlag(Work.Commits) && step.IsEmpty && (IsJournalDue || IsRoundDue))
        {
            _plan = device.Plan;
            if (IsJournalDue)
            {
                FillJournalStep(step);
            }
            else
            {
                PlanRound(step);
            }
        }

        if (work.HasFlag(Work.CatchUps) && !step.IsJournal && !_hasSegmentStep
            && step.Commits is not [{ IsMetadata: true }, ..])
        {
            AddCatchUps(step);
        }

        if (!step.IsEmpty)
        {
            _journalStepsCount += step.IsJournal ? 1 : 0;
            _hasSegmentStep |= !step.IsJournal;
            step.BeganMs = NowMs;
            _running.Add(step);
            Measure();
        }

        return !step.IsEmpty;
    }

    /// <summary>Takes a step back that has been run, and empties it.</summary>
    /// <param name="step">The step.</param>
    /// <param name="declined">The logs of a journal step that the journal could not take.</param>
    /// <param name="committedBytes">The bytes of the records that the step has committed.</param>
    public void End(CommitStep step, HashSet<IScheduledLog> declined, long committedBytes)
    {
        Count(step, committedBytes);
        foreach (var log in step.Commits)
        {
            if (step.IsJournal && declined.Remove(log))
            {
                AddDeclined(log, step.BeganMs / 1000);
            }
            else if (!step.IsJournal && _logs.Remove(log, out var wish) && wish != Wish.Nothing)
            {
                _logs.Add(log, Wish.Nothing);
                AddWaiting(log);
            }
        }

        _journalStepsCount -= step.IsJournal ? 1 : 0;
        _hasSegmentStep &= step.IsJournal;
        _running.Remove(step);
        step.Clear();
        Measure();
    }

    /// <summary>No further step begins, and one that has failed never ends. Background work must not wait for them.
    /// </summary>
    public void Stop()
    {
        _hasStopped = true;
        Measure();
    }

    private int CatchUpInMs() => _writeOuts.HasStep ? 0
        : _catchUps.IsEmpty ? Timeout.Infinite
        : _catchUps.DueInMs(NowMs, FilledShare);

    private bool MayUseJournal(IScheduledLog log) =>
        journal is { IsUsable: true } && log.MayUseJournal && _logs[log] != Wish.Segment;

    // A commit in a segment takes along what the journal holds of its log. If that is much, write-out comes first.
    private bool TakesJournalAtOnce(IScheduledLog log, int sizeInBytes)
    {
        var smallBytesMax = options.PlannerScale.SmallCommitBytesMax;
        var awaitsWriteOut = log.JournaledBytes > Math.Max(smallBytesMax, WriteOutBytes / 3);
        return sizeInBytes <= (awaitsWriteOut ? smallBytesMax : _plan.AtOnceBytesMax) && MayUseJournal(log);
    }

    private void Count(CommitStep step, long committedBytes)
    {
        if (step.IsJournal && committedBytes > 0)
        {
            var paddingBytes = (long)DiskCost.OfJournalStep(options.PlannerScale).Bytes;
            device.CountPlanned(IsJournalApart ? 0 : committedBytes + paddingBytes);
            _depth.NoteRound(step.BeganMs / 1000, device.Now);
            _writeOuts.NoteJournaled(step.Commits, committedBytes, WriteOutBytes, isCatchUpDue: CatchUpInMs() == 0);
        }

        if (step.IsJournal && IsJournalApart)
        {
            device.NoteJournalVolumeStep(step.BeganMs / 1000);
        }

        // With the journal on another device, this one is too slow when write-out queues.
        if (IsJournalApart ? !step.IsJournal && (committedBytes > 0 || step.CatchUps.Count > 0) : committedBytes > 0)
        {
            // Rounds that overrun have met a cap too, although each may have taken all that waited.
            var began = step.BeganMs / 1000;
            var isLate = _plan.MovesCommits && device.Now - began > _plan.LateSeconds;
            device.NoteStep(began, step.IsJournal, step.IsFull || isLate);
        }
    }

    private void AddDeclined(IScheduledLog log, double since)
    {
        if (_logs.TryAdd(log, Wish.Nothing))
        {
            _forRounds.Add(log, mayUseJournal: false, since, Math.Max(0, log.UncommittedBytes));
        }
        else
        {
            _logs[log] = Wish.Segment;
        }
    }

    private void AddWaiting(IScheduledLog log)
    {
        var sizeInBytes = log.UncommittedBytes;
        if (log.IsMetadata)
        {
            // The quorum must not wait in a queue, or for a journal whose device hangs.
            _metadata.Add(log);
        }
        else if (options.FlushBackoffMs > 0 || TakesJournalAtOnce(log, sizeInBytes))
        {
            // A backoff gathers commits of every size here, and the journal's step then passes the larger ones on.
            _forJournalBytes += sizeInBytes;
            _forJournal.Add(log);
        }
        else
        {
            _forRounds.Add(log, MayUseJournal(log), device.Now);
        }
    }

    private void FillJournalStep(CommitStep step)
    {
        var split = new RoundSplit(_plan, options.PlannerScale, IsJournalApart);
        step.Commits.AddRange(_leftToJournal);
        _leftToJournal.Clear();
        if (_pauseEndMs is null)
        {
            TakeForJournal(step.Commits, ref split);
        }

        foreach (var log in step.Commits)
        {
            _logs.Remove(log);
        }

        step.IsJournal = step.Commits.Count > 0;
        var ownCost = DiskCost.OfJournalStep(options.PlannerScale, _leftToJournalBytes + split.JournaledBytes);
        split.AddStep(step.IsJournal && !IsJournalApart ? ownCost : default);
        _leftToJournalBytes = 0;
        _journalSeconds = _plan.SecondsOf(split.Cost);
        _costSinceRound = _plan.MovesCommits ? _costSinceRound + split.Cost : default;
        device.NoteRound(split);
    }

    private void TakeForJournal(List<IScheduledLog> step, ref RoundSplit split)
    {
        // The logs have grown since they began to wait.
        foreach (var log in _forJournal)
        {
            if (Math.Max(0, log.UncommittedBytes) is var sizeInBytes && TakesJournalAtOnce(log, sizeInBytes))
            {
                split.AddJournaled(sizeInBytes);
                step.Add(log);
            }
            else
            {
                _forRounds.Add(log, MayUseJournal(log), device.Now);
            }
        }

        // After a step and not before it, so that an append on a quiet disk is still committed at once.
        _pauseEndMs = options.FlushBackoffMs > 0 && _forJournalBytes > 0 ? NowMs + options.FlushBackoffMs : null;
        _forJournalBytes = 0;
        _forJournal.Clear();
    }

    private void PlanRound(CommitStep step)
    {
        step.Commits.AddRange(_metadata);
        _metadata.Clear();

        // Metadata goes first and alone, but not twice in a row, or a busy controller would starve the other logs.
        _hasMetadataPassed = !step.IsEmpty && !_forRounds.IsEmpty && !_hasMetadataPassed;
        if (_hasMetadataPassed)
        {
            return;
        }

        _forRounds.Take(_plan, _round);
        var split = new RoundSplit(_plan, options.PlannerScale, IsJournalApart);
        foreach (var commit in _round)
        {
            if (commit.IsSmall)
            {
                split.AddJournaled(commit.SizeInBytes);
            }
            else
            {
                split.AddToSegment(Math.Max(0, commit.SizeInBytes - commit.CountedBytes), commit.Log.IsCached);
            }
        }

        var ownCost = DiskCost.OfSegmentStep(options.PlannerScale);
        DivideRound(step.Commits, ref split, beside: _costSinceRound + ownCost);
        split.AddStep(step.IsEmpty ? default : ownCost);
        device.NoteRound(split);
        (step.IsFull, _costSinceRound) = (!step.IsEmpty && !_forRounds.IsEmpty, default);
        _round.Clear();
    }

    private void DivideRound(List<IScheduledLog> step, ref RoundSplit split, DiskCost beside)
    {
        if (_plan.MovesCommits)
        {
            _round.Sort(static (one, other) => other.Worth.CompareTo(one.Worth));
        }

        foreach (var commit in _round)
        {
            var log = commit.Log;
            if (!commit.IsSmall
                || split.TryMove(commit.SizeInBytes, log.IsCached, beside, log.JournaledBytes)
                || !MayUseJournal(log))
            {
                _writeOuts.NoteSync(log);
                step.Add(log);
            }
            else
            {
                _leftToJournalBytes += commit.SizeInBytes;
                _leftToJournal.Add(log);
            }
        }
    }

    private void AddCatchUps(CommitStep step)
    {
        while (step.CatchUps.Count == 0 && step.Finishes is null && CatchUpInMs() == 0)
        {
            // Commits that a round has left behind wait for the write-out of only one piece.
            var bytesMax = step.IsFull ? 1 : Math.Max(WriteOutBytes, _writeOuts.StepBytes);
            step.Finishes = _catchUps.Take(NowMs, FilledShare, step.CatchUps, Math.Max(WriteOutBytes, bytesMax));
            _writeOuts.Take(WriteOutBytes, step.CatchUps, bytesMax);
        }
    }

    // The time of a backoff is free for background work.
    private void Measure()
    {
        var isBusy = _journalStepsCount > 0 || _hasSegmentStep || (HasCommits && _pauseEndMs is null);
        var journalSeconds = _journalStepsCount > 0 && !IsJournalApart ? _journalSeconds : 0;

        // Write-out that stays behind would fill the journal, and producers would then stall.
        var owedBytes = _writeOuts.HasStep || !_catchUps.IsEmpty ? _writeOuts.AllowedBytes - _writeOuts.StepBytes : 0;
        var workSeconds = _forRounds.LeftSeconds + journalSeconds + (_plan.RoundSeconds * owedBytes / WriteOutBytes);
        double? stepSince = _running.Count > 0 ? _running[0].BeganMs / 1000 : null;
        device.Advance(isBusy && !_hasStopped, new CommitQueue(_forRounds.OldestSince, workSeconds, stepSince));
    }
}
