using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Records;

namespace FastLog.Replication.Partitions;

/// <summary>
/// Takes a leader's batches into its log in their order, and lets no caller wait. A batch goes to memory at once if it
/// can. Otherwise it waits here, with all behind it, for a thread of the disk. The leader's checks count at the moment
/// of the append. Writers bound what they queue. Thread-safe.
/// </summary>
public sealed partial class AppendQueue(Partition partition) : IDiskWork
{
    private const long NotWriting = long.MinValue;

    // The answers of one piece of work leave together. After so long they wait for no further batch.
    private static readonly TimeSpan PieceTimeMax = TimeSpan.FromMilliseconds(1);

    private readonly TimeProvider _time = NodeEnvironment.Current.Time;
    private readonly Lock _lock = new();
    private readonly LinkedList<LeaderAppend> _waiting = [];
    private readonly LinkedList<LeaderAppend> _begun = [];
    private volatile int _undecidedCount;
    private long _writingSince = NotWriting;
    private bool _isStarted;
    private Action? _next;

    /// <summary>Whether every batch so far is in the log, or never will be.</summary>
    public bool IsEmpty => _undecidedCount == 0;

    /// <summary>Whether a write of this log stands still, or those of its whole disk do.</summary>
    public bool IsHanging =>
        (Volatile.Read(ref _writingSince) is not NotWriting and var since
            && _time.GetElapsedTime(since) >= DiskExecutor.HangingTime)
        || partition.Disk.IsHanging(DiskClass.Commit);

    /// <summary>Whether the queue has not moved for as long, even if only other work keeps its disk busy.</summary>
    public bool IsHeldUp => partition.Log.Writes.IsHanging;

    /// <summary>Appends a batch, refuses it, or queues it.</summary>
    /// <returns>Whether it is queued. The caller is then to call <see cref="Start"/> soon.</returns>
    public bool Add(LeaderAppend append)
    {
        if (TryDecideNow(append, out var outcome))
        {
            append.OnDecided(outcome.Error);
            append.OnDone(outcome);
            return false;
        }

        append.OnQueued();
        var mustPrepare = false;
        lock (_lock)
        {
            append.IsDismissed = false;
            _undecidedCount++;
            if (MustBePutOff(append))
            {
                mustPrepare = PutOff(append);
            }
            else
            {
                _waiting.AddLast(append.Node);
            }
        }

        if (mustPrepare)
        {
            _ = PrepareAllAsync();
        }

        // The leader may have dismissed the others just before.
        DismissIfUnwanted(append);
        return true;
    }

    /// <summary>Has the disk work on the queue, unless it does so already.</summary>
    /// <param name="next">What the disk's thread is to start afterwards, which saves waking another one.</param>
    /// <returns>Whether <paramref name="next"/> will be called. Otherwise it is left to the caller.</returns>
    public bool Start(Action? next = null)
    {
        var line = partition.Log.Writes;
        next = line.IsIdle ? next : null;
        lock (_lock)
        {
            if (_isStarted || _waiting.Count == 0)
            {
                return false;
            }

            (_isStarted, _next) = (true, next);
        }

        line.Queue(DiskClass.Commit, this);
        return next is not null;
    }

    /// <summary>Ends the wait of a batch, unless it is over. If it has not begun, it is never written.</summary>
    /// <param name="append">The batch, which the caller keeps from being used again meanwhile.</param>
    /// <param name="outcome">What it is told.</param>
    /// <param name="evenIfBegun">False leaves a batch alone that may reach the log.</param>
    public void Dismiss(LeaderAppend append, in AppendOutcome outcome, bool evenIfBegun = true)
    {
        bool wasWaiting;
        lock (_lock)
        {
            wasWaiting = IsWaiting(append);
            if (!wasWaiting && !(evenIfBegun && append.Node.List is not null && !append.IsDismissed))
            {
                return;
            }

            MarkDismissed(append, outcome.Error);
        }

        Tell(append, outcome, isReleased: wasWaiting);
    }

    /// <summary>Dismisses the batches that the leader no longer takes, even while its disk hangs.</summary>
    public void DismissUnwanted()
    {
        List<(LeaderAppend Append, ErrorCode Error, bool WasWaiting)> unwanted;
        lock (_lock)
        {
            unwanted =
            [
                .. from append in _begun.Concat(_waiting).Concat(_unpacking).Concat(_putOff)
                   let error = partition.WhyUnwanted(append.Origin, append.IsAcksAll)
                   where error != ErrorCode.None && !append.IsDismissed
                   select (append, error, IsWaiting(append)),
            ];
            unwanted.ForEach(one => MarkDismissed(one.Append, one.Error));
        }

        unwanted.ForEach(one => Tell(one.Append, new AppendOutcome(one.Error), isReleased: one.WasWaiting));
    }

    void IDiskWork.Run()
    {
        var since = _time.GetTimestamp();
        Volatile.Write(ref _writingSince, since);
        for (var goesOn = true; goesOn && BeginNext(out var isAlone) is { } append;)
        {
            // A lone write serves the fetches that it wakes, as it would on a socket's thread.
            using var woken = isAlone ? FollowUp.OfferForWoken() : default;
            append.Outcome = Write(append);
            lock (_lock)
            {
                append.OnDecided(append.Outcome.Error);
                _undecidedCount--;
            }

            goesOn = _time.GetElapsedTime(since) < PieceTimeMax;
        }

        Volatile.Write(ref _writingSince, NotWriting);
    }

    void IDiskWork.Finish()
    {
        while (TakeBegun() is { } append)
        {
            if (append.IsDismissed)
            {
                Release(append);
            }
            else
            {
                Tell(append, append.Outcome, isReleased: true);
            }
        }

        Action? next;
        lock (_lock)
        {
            (next, _next, _isStarted) = (_next, null, false);
        }

        next?.Invoke();
        Start();
    }

    private static LeaderAppend? MoveFirst(LinkedList<LeaderAppend> from, LinkedList<LeaderAppend>? to)
    {
        if (from.First is not { } first)
        {
            return null;
        }

        from.Remove(first);
        to?.AddLast(first);
        return first.Value;
    }

    private static void Release(LeaderAppend append)
    {
        append.Turn?.Dispose();
        append.Turn = null;
        append.OnReleased();
    }

    private bool IsWaiting(LeaderAppend append) => append.Node.List == _waiting || append.Node.List == _putOff;

    private bool TryDecideNow(LeaderAppend append, out AppendOutcome outcome)
    {
        var (log, records) = (partition.Log, append.Records);
        if (!IsEmpty)
        {
            // Here, so that the checksums of several producers are still computed side by side.
            (append.Admission, outcome) = (log.Admit(records, append.Origin, append.Guard), default);
            return false;
        }

        if (IsRefused(append, out outcome))
        {
            return true;
        }

        if (log.TryAppendToMemory(
            records, append.Origin, partition.LeaderEpoch, append.Guard, out var admission, out var appended))
        {
            outcome = partition.OutcomeOf(appended);
            return true;
        }

        append.Admission = admission;
        return false;
    }

    private bool IsRefused(LeaderAppend append, out AppendOutcome refusal) =>
        append.IsRefused(out refusal) || partition.Refuses(append.Origin, append.IsAcksAll, out refusal);

    private AppendOutcome Write(LeaderAppend append)
    {
        try
        {
            var records = append.Turn?.Repacked ?? append.Records;
            return IsRefused(append, out var refusal) ? refusal : partition.OutcomeOf(
                partition.Log.Append(records, append.Admission, append.Origin, partition.LeaderEpoch));
        }
        catch (Exception exception) when (partition.TryReportWaiterFault(exception))
        {
            return new AppendOutcome(ErrorCode.UnknownServerError);
        }
    }

    private LeaderAppend? BeginNext(out bool isAlone)
    {
        lock (_lock)
        {
            isAlone = _waiting.Count == 1 && _begun.Count == 0 && _next is null;
            return MoveFirst(_waiting, _begun);
        }
    }

    private LeaderAppend? TakeBegun()
    {
        lock (_lock)
        {
            return MoveFirst(_begun, to: null);
        }
    }

    private void DismissIfUnwanted(LeaderAppend append)
    {
        if (partition.WhyUnwanted(append.Origin, append.IsAcksAll) is not ErrorCode.None and var error)
        {
            Dismiss(append, new AppendOutcome(error));
        }
    }

    private void MarkDismissed(LeaderAppend append, ErrorCode error)
    {
        append.IsDismissed = true;
        append.OnDecided(error);
        if (append.Node.List == _putOff)
        {
            CountPutOff(append, -1);
        }

        if (IsWaiting(append))
        {
            append.Node.List!.Remove(append.Node);
            _undecidedCount--;
        }
    }

    private void Tell(LeaderAppend append, in AppendOutcome outcome, bool isReleased)
    {
        try
        {
            append.OnDone(outcome);
        }
        catch (Exception exception) when (partition.TryReportWaiterFault(exception))
        {
            // One request's fault must not keep the others of the partition waiting for ever.
        }

        if (isReleased)
        {
            Release(append);
        }
    }
}
