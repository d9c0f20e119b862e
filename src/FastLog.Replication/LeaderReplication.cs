using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>
/// The leader's side of a partition with several replicas: hears of its log and of its followers' fetches, has
/// <see cref="LeaderState"/> decide under a lock, and carries the decisions out once the lock is free.
/// </summary>
internal sealed class LeaderReplication : ILogListener
{
    private readonly Lock _lock = new();
    private readonly Partition _partition;
    private readonly ReplicationContext _context;
    private readonly LeaderState _state;
    private readonly OffsetWaiters _endWaiters;
    private OffsetWaiters? _startWaiters;

    /// <summary>This broker begins to lead.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="context">What the replicas of this broker share.</param>
    /// <param name="highWatermark">The high watermark that is known.</param>
    public LeaderReplication(Partition partition, ReplicationContext context, long highWatermark)
    {
        _partition = partition;
        _context = context;
        _endWaiters = new OffsetWaiters(partition);
        var log = partition.Log;
        _state = new LeaderState(
            context.NodeId,
            context.Options.LagMsMax,
            context.StandingOf,
            partition.Replica.Image,
            highWatermark,
            log.LogEndOffset,
            context.NowMs);
    }

    /// <summary>Whether the high watermark has reached the start of the leader's epoch.</summary>
    public bool HasCommittedEpoch
    {
        get
        {
            lock (_lock)
            {
                return _state.HighWatermark >= _state.EpochStartOffset;
            }
        }
    }

    /// <summary>See <see cref="LeaderState.IsFollowed"/>.</summary>
    public bool IsFollowed
    {
        get
        {
            lock (_lock)
            {
                return _state.IsFollowed(_context.NowMs);
            }
        }
    }

    /// <summary>See <see cref="Partition.LowWatermark"/>.</summary>
    public long LowWatermark
    {
        get
        {
            lock (_lock)
            {
                return _state.LowWatermark(_partition.LogStartOffset);
            }
        }
    }

    /// <summary>Begins to hear of the log.</summary>
    /// <param name="wasAlone">The partition heard of it until now, and committed all that became durable.</param>
    public void Start(bool wasAlone)
    {
        _partition.Log.Listener = this;
        ReleaseTombstones();
        if (wasAlone)
        {
            lock (_lock)
            {
                _state.WasAloneUntil(_partition.Log.LogEndOffset);
            }
        }

        _endWaiters.Advance(_partition.Log.LogEndOffset);
        OnDurableEndAdvanced(_partition.Log, _partition.Log.DurableEndOffset);
    }

    /// <summary>Waits until the log has reached an offset, durable or not: see
    /// <see cref="Partition.TryWaitForHighWatermark"/>.</summary>
    public bool TryWaitForLogEnd(IOffsetWaiter waiter, long endOffset) => _endWaiters.TryAdd(waiter, endOffset);

    /// <summary>Waits until all replicas that are alive start at an offset: see
    /// <see cref="Partition.TryWaitForLowWatermark"/>.</summary>
    public bool TryWaitForLowWatermark(IOffsetWaiter waiter, long offset)
    {
        // Made at the first need: from then on every fetch of a follower moves it.
        var waiters = Volatile.Read(ref _startWaiters)
            ?? Interlocked.CompareExchange(ref _startWaiters, new OffsetWaiters(_partition), null)
            ?? _startWaiters!;
        if (_partition.Failure is not ErrorCode.None and var failure)
        {
            waiters.Fail(failure);
        }

        waiters.Advance(LowWatermark);
        return waiters.TryAdd(waiter, offset);
    }

    public int RemoveWaiter(IOffsetWaiter waiter) =>
        _endWaiters.Remove(waiter) + (Volatile.Read(ref _startWaiters)?.Remove(waiter) ?? 0);

    public void Fail(ErrorCode reason)
    {
        _endWaiters.Fail(reason);
        Volatile.Read(ref _startWaiters)?.Fail(reason);
    }

    /// <summary>How much of the log counts as on a follower's disk; -1 when that is not known.</summary>
    public long DurableEndOf(int followerId)
    {
        lock (_lock)
        {
            return _state.Followers.GetValueOrDefault(followerId)?.DurableEnd ?? -1;
        }
    }

    /// <summary>A follower fetched, and told what is on its disk.</summary>
    /// <returns>NONE, or why it is refused.</returns>
    public ErrorCode OnFetch(in FollowerFetch fetch)
    {
        ErrorCode error;
        IsrChange? change = null;
        long highWatermark;
        lock (_lock)
        {
            Refresh();
            error = _state.OnFetch(fetch, _partition.Log.LogEndOffset, _context.NowMs);
            if (error == ErrorCode.None)
            {
                change = _state.TryExpand(fetch.ReplicaId) ?? TryGoOn();
            }

            if (_partition.Settings.IsCompacted)
            {
                ReleaseTombstones();
            }

            highWatermark = _state.HighWatermark;
        }

        CarryOut(highWatermark, change);
        Volatile.Read(ref _startWaiters)?.Advance(LowWatermark);
        return error;
    }

    /// <summary>Has followers leave the in-sync replicas that have not kept up; to be called every so often.</summary>
    public void CheckLag()
    {
        IsrChange? change;
        lock (_lock)
        {
            Refresh();
            change = _state.TryShrink(_partition.Log.LogEndOffset, _context.NowMs) ?? TryGoOn();
            ReleaseTombstones();
        }

        CarryOut(highWatermark: 0, change);
    }

    /// <summary>The controller changed the partition, and this broker leads on.</summary>
    public void Follow(PartitionImage image)
    {
        IsrChange? change;
        long highWatermark;
        lock (_lock)
        {
            Refresh();
            _state.Follow(image, _partition.Log.LogEndOffset, _context.NowMs);
            change = TryGoOn();
            highWatermark = _state.HighWatermark;
            _partition.InSyncReplicasCount = _state.Isr.Committed.Length;
        }

        CarryOut(highWatermark, change);

        // A follower that has gone is not waited for.
        Volatile.Read(ref _startWaiters)?.Advance(LowWatermark);
    }

    /// <summary>The controller answered.</summary>
    /// <returns>Whether the change is to be asked for again.</returns>
    public bool OnAnswer(IsrChange change, in IsrAnswer answer)
    {
        bool asksAgain;
        IsrChange? next;
        long highWatermark;
        lock (_lock)
        {
            Refresh();
            asksAgain = _state.OnAnswer(change, answer, _context.NowMs);
            // After a refusal the metadata has news, and is waited for.
            next = answer.Error == ErrorCode.None ? TryGoOn() : null;
            highWatermark = _state.HighWatermark;
            _partition.InSyncReplicasCount = _state.Isr.Committed.Length;
        }

        CarryOut(highWatermark, next);
        return asksAgain && _partition.Failure == ErrorCode.None;
    }

    /// <summary>The follower in a consumer's rack that it should read from (KIP-392); -1 when it is well
    /// here.</summary>
    /// <param name="rack">The consumer's rack.</param>
    /// <param name="offset">Where it reads.</param>
    public int FindPreferredReplica(string rack, long offset)
    {
        if (!_context.Options.SelectsByRack || _context.StandingOf(_context.NodeId).Rack == rack)
        {
            return -1;
        }

        lock (_lock)
        {
            return _state.FindReadableInRack(rack, offset);
        }
    }

    /// <summary>Whether a follower gets less of this partition: one that catches up, where the leader is
    /// throttled.</summary>
    public bool IsThrottledFor(int followerId)
    {
        if (!_partition.Settings.LeaderThrottledReplicas.Includes(_partition.Index, _context.NodeId))
        {
            return false;
        }

        lock (_lock)
        {
            return !_state.Isr.IsInMaximal(followerId);
        }
    }

    /// <summary>Whether throttled followers have had their share for now.</summary>
    public bool IsQuotaExceeded() => _context.Options is var options && _context.LeaderQuota.IsExceeded(
        options.LeaderThrottledBytesPerSecond, options.QuotaWindowsCount, options.QuotaWindowMs, _context.NowMs);

    /// <summary>A throttled follower is sent records.</summary>
    public void CountThrottled(int sizeInBytes) =>
        _context.LeaderQuota.Record(sizeInBytes, _context.Options.QuotaWindowMs, _context.NowMs);

    public void OnAppended(PartitionLog log, long logEndOffset) => _endWaiters.Advance(logEndOffset);

    public void OnDurableEndAdvanced(PartitionLog log, long durableEndOffset)
    {
        _partition.AdvanceDurableWaiters(durableEndOffset);
        IsrChange? change;
        long highWatermark;
        lock (_lock)
        {
            Refresh();
            _state.OnDurable(durableEndOffset, _context.NowMs);
            change = TryGoOn();
            highWatermark = _state.HighWatermark;
        }

        CarryOut(highWatermark, change);
    }

    public void OnFailed(PartitionLog log, Exception failure) => ((ILogListener)_partition).OnFailed(log, failure);

    // Both change at run time.
    private void Refresh() =>
        (_state.InsyncReplicasMin, _state.Ailments) = (_partition.Settings.InsyncReplicasMin, _context.Ailments);

    private IsrChange? TryGoOn() => _state.Isr.Former.Length == 0 || _partition.Failure != ErrorCode.None
        ? null
        : _state.TryGoOn(_partition.Log.LogEndOffset, _context.NowMs);

    private void ReleaseTombstones() => _partition.Log.Compaction.ReleaseTombstonesBelow(_state.CleanedEverywhere(
        _partition.Log.Compaction.CleanedOffset, _context.Options.CleanerWaitMsMax, _context.NowMs));

    private void CarryOut(long highWatermark, IsrChange? change)
    {
        _partition.AdvanceHighWatermark(highWatermark);
        if (change is not null)
        {
            _context.IsrChanges.Submit(this, _partition.Replica, change);
        }
    }
}
