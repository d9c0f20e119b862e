using System.Buffers;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication;

/// <summary>
/// One partition that this broker follows in one leader epoch: does with its log what <see cref="FollowerState"/>
/// decides.
/// <para>It appends to memory under its gate, and makes every other change within <see cref="PartitionLog.Writes"/>.
/// No change begins after <see cref="Stop"/>.</para>
/// </summary>
internal sealed partial class FollowerReplica : IFollowerRole, IFollower, ILogListener
{
    // Nobody reads here until this broker leads. Large writes bypass the page cache, and so much of the others stays.
    private const int CachedTailBytes = 16 * 1024 * 1024;
    private const int SlowDiskPauseMs = 100;
    private const int DeletionLookMs = 20;
    private const int FailureKeptMs = 1_000;

    private readonly FollowerGate _gate = new();
    private readonly ReplicationContext _context;
    private readonly FollowerState _state;
    private readonly ILogger _logger;
    private readonly Func<int, EpochEndOffset> _endOfEpoch;
    private Partition _partition;
    private ReplicaFetcher? _fetcher;
    private Task _deletion = Task.CompletedTask;
    private long _leaderHighWatermark = -1;
    private long _leaderLogStart = -1;
    private long _doubtedOffset = -1;
    private long _blockedOffset = -1;
    private LagScale _lagScale;
    private bool _isStopped;
    private bool _isInSync;

    public FollowerReplica(Replica replica, ReplicationContext context, ILogger logger)
    {
        Replica = replica;
        _context = context;
        _logger = logger;
        _endOfEpoch = Log.EndOffsetForEpoch;
        _state = new FollowerState(replica.Image.LeaderEpoch, context.Options.FetchBackoffMs);
        _partition = Partition.OfFollower(replica, logger, replica.HighWatermark);
        _isInSync = IsInSyncNow;
        Log.Fence(_state.LeaderEpoch);
        // Where consumers read from followers, their pages are of use here.
        Log.CachedTailBytes = context.Options.SelectsByRack ? int.MaxValue : CachedTailBytes;
        Log.Compaction.ReleaseTombstonesBelow(
            replica.Image.Replicas.Length > 1 ? Log.Compaction.TombstonesGoneBelow : null);
        Log.Listener = this;
        _partition.AdvanceDurableWaiters(Log.DurableEndOffset);
    }

    public Replica Replica { get; }

    public Guid TopicId => Replica.TopicId;

    public long StartQuery => Replica.Remote is null ? OffsetQueries.Earliest : OffsetQueries.EarliestLocal;

    public Partition Partition => Volatile.Read(ref _partition);

    /// <summary>Who fetches for it now; null for nobody.</summary>
    public ReplicaFetcher? Fetcher => Volatile.Read(ref _fetcher);

    public bool IsFetched => Fetcher is not null;

    public int LeaderEpoch => _state.LeaderEpoch;

    /// <summary>Whether it is to fetch less: where followers are throttled, until it is in sync.</summary>
    public bool IsThrottled =>
        !_isInSync && Replica.Settings.FollowerThrottledReplicas.Includes(Replica.Index, _context.NodeId);

    public long Lag => Math.Max(0, Volatile.Read(ref _leaderHighWatermark) - Log.LogEndOffset);

    public long BacklogBytes
    {
        get
        {
            _lagScale = _state.IsCaughtUp
                ? default
                : _lagScale.After(Log.LogStartOffset, Log.LogEndOffset, Log.SizeInBytes);
            return (long)(Lag * _lagScale.BytesPerOffset);
        }
    }

    public bool RefusesLeader => _state.RefusesLeader;

    public bool AgreesWithLeader => Volatile.Read(ref _leaderHighWatermark) >= 0;

    public long? BlockedOffset =>
        Volatile.Read(ref _blockedOffset) is var offset && offset == Log.LogEndOffset ? offset : null;

    /// <summary>Whether it counts as in sync and has yet to catch up, as after a change of leader.</summary>
    internal bool HoldsUpProducers => !_state.IsCaughtUp && IsInSyncNow;

    /// <summary>Whether it is in sync and gets records, so that producers wait for it in whichever lane.</summary>
    internal bool IsBusyInSync => _state.LaneAt(_context.NowMs) == FetchLane.Tail && IsInSyncNow;

    private PartitionLog Log => Replica.Log;

    private bool IsInSyncNow => Array.IndexOf(Replica.Image.Isr, _context.NodeId) >= 0;

    /// <summary>With which others it is to be fetched now.</summary>
    public FetchLane LaneAt(long nowMs) => _state.IsCaughtUp ? FetchLane.Tail : FetchLane.CatchUp;

    public void MoveTo(ReplicaFetcher? fetcher)
    {
        using (_gate.Enter())
        {
            if (!_isStopped)
            {
                Interlocked.Exchange(ref _fetcher, fetcher)?.NoteChange(this);
            }
        }
    }

    /// <summary>What to fetch next; null while it pauses, or is stopped.</summary>
    /// <param name="nowMs">The time.</param>
    /// <param name="retryAtMs">Lowered to the time at which a pause ends.</param>
    /// <param name="isAhead">Whether the fetch may go beyond what is on the disk.</param>
    public FetchAsk? Next(long nowMs, ref long retryAtMs, bool isAhead = false)
    {
        using (_gate.Enter())
        {
            // A fetch for a log whose directory has failed would bring the replica back into the ISR.
            if (_isStopped || !Log.IsUsable || _state.RefusesLeader)
            {
                return null;
            }

            if (nowMs < _state.RetryAtMs)
            {
                retryAtMs = Math.Min(retryAtMs, _state.RetryAtMs);
                return null;
            }

            if (_gate.IsAtDisk)
            {
                // In the middle of a cut, the log's end and its epochs need not fit each other.
                retryAtMs = Math.Min(retryAtMs, nowMs + (Log.Writes.IsHanging ? SlowDiskPauseMs : 1));
                return null;
            }

            var (start, end, durableEnd) = (Log.LogStartOffset, Log.LogEndOffset, Log.DurableEndOffset);
            var isDiskSlow = durableEnd < end && _context.Ailments.Find(Replica.Image, _context.NodeId) is not null;
            if (isDiskSlow || (durableEnd < end && !isAhead))
            {
                // The leader takes the offset for what is on this disk. What this broker appended as a leader, or the
                // partition's other fetcher, may not be there yet. A slow disk gets no more until it has caught up.
                retryAtMs = Math.Min(retryAtMs, nowMs + (isDiskSlow ? SlowDiskPauseMs : 1));
                return null;
            }

            if (_leaderLogStart > start && _leaderLogStart <= Math.Min(end, durableEnd))
            {
                // DeleteRecords waits for the fetch that tells of the new start, so this one is a short one.
                _deletion = _deletion.IsCompleted
                    ? _context.Deletions.DeleteBeforeAsync(Log, _leaderLogStart, BackOff, _logger)
                    : _deletion;
                retryAtMs = Math.Min(retryAtMs, nowMs + DeletionLookMs);
                if (!_isInSync && end >= _leaderHighWatermark)
                {
                    // DeleteRecords may not have waited for this replica, which must not be elected with the records.
                    return null;
                }
            }

            var isCleanedOffsetWanted = Replica.Settings.IsCompacted
                && _context.StandingOf(Replica.Image.Leader).ReportsReplicas;
            return new FetchAsk(
                _state.LeaderEpoch,
                end,
                end > start ? Log.EpochOf(end - 1) : -1,
                Replica.LogStartOffset,
                isCleanedOffsetWanted ? Log.Compaction.CleanedOffset : -1,
                durableEnd < end ? durableEnd : -1);
        }
    }

    public bool TryWaitForDurable(IOffsetWaiter waiter, long endOffset) =>
        Partition.TryWaitForDurable(waiter, endOffset);

    public AnswerCost CostOf(FetchResponse.PartitionData data) =>
        data.DivergingEpoch.EndOffset >= 0 ? AnswerCost.Cut
        : data.Records.SizeInBytes > 0 && Log.MayRollFor(data.Records.Bytes) ? AnswerCost.Roll
        : AnswerCost.Append;

    public FollowerStep? TryAnswerInMemory(
        in FetchAsk asked, FetchResponse.PartitionData data, out BatchAdmission? admission)
    {
        admission = null;
        if (data.Records.SizeInBytes > 0 && !Log.Gathering.MayGather(Log.Config))
        {
            // The threads of the disk then check the records too, side by side.
            return null;
        }

        using (_gate.Enter())
        {
            if (_isStopped || _gate.IsAtDisk)
            {
                return _isStopped ? FollowerStep.None : null;
            }

            var step = Judge(asked, data);
            if (step.Kind is FollowerStepKind.Truncate or FollowerStepKind.Restart
                || (step.Kind == FollowerStepKind.Append && !TryAppendToMemory(data.Records.Bytes, out admission)))
            {
                return null;
            }

            Conclude(asked, data, step);
            return step;
        }
    }

    public bool MayBeLeftBehind(Rivals rivals)
    {
        var (image, ailments) = (Replica.Image, _context.Ailments);
        using (_gate.Enter())
        {
            var hasLostLeader = _state.RetryAtMs > _context.NowMs - FailureKeptMs
                || ailments.Find(image, image.Leader) is not null;
            var isFaulty = ailments.Find(image, _context.NodeId) is not null;
            return rivals.MayLeadUnheard(image)
                || (rivals.IsAnyone && (hasLostLeader || isFaulty))
                || (isFaulty && !_isInSync);
        }
    }

    /// <summary>The leader could not be asked.</summary>
    public void BackOff()
    {
        using (_gate.Enter())
        {
            _state.BackOff(_context.NowMs);
            NoteChange();
        }
    }

    public void OnImage()
    {
        using (_gate.Enter())
        {
            var isInSync = IsInSyncNow;
            if (_isInSync && !isInSync)
            {
                _state.FallBehind();
            }
            else if (isInSync && !_isInSync)
            {
                Replica.ForgetLostEnd();
            }

            _isInSync = isInSync;
            NoteChange();
        }
    }

    public void FreeFetches(bool isDiskSlow)
    {
        if (isDiskSlow)
        {
            // The fetchers that wait for this sync go on for replicas on other disks.
            Partition.DismissDurableWaiters(static waiter => waiter is CommitBarrier);
        }

        // The fetcher may hang with a disk that the log has just left.
        Fetcher?.TryPassOn(this);
    }

    public void Stop(ErrorCode reason)
    {
        using (_gate.Enter())
        {
            _isStopped = true;
            Interlocked.Exchange(ref _fetcher, null)?.NoteChange(this);
        }

        Partition.Fail(reason);
    }

    public void OnAppended(PartitionLog log, long logEndOffset)
    {
    }

    // The log is asked anew, because it may have been cut since.
    public void OnDurableEndAdvanced(PartitionLog log, long durableEndOffset)
    {
        AdvanceHighWatermark();
        Partition.AdvanceDurableWaiters(Log.DurableEndOffset);
        NoteChange();
        Fetcher?.OnNews();
    }

    public void OnFailed(PartitionLog log, Exception failure)
    {
        NoteChange();
        ((ILogListener)Partition).OnFailed(log, failure);
    }

    public override string ToString() => Replica.ToString();

    // Where the logs part, the leader's offsets are those of other records.
    private static bool Agrees(FetchResponse.PartitionData data, in FollowerStep step) =>
        data is { ErrorCode: ErrorCode.None, DivergingEpoch.EndOffset: < 0 } && step.Kind != FollowerStepKind.AskAgain;

    private void NoteChange() => Fetcher?.NoteChange(this);

    private void AdvanceHighWatermark() =>
        Partition.AdvanceHighWatermark(Math.Min(Volatile.Read(ref _leaderHighWatermark), Log.DurableEndOffset));

    /// <summary>Decides what an answer calls for. Doing so twice does no harm to one that changes the log.</summary>
    private FollowerStep Judge(in FetchAsk asked, FetchResponse.PartitionData data)
    {
        Volatile.Write(ref _blockedOffset, data.ErrorCode == ErrorCode.CorruptMessage ? asked.Offset : -1);
        var diverging = new EpochEndOffset(data.DivergingEpoch.Epoch, data.DivergingEpoch.EndOffset);
        var answer = new FetchAnswer(data.ErrorCode, !data.Records.Bytes.IsEmpty, diverging)
        {
            LogStartOffset = data.LogStartOffset,
            TombstonesGoneBelow = data.TombstonesGoneBelow,
            KnownGoneBelow = Log.Compaction.TombstonesGoneBelow,
            HasOpenTransaction = asked.Offset < data.TombstonesGoneBelow
                && Log.LastStableOffset(asked.Offset) < asked.Offset,
        };
        var step = _state.OnAnswer(asked, answer, Log.LogEndOffset, _endOfEpoch, _context.NowMs);
        if (Agrees(data, step))
        {
            Volatile.Write(ref _leaderHighWatermark, data.HighWatermark);
            _leaderLogStart = data.LogStartOffset;
            Replica.NoteConfirmed();
        }

        return step;
    }

    /// <summary>The log has taken an answer.</summary>
    private void Conclude(in FetchAsk asked, FetchResponse.PartitionData data, in FollowerStep step)
    {
        if (_isStopped || !Agrees(data, step))
        {
            return;
        }

        if (step.Kind != FollowerStepKind.Restart && Replica.Settings.IsCompacted)
        {
            // Under a leader that tells nothing, compaction goes by time alone, as in Kafka.
            var goneBelow = Math.Max(data.TombstonesGoneBelow, Log.Compaction.TombstonesGoneBelow);
            Log.Compaction.ReleaseTombstonesBelow(asked.CleanedOffset < 0 ? null : goneBelow);
        }

        if (step.Kind == FollowerStepKind.Append && (asked.Offset < data.HighWatermark || !data.AppendTimes.IsEmpty))
        {
            Log.AgeCopies(data.AppendTimes.Span, data.HighWatermark);
        }

        _state.OnApplied(Log.LogEndOffset, data.HighWatermark);
        // Of what came, more may be read once it is on the disk.
        AdvanceHighWatermark();
    }

    /// <summary>Takes the plain case. Gaps and refusals are left to <see cref="Append"/>.</summary>
    private bool TryAppendToMemory(in ReadOnlySequence<byte> answered, out BatchAdmission? admission)
    {
        admission = null;
        var records = OfThisLeader(answered);
        if (records.IsEmpty || FetchedBatches.HaveGap(records, Log.LogEndOffset))
        {
            return false;
        }

        if (Log.TryAppendToMemory(records, AppendOrigin.Replication, -1, guard: null, out var admitted, out var result))
        {
            return result.Error == AppendError.None;
        }

        admission = admitted;
        return false;
    }

    /// <summary>
    /// The leader sends straight from its file. If it is deposed meanwhile, cuts its log and copies another's, the
    /// answer goes on with that one's batches. Their epochs give them away.
    /// </summary>
    private ReadOnlySequence<byte> OfThisLeader(in ReadOnlySequence<byte> records)
    {
        // A deposed leader does not answer again. So where an epoch goes back twice, the leader's log is like that.
        var end = Log.LogEndOffset;
        var epochBefore = end == _doubtedOffset ? int.MinValue : Log.EpochOf(end - 1);
        return FetchedBatches.InEpochs(records, epochBefore, LeaderEpoch);
    }
}
