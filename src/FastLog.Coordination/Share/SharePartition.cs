using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Coordination.Share;

/// <summary>
/// One partition as one share group works on it, kept by the partition's leader: which records are available, who holds
/// which, and which are finished. A state machine without clock, lock or I/O. A change counts at once; its owner has it
/// stored (<see cref="TakeChanges"/>) before a member is answered. Locks are not stored, and end with the leader.
/// </summary>
public sealed partial class SharePartition
{
    private readonly UnfinishedRecords _unfinished = new();
    private readonly StateBatchSet _changes = new();
    private readonly int _stateEpoch;
    private readonly int _leaderEpoch;
    private DeliveryRules _rules;
    private ShareCounts _counts;
    private long _logStartOffset;

    /// <summary>Goes on from a stored state. Back-offs start anew, since their times are not stored.</summary>
    public SharePartition(ShareState stored, DeliveryRules rules, long nowMs)
    {
        Invariant.Check(stored.StartOffset >= 0, "a share partition knows where it starts");
        (_stateEpoch, _leaderEpoch, _rules) = (stored.StateEpoch, stored.LeaderEpoch, rules);
        EndOffset = stored.StartOffset;
        foreach (var batch in StateBatchSet.Merge(stored.Batches, [], stored.StartOffset))
        {
            if (EndOffset < batch.FirstOffset)
            {
                _unfinished.Append(Loaded(EndOffset, batch.FirstOffset - 1, 0));
            }

            var run = Loaded(batch.FirstOffset, batch.LastOffset, batch.DeliveryCount);
            var isGivenUp = batch.State == DeliveryState.Archiving;
            // Who held a record is not stored, but only a patient member takes it beyond the usual limit.
            run = run with { IsPatient = run.DeliveryCount - (isGivenUp ? 1 : 0) >= rules.DeliveriesMax };
            if (isGivenUp)
            {
                _unfinished.Append(run.In(HasTriesLeft(run) ? RunState.Rejected : RunState.Exhausted));
            }
            else if (!batch.IsFinished)
            {
                _unfinished.Append(BackOff(run, nowMs));
            }

            EndOffset = batch.LastOffset + 1;
        }
    }

    /// <summary>All records below this offset are finished.</summary>
    public long StartOffset => _unfinished.FirstOffset ?? EndOffset;

    /// <summary>No record from this offset on was handed out yet.</summary>
    public long EndOffset { get; private set; }

    /// <summary>How many records members hold.</summary>
    public long AcquiredCount => _unfinished.CountIn(RunState.Acquired);

    /// <summary>How many records wait for the dead letter topic.</summary>
    public long ArchivingCount => _unfinished.CountIn(RunState.Rejected) + _unfinished.CountIn(RunState.Exhausted);

    /// <summary>What happened since this leader took the share partition.</summary>
    public ShareCounts Counts => _counts;

    /// <summary>Whether something is to be stored.</summary>
    public bool HasChanges => !_changes.IsEmpty;

    /// <summary>When <see cref="Expire"/> is to be called next.</summary>
    public long DueMs =>
        Math.Min(_unfinished.DueMs, Math.Min(_delayedUntilMs ?? long.MaxValue, _stalledUntilMs ?? long.MaxValue));

    /// <summary>How many offsets below the end of the log are not finished.</summary>
    public long LagBehind(long logEndOffset) => _unfinished.Count + Math.Max(0, logEndOffset - EndOffset);

    /// <summary>Other rules hold from now on. Locks and back-offs that have begun keep their ends.</summary>
    public void Follow(DeliveryRules rules) => (_rules, _delayedUntilMs) = (rules, null);

    /// <summary>
    /// Takes all of a member's acknowledgements or none. Late ones for records below the start offset or the log's
    /// start are skipped: nobody gets these records again, and a refusal would have the member's other work repeated.
    /// </summary>
    /// <returns>INVALID_RECORD_STATE when the member does not hold one of the other records.</returns>
    public ErrorCode Acknowledge(string memberId, IReadOnlyList<Acknowledgement> acknowledgements, long nowMs)
    {
        Expire(nowMs);
        // Clients may report gaps that were skipped here and never given to them.
        if (!acknowledgements.All(said => said.Type == AcknowledgeType.Gap || Holds(memberId, said)))
        {
            return ErrorCode.InvalidRecordState;
        }

        foreach (var (first, last, type) in acknowledgements)
        {
            _unfinished.Change(first, last, run => run.MemberId != memberId ? run : type switch
            {
                AcknowledgeType.Accept => Accept(run),
                AcknowledgeType.Release => Release(run, nowMs),
                AcknowledgeType.Reject => GiveUp(run, RunState.Rejected),
                AcknowledgeType.Renew => run with { DueMs = nowMs + _rules.LockDurationMs },
                _ => Finish(run, DeliveryState.Archived),
            });
        }

        return ErrorCode.None;
    }

    /// <summary>Releases what a member holds. The try counts, so a record that kills its workers runs out.</summary>
    public void ReleaseAll(string memberId, long nowMs) =>
        _unfinished.ChangeAll(run => run.MemberId == memberId ? Lose(run, nowMs) : run);

    /// <summary>
    /// Takes back what a member holds that leaves in order. It has acknowledged what it worked on, so the try does not
    /// count. Nothing is stored: the count that is stored is still the one of before.
    /// </summary>
    public void TakeBack(string memberId, long nowMs)
    {
        Expire(nowMs);
        _unfinished.ChangeAll(run => run.MemberId == memberId
            ? run.In(RunState.Available) with { DeliveryCount = (short)(run.DeliveryCount - 1) }
            : run);
    }

    /// <summary>Ends the locks, back-offs and delays whose time is up.</summary>
    public void Expire(long nowMs)
    {
        _delayedUntilMs = _delayedUntilMs > nowMs ? _delayedUntilMs : null;
        _stalledUntilMs = _stalledUntilMs > nowMs ? _stalledUntilMs : null;
        if (_unfinished.DueMs <= nowMs)
        {
            _unfinished.ChangeAll(run =>
                run.DueMs > nowMs ? run
                : run.State == RunState.Acquired ? Lose(run, nowMs)
                : run.In(RunState.Available));
        }
    }

    /// <summary>The first records from an offset on that wait for the dead letter topic.</summary>
    public List<DeadLetter> FindDeadLetters(int countMax, long fromOffset = 0)
    {
        List<DeadLetter> letters = [];
        foreach (var run in _unfinished.From(fromOffset))
        {
            var isDead = run.State is RunState.Rejected or RunState.Exhausted;
            var first = Math.Max(run.First, fromOffset);
            for (var offset = first; isDead && offset <= run.Last && letters.Count < countMax; offset++)
            {
                letters.Add(new DeadLetter(offset, run.DeliveryCount, run.State == RunState.Rejected));
            }
        }

        return letters;
    }

    /// <summary>Archives records that waited for the dead letter topic.</summary>
    /// <param name="letters">Some of <see cref="FindDeadLetters"/>.</param>
    /// <param name="writtenCount">How many of them the topic has now; the log had lost the others.</param>
    public void Archive(IEnumerable<DeadLetter> letters, int writtenCount)
    {
        _counts.DeadLetters += writtenCount;
        foreach (var letter in letters)
        {
            _unfinished.Change(
                letter.Offset, letter.Offset, run => Archive(run with { DeliveryCount = StateBatch.DeadLetterCount }));
        }
    }

    /// <summary>What has changed since the last call, for the share coordinator.</summary>
    public ShareState TakeChanges() => new(_stateEpoch, _leaderEpoch, StartOffset, _changes.TakeFrom(StartOffset))
    {
        FinishedCount = (int)Math.Min(int.MaxValue, EndOffset - StartOffset - _unfinished.Count),
    };

    /// <summary>Takes back changes that may not have been stored: they are part of the next ones.</summary>
    public void Restore(ShareState changes)
    {
        if (changes.StartOffset > 0)
        {
            _changes.Add(new StateBatch(0, changes.StartOffset - 1, DeliveryState.Archived, 0));
        }

        foreach (var batch in changes.Batches)
        {
            _changes.Add(batch);
        }
    }

    private static Run Loaded(long first, long last, short deliveryCount) =>
        new(first, last, RunState.Available, deliveryCount) { Batch = new(first, last) };

    private bool Holds(string memberId, Acknowledgement said)
    {
        var next = Math.Max(said.FirstOffset, Math.Max(StartOffset, _logStartOffset));
        foreach (var run in _unfinished.From(next))
        {
            if (next > said.LastOffset || run.First > next || run.MemberId != memberId)
            {
                break;
            }

            next = run.Last + 1;
        }

        return next > said.LastOffset;
    }

    private bool HasTriesLeft(Run run) => run.DeliveryCount < _rules.For(run.IsPatient).DeliveriesMax;

    private Run? Accept(Run run)
    {
        _counts.Accepted += run.Count;
        return Finish(run, DeliveryState.Acknowledged);
    }

    private Run? Release(Run run, long nowMs)
    {
        if (!HasTriesLeft(run))
        {
            return GiveUp(run, RunState.Exhausted);
        }

        Note(run, DeliveryState.Available);
        return BackOff(run, nowMs);
    }

    // One of these records may have killed its worker. So they come singly as early as the usual rules say, and the
    // others do not wait for the end of its patient retries.
    private Run? Lose(Run run, long nowMs) => Release(run, nowMs) is { } lost ? lost with { IsPatient = false } : null;

    private Run BackOff(Run run, long nowMs) =>
        _rules.For(run.IsPatient).BackoffMsAfter(run.DeliveryCount) is > 0 and var pauseMs
            ? run.In(RunState.Paused, nowMs + pauseMs)
            : run.In(RunState.Available);

    private Run? GiveUp(Run run, RunState reason)
    {
        if (!_rules.HasDeadLetters)
        {
            return Archive(run);
        }

        Note(run, DeliveryState.Archiving);
        return run.In(reason);
    }

    private Run? Archive(Run run)
    {
        _counts.Archived += run.Count;
        return Finish(run, DeliveryState.Archived);
    }

    private Run? Finish(Run run, DeliveryState state)
    {
        Note(run, state);
        return null;
    }

    private void Note(Run run, DeliveryState state) =>
        _changes.Add(new StateBatch(run.First, run.Last, state, run.DeliveryCount));
}

/// <summary>A record that waits for the dead letter topic.</summary>
/// <param name="Offset">Its offset.</param>
/// <param name="DeliveryCount">How often it was delivered.</param>
/// <param name="IsRejected">Whether a member rejected it; else it ran out of tries.</param>
public readonly record struct DeadLetter(long Offset, short DeliveryCount, bool IsRejected);

/// <summary>What happened to the records of a share partition.</summary>
/// <param name="Delivered">Deliveries, repeated ones among them.</param>
/// <param name="Redelivered">Deliveries after a record's first.</param>
/// <param name="Accepted">Records accepted.</param>
/// <param name="Archived">Records archived since they were rejected or ran out of tries.</param>
/// <param name="DeadLetters">Records written to the dead letter topic.</param>
public record struct ShareCounts(long Delivered, long Redelivered, long Accepted, long Archived, long DeadLetters);
