namespace FastLog.Coordination.Share;

/// <content>Handing records out: those that came back first, then new ones.</content>
public sealed partial class SharePartition
{
    // Bounds the time of one call, which may meet an aborted transaction of any length.
    private const int BatchesPerFetchMax = 10_000;
    private const int UnreadableLogPauseMs = 100;
    private const long Nothing = long.MaxValue;

    private long? _delayedUntilMs;
    private long? _stalledUntilMs;
    private (long Offset, long AtMs) _seenEnd;
    private InFlightBatch _newest = new(-1, -1);
    private long _nextRetryOffset;
    private bool _isTurnOfNewRecords;

    /// <summary>Where <c>Acquire</c> would begin; the highest number while it can hand nothing out.</summary>
    public long NextOffset => _stalledUntilMs is null ? FindAvailable(0).First : Nothing;

    /// <summary>Whether <c>Acquire</c> has something to do in a log that may be read up to an offset.</summary>
    public bool CanAcquire(long logEndOffset) => NextOffset < logEndOffset;

    /// <summary>Ends the pause that follows a batch which the log could not give.</summary>
    public void OnLogReadable() => _stalledUntilMs = null;

    /// <summary>Locks records for a member, and has the log send them. Their timestamps are those of the wall clock,
    /// which is <paramref name="wallAheadMs"/> ahead of <paramref name="nowMs"/>.</summary>
    /// <returns>What the member holds anew, in order.</returns>
    public List<StateBatch> Acquire(
        string memberId, FetchBudget budget, IShareLog log, long nowMs, long wallAheadMs = 0)
    {
        Expire(nowMs);
        List<StateBatch> acquired = [];
        // Patient retries take turns with new records, and with each other. Else a few jobs that fail slowly would keep
        // a worker from all others for as long as they are retried.
        ReadOnlySpan<long> starts = [EndOffset, _nextRetryOffset, 0];
        foreach (var start in starts[(!budget.IsPatient || _nextRetryOffset == 0 ? 2 : _isTurnOfNewRecords ? 0 : 1)..])
        {
            AcquireFrom(start, memberId, budget, log, nowMs, wallAheadMs, acquired);
            if (acquired.Count > 0 || _stalledUntilMs is not null)
            {
                break;
            }
        }

        if (budget.IsPatient && acquired is [.., var last])
        {
            var isRetry = last.DeliveryCount > 1;
            _nextRetryOffset = isRetry ? last.LastOffset + 1 : _isTurnOfNewRecords ? _nextRetryOffset : 0;
            _isTurnOfNewRecords = isRetry;
        }

        return acquired;
    }

    /// <summary>Archives what retention has removed. Members may still acknowledge what they hold of it.</summary>
    public void SkipTo(long logStartOffset)
    {
        _logStartOffset = logStartOffset;
        if (StartOffset < logStartOffset)
        {
            _delayedUntilMs = null;
            Skip(StartOffset, logStartOffset - 1);
        }
    }

    private void AcquireFrom(
        long fromOffset,
        string memberId,
        FetchBudget budget,
        IShareLog log,
        long nowMs,
        long wallAheadMs,
        List<StateBatch> acquired)
    {
        var (offset, endBefore) = (FindAvailable(fromOffset).First, EndOffset);
        for (var i = 0; i < BatchesPerFetchMax && !budget.IsSpent && offset < log.EndOffset; i++)
        {
            if (log.Find(offset) is not { } batch)
            {
                _stalledUntilMs = nowMs + UnreadableLogPauseMs;
                break;
            }

            // Kafka hands markers out. Java's consumer then fetches no more until its poll times out, so we do not.
            if (batch.FirstOffset > offset || !batch.IsDeliverable)
            {
                Skip(offset, batch.IsDeliverable ? batch.FirstOffset - 1 : batch.LastOffset);
            }
            else if (offset == EndOffset
                && FirstDeliveryMs(batch, log, nowMs, wallAheadMs) is var dueMs && dueMs > nowMs)
            {
                _delayedUntilMs = dueMs;
            }
            else
            {
                var free = FindAvailable(offset);
                if (!budget.HasRecords && ShrunkCount(free, budget) is { } count)
                {
                    budget.Shrink(free.Batch!, count);
                }

                var last = LastToLock(offset, batch, budget);
                if (budget.HasRecords && (!MayJoin(free, budget) || log.SizeOf(offset, last) > budget.Bytes))
                {
                    break;
                }

                if (last >= EndOffset && last > _newest.Last)
                {
                    var isOpen = _newest.Last >= endBefore && EndOffset - _newest.First < budget.BatchSize;
                    _newest = isOpen ? _newest : new(EndOffset, EndOffset);
                    _newest.Last = batch.LastOffset;
                }

                var held = new Run(offset, last, RunState.Acquired, 0, nowMs + _rules.LockDurationMs, memberId);
                Lock(held, budget, acquired);
                budget.Bytes -= log.Send(offset, last);
            }

            offset = FindAvailable(offset).First;
        }
    }

    // A batch is no younger than the moment when it was seen in the log: a timestamp far ahead must not stop the queue.
    private long FirstDeliveryMs(LogBatch batch, IShareLog log, long nowMs, long wallAheadMs)
    {
        _seenEnd = batch.LastOffset < _seenEnd.Offset ? _seenEnd : (log.EndOffset, nowMs);
        return Math.Min(batch.TimestampMs, _seenEnd.AtMs + wallAheadMs) - wallAheadMs + _rules.DelayMs;
    }

    // A last try is a fetch of its own: a record that kills its workers must not take its neighbours with it.
    // Kafka leaves the second delivery whole, even if it is the last.
    private bool IsLastTry(Run run, FetchBudget budget) =>
        run.DeliveryCount >= (_rules.HalvesBatches ? 2 : 1) && run.DeliveryCount + 1 >= DeliveriesMaxOf(run, budget);

    private int DeliveriesMaxOf(Run run, FetchBudget budget) =>
        _rules.For(run.IsPatient && budget.IsPatient).DeliveriesMax;

    /// <summary>How many records a fetch may have that begins with these; null unless they failed often.</summary>
    private long? ShrunkCount(Run run, FetchBudget budget)
    {
        var halvings = run.DeliveryCount + 1 - Math.Max(2, (DeliveriesMaxOf(run, budget) + 1) / 2);
        return IsLastTry(run, budget) ? 1
            : _rules.HalvesBatches && halvings > 0 ? Math.Max(1, run.Batch!.Count >> Math.Min(halvings, 63))
            : null;
    }

    /// <summary>Whether records may go into a fetch together with others.</summary>
    private bool MayJoin(Run run, FetchBudget budget) =>
        !IsLastTry(run, budget)
        && (budget.ShrunkTo is { } batch ? run.Batch == batch : ShrunkCount(run, budget) is null);

    /// <summary>The first records from an offset on that may be handed out, if the log has them.</summary>
    private Run FindAvailable(long offset)
    {
        if (_unfinished.CountIn(RunState.Available) > 0)
        {
            foreach (var run in _unfinished.From(offset))
            {
                if (run.State == RunState.Available)
                {
                    return run;
                }
            }
        }

        var counted = _unfinished.Count - Math.Min(_unfinished.WaitingCount, _rules.WaitingMax);
        var room = Math.Min(_rules.UnfinishedMax - counted, Nothing - EndOffset);
        return room > 0 && _delayedUntilMs is null
            ? new Run(EndOffset, EndOffset + room - 1, RunState.Available, 0)
            : new Run(Nothing, Nothing, RunState.Available, 0);
    }

    /// <summary>How far a batch's available records are taken from an offset on, as their number goes.</summary>
    private long LastToLock(long offset, LogBatch batch, FetchBudget budget)
    {
        var (last, records) = (offset, budget.IsExact ? budget.Records : batch.LastOffset - offset + 1);
        var free = FindAvailable(offset);
        while (free.First <= batch.LastOffset && MayJoin(free, budget))
        {
            last = Math.Min(Math.Min(free.Last, batch.LastOffset), free.First + records - 1);
            records -= last - free.First + 1;
            if (records == 0 || last == batch.LastOffset || last >= EndOffset)
            {
                break;
            }

            free = FindAvailable(last + 1);
        }

        return last;
    }

    /// <summary>Locks those of the wanted records that are available.</summary>
    private void Lock(Run wanted, FetchBudget budget, List<StateBatch> acquired)
    {
        var free = FindAvailable(wanted.First);
        while (free.First <= wanted.Last)
        {
            var held = wanted with
            {
                First = free.First,
                Last = Math.Min(free.Last, wanted.Last),
                DeliveryCount = (short)(free.DeliveryCount + 1),
                IsPatient = budget.IsPatient,
                Batch = free.Batch ?? _newest,
            };
            if (held.First == EndOffset)
            {
                _unfinished.Append(held);
                EndOffset = held.Last + 1;
            }
            else
            {
                _unfinished.Change(held.First, held.Last, _ => held);
            }

            (budget.Records, budget.HasRecords) = (budget.Records - held.Count, true);
            _counts.Delivered += held.Count;
            _counts.Redelivered += free.DeliveryCount > 0 ? held.Count : 0;
            if (acquired is [.., var before]
                && before.LastOffset + 1 == held.First && before.DeliveryCount == held.DeliveryCount
                && (before.Count < budget.BatchSize || held.First != held.Batch!.First))
            {
                acquired[^1] = before with { LastOffset = held.Last };
            }
            else
            {
                acquired.Add(new StateBatch(held.First, held.Last, DeliveryState.Acquired, held.DeliveryCount));
            }

            free = FindAvailable(held.Last + 1);
        }
    }

    private void Skip(long first, long last)
    {
        _unfinished.Change(
            first,
            last,
            run => run.State is RunState.Available or RunState.Paused ? Finish(run, DeliveryState.Archived) : run);
        if (EndOffset <= last)
        {
            _changes.Add(new StateBatch(EndOffset, last, DeliveryState.Archived, 0));
            EndOffset = last + 1;
        }
    }
}
