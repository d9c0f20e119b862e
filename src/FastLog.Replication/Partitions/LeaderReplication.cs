using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Replication.Context;
using FastLog.Storage;

namespace FastLog.Replication.Partitions;

/// <summary>
/// The leader's side of a partition with several replicas: hears of its log and of its followers' fetches, has
/// <see cref="LeaderState"/> decide under a lock, and carries the decisions out once the lock is free.
/// </summary>
internal sealed class LeaderReplication : ILogListener, IIsrProposer
{
    // Held answers that nobody has looked at for so long show that the process was paused.
    private const int PauseMsMin = 600;

    private static readonly TimeSpan HoldLookPeriod = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private readonly Partition _partition;
    private readonly ReplicationContext _context;
    private readonly LeaderState _state;
    private OffsetWaiters _endWaiters;
    private OffsetWaiters _startWaiters;
    private long _acknowledgedEnd = -1;
    private volatile int _readyHandoverEpoch = -1;
    private bool _isLookPlanned;
    private long _refreshedMs;

    /// <summary>This broker begins to lead.</summary>
    /// <param name="partition">The partition.</param>
    /// <param name="context">What the replicas of this broker share.</param>
    /// <param name="highWatermark">The high watermark that is known.</param>
    public LeaderReplication(Partition partition, ReplicationContext context, long highWatermark)
    {
        _partition = partition;
        _context = context;
        (_endWaiters, _startWaiters) = (new(partition), new(partition));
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

    public Guid TopicId => _partition.Replica.TopicId;

    public int Index => _partition.Index;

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

    /// <summary>Whether consumers may be sent to the followers (KIP-392).</summary>
    public bool AreReadable => _context.Options.SelectsByRack;

    /// <summary>What the controller was asked for and has not answered.</summary>
    public IsrChange? PendingChange => _state.Isr.Pending;

    /// <summary>See <see cref="IsrState.IsFenced"/>.</summary>
    public bool IsFenced => _state.Isr.IsFenced;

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

    /// <summary>See <see cref="LeaderState.HasLostFollowers"/>.</summary>
    public bool HasLostFollowers
    {
        get
        {
            lock (_lock)
            {
                return _state.HasLostFollowers(_context.NowMs);
            }
        }
    }

    /// <summary>See <see cref="LeaderState.ReadyHandoverEpoch"/>.</summary>
    public int ReadyHandoverEpoch => _readyHandoverEpoch;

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

    /// <summary>See <see cref="LeaderState.MayBeReplaced"/>.</summary>
    public bool MayBeReplaced(Rivals rivals)
    {
        if (rivals == Rivals.None)
        {
            return IsFenced;
        }

        lock (_lock)
        {
            return _state.MayBeReplaced(rivals, _context.NowMs, _partition.Replica.Settings.IsUncleanElectionEnabled);
        }
    }

    /// <summary>See <see cref="Partition.MarkFollowerWait"/>.</summary>
    public long MarkWait(bool isAcksAll) => WaitsOf(isAcksAll).Mark;

    /// <summary>See <see cref="Partition.MeasureFollowerWait"/>.</summary>
    public (long Ms, int FollowerId) MeasureWait(bool isAcksAll, long mark, long agoMs)
    {
        var nowMs = _context.NowMs;
        return WaitsOf(isAcksAll).Since(mark, nowMs - agoMs, nowMs);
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

    /// <summary>Begins a handover, or goes on with it.</summary>
    /// <returns>Whether the followers have all that was acknowledged.</returns>
    public bool PrepareHandover()
    {
        lock (_lock)
        {
            var nowMs = Refresh();
            _state.Lease.BeginHandover(nowMs);
            return _state.IsReadyToHandOver(nowMs);
        }
    }

    /// <summary>Waits until the log has reached an offset, durable or not: see
    /// <see cref="Partition.TryWaitForHighWatermark"/>.</summary>
    public bool TryWaitForLogEnd(IOffsetWaiter waiter, long endOffset) => _endWaiters.TryAdd(waiter, endOffset);

    /// <summary>Waits until all replicas that are alive start at an offset: see
    /// <see cref="Partition.TryWaitForLowWatermark"/>.</summary>
    public bool TryWaitForLowWatermark(IOffsetWaiter waiter, long offset)
    {
        if (_partition.Failure is not ErrorCode.None and var failure)
        {
            _startWaiters.Fail(failure);
        }

        // Followers that have all records would otherwise hear of the new start only with a sweep of their sessions.
        _endWaiters.Dismiss(static _ => true, ErrorCode.OffsetOutOfRange);
        // The first wait makes every fetch of a follower move that offset, so only then is it sure to be up to date.
        _startWaiters.Advance(LowWatermark);
        var waits = _startWaiters.TryAdd(waiter, offset);
        AdvanceStartWaiters();
        return waits;
    }

    public int RemoveWaiter(IOffsetWaiter waiter) =>
        _endWaiters.Remove(waiter) + _startWaiters.Remove(waiter);

    public void Fail(ErrorCode reason)
    {
        _endWaiters.Fail(reason);
        _startWaiters.Fail(reason);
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
        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            error = _state.OnFetch(fetch, _partition.Log.LogEndOffset, nowMs);
            if (error == ErrorCode.None)
            {
                change = _state.TryExpand(fetch.ReplicaId) ?? TryGoOn();
            }

            if (_partition.Settings.IsCompacted)
            {
                ReleaseTombstones();
            }

            news = TakeNews(nowMs);
        }

        CarryOut(news, change);
        AdvanceStartWaiters();
        return error;
    }

    /// <summary>Has followers leave the in-sync replicas that have not kept up; to be called every so often.</summary>
    public void CheckLag()
    {
        IsrChange? change;
        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            change = _state.TryShrink(_partition.Log.LogEndOffset, nowMs) ?? TryGoOn();
            ReleaseTombstones();
            news = TakeNews(nowMs);
        }

        CarryOut(news, change);
    }

    /// <summary>The controller changed the partition, and this broker leads on.</summary>
    public void Follow(PartitionImage image)
    {
        IsrChange? change;
        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            _state.Follow(image, _partition.Log.LogEndOffset, nowMs);
            change = TryGoOn();
            news = TakeNews(nowMs);
            _partition.InSyncReplicasCount = _state.Isr.Committed.Length;
        }

        CarryOut(news, change);

        // A follower that has gone is not waited for.
        AdvanceStartWaiters();
    }

    public int EpochOf(long offset) => _partition.Log.EpochOf(offset);

    public bool OnAnswer(IsrChange change, in IsrAnswer answer)
    {
        bool asksAgain;
        IsrChange? next;
        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            asksAgain = _state.OnAnswer(change, answer, nowMs);
            // After a refusal the metadata has news, and is waited for.
            next = answer.Error == ErrorCode.None ? TryGoOn() : null;
            news = TakeNews(nowMs);
            _partition.InSyncReplicasCount = _state.Isr.Committed.Length;
        }

        CarryOut(news, next);
        return asksAgain && _partition.Failure == ErrorCode.None;
    }

    /// <summary>The follower in a consumer's rack that it should read from (KIP-392); -1 when it is well
    /// here.</summary>
    /// <param name="rack">The consumer's rack.</param>
    /// <param name="offset">Where it reads.</param>
    public int FindPreferredReplica(string rack, long offset)
    {
        if (!AreReadable || _context.StandingOf(_context.NodeId).Rack == rack)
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
    public bool IsQuotaExceeded() =>
        _context.LeaderQuota.IsExceeded(_context.Options.LeaderThrottledBytesPerSecond, _context.NowMs);

    /// <summary>A throttled follower is sent records.</summary>
    public void CountThrottled(int sizeInBytes) => _context.LeaderQuota.Add(sizeInBytes, _context.NowMs);

    public void OnAppended(PartitionLog log, long logEndOffset) => _endWaiters.Advance(logEndOffset);

    public void OnDurableEndAdvanced(PartitionLog log, long durableEndOffset)
    {
        IsrChange? change;
        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            _state.OnDurable(durableEndOffset, nowMs);
            change = TryGoOn();
            news = TakeNews(nowMs);
        }

        CarryOut(news, change);
    }

    public void OnFailed(PartitionLog log, Exception failure) => ((ILogListener)_partition).OnFailed(log, failure);

    public override string ToString() => _partition.ToString();

    private FollowerWaits WaitsOf(bool isAcksAll) => isAcksAll ? _state.CommitWaits : _state.LeaseWaits;

    /// <summary>Gives the state what changes at run time.</summary>
    /// <returns>The time.</returns>
    private long Refresh()
    {
        var nowMs = _context.NowMs;
        (_state.InsyncReplicasMin, _state.Ailments) = (_partition.Settings.InsyncReplicasMin, _context.Ailments);
        _state.NoteRivals(_context.Rivals);
        _state.NoteSessions(_partition.Log.LogEndOffset);
        if (_isLookPlanned && nowMs - _refreshedMs >= PauseMsMin)
        {
            _state.Lease.NotePause(nowMs);
        }

        _refreshedMs = nowMs;
        if (_context.IsLeaving)
        {
            _state.Lease.BeginHandover(nowMs);
        }

        return nowMs;
    }

    private void AdvanceStartWaiters()
    {
        if (_startWaiters.WasUsed)
        {
            _startWaiters.Advance(LowWatermark);
        }
    }

    private IsrChange? TryGoOn() => _state.Isr.Former.Length == 0 || _partition.Failure != ErrorCode.None
        ? null
        : _state.TryGoOn(_partition.Log.LogEndOffset, _context.NowMs);

    private void ReleaseTombstones() => _partition.Log.Compaction.ReleaseTombstonesBelow(_state.CleanedEverywhere(
        _partition.Log.Compaction.CleanedOffset, _context.Options.CleanerWaitMsMax, _context.NowMs));

    private News TakeNews(long nowMs)
    {
        var (acknowledgedEnd, readyEpoch) = (_state.Lease.AcknowledgedEnd, _state.ReadyHandoverEpoch(nowMs));
        var news = new News(
            _state.HighWatermark,
            acknowledgedEnd > _acknowledgedEnd ? acknowledgedEnd : null,
            HasGotReady: readyEpoch > _readyHandoverEpoch,
            NeedsLook: _state.IsHolding && !_isLookPlanned);
        _acknowledgedEnd = acknowledgedEnd;
        _readyHandoverEpoch = readyEpoch;
        _isLookPlanned |= news.NeedsLook;
        return news;
    }

    private void CarryOut(in News news, IsrChange? change)
    {
        if (news.AcknowledgedEnd is { } acknowledgedEnd)
        {
            _partition.AdvanceDurableWaiters(acknowledgedEnd);
        }

        _partition.AdvanceHighWatermark(news.HighWatermark);
        if (change is not null)
        {
            _context.IsrChanges.Submit(this, change);
        }

        if (news.HasGotReady)
        {
            _context.ReportSoon();
        }

        if (news.NeedsLook)
        {
            _ = LookAgainAsync();
        }
    }

    // Held answers may be waiting for a follower that never fetches again.
    private async Task LookAgainAsync()
    {
        await Task.Delay(HoldLookPeriod, _context.Time).ConfigureAwait(false);
        if (_partition.Failure != ErrorCode.None)
        {
            return;
        }

        News news;
        lock (_lock)
        {
            var nowMs = Refresh();
            _isLookPlanned = false;
            _state.Advance(nowMs);
            news = TakeNews(nowMs);
        }

        CarryOut(news, change: null);
    }

    /// <summary>What was decided under the lock, to be carried out once it is free.</summary>
    private readonly record struct News(long HighWatermark, long? AcknowledgedEnd, bool HasGotReady, bool NeedsLook);
}
