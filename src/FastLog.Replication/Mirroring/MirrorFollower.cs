using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Partitions;
using FastLog.Storage;

namespace FastLog.Replication.Mirroring;

/// <summary>
/// Copies a partition from one leader of the source, as <see cref="SourceAgreement"/> decides. Unlike a follower of
/// this cluster it never cuts its log: where the source differs, it stops.
/// </summary>
internal sealed class MirrorFollower(MirroredPartition owner, MirrorSource source, SourcePlace place) : IFollower
{
    private const int HoldMs = 20;

    private readonly FollowerState _pace =
        new(place.IsEpochExact ? place.LeaderEpoch : -1, source.Context.Options.FetchBackoffMs);

    private readonly SourceAgreement _agreement = new();
    private volatile ReplicaFetcher? _fetcher;
    private long _refusedOffset;
    private long? _listingsAtRefusal;
    private int _doubtsCount;

    // A session tells nothing of a partition without news, but always answers for one that joins it.
    private bool _leavesSession = true;

    public Replica Replica => owner.Replica;

    public Guid TopicId { get; } = source.Names.Add(owner.Replica.Topic, place.TopicId, owner.Replica.TopicId);

    public int LeaderEpoch => _pace.LeaderEpoch;

    public long StartQuery => OffsetQueries.Earliest;

    public ReplicaFetcher? Fetcher => IsCurrent ? _fetcher : null;

    public bool IsThrottled => false;

    /// <summary>Why it does not copy now; null when it does.</summary>
    public string? Problem { get; private set; } = "The source has not answered yet.";

    /// <summary>The pace of the connection that has last asked for it.</summary>
    public SourcePace? Pace { get; set; }

    public bool IsCurrent => owner.IsCopiedBy(this);

    private IMirrorTarget Partition => owner.Partition;

    private PartitionLog Log => Replica.Log;

    // The only hint where there is neither a topic id nor a batch to compare, and records here to lose.
    private bool MayBeRecreated => !HasTopicId && HasRecords
        && place.LeaderEpoch >= 0 && place.LeaderEpoch < owner.SourceEpoch;

    // A source that has got its ids by an upgrade has none on record here.
    private bool HasTopicId => place.TopicId != Guid.Empty && Replica.Mirror!.SourceTopicId != Guid.Empty;

    private bool HasRecords => Partition.LogStartOffset < Log.LogEndOffset;

    private long OffsetToAsk => _agreement.OffsetToAsk(Log.LogStartOffset, Log.LogEndOffset);

    public FetchLane LaneAt(long nowMs) => _pace.LaneAt(nowMs);

    public void MoveTo(ReplicaFetcher? fetcher)
    {
        using (owner.Gate.Enter())
        {
            // The logs were compared over another connection, and the source may have restarted between the two.
            if (fetcher != _fetcher)
            {
                Doubt();
            }

            _fetcher = fetcher;
        }
    }

    public FetchAsk? Next(long nowMs, ref long retryAtMs, bool isAhead = false)
    {
        using (owner.Gate.Enter())
        {
            if (!Partition.HasEnoughInSyncReplicas && nowMs >= _pace.RetryAtMs)
            {
                Doubt();
                Wait(MirroredPartition.TooFewInSync);
            }

            var offset = OffsetToAsk;
            if (_leavesSession || owner.Gate.IsAtDisk || nowMs < _pace.RetryAtMs || !owner.IsReadyFor(offset))
            {
                _leavesSession = false;
                retryAtMs = Math.Min(retryAtMs, Math.Max(_pace.RetryAtMs, nowMs + HoldMs));
                return null;
            }

            return new FetchAsk(LeaderEpoch, offset, LastEpoch: -1, LogStartOffset: -1);
        }
    }

    public bool TryWaitForDurable(IOffsetWaiter waiter, long endOffset) =>
        Partition.TryWaitForDurable(waiter, endOffset);

    public AnswerCost CostOf(FetchResponse.PartitionData data) => AnswerCost.Append;

    public FollowerStep? TryAnswerInMemory(
        in FetchAsk asked, FetchResponse.PartitionData data, out BatchAdmission? admission)
    {
        admission = null;
        using (owner.Gate.Enter())
        {
            // Below its end the log is read for a comparison, and beyond it a bridge is appended.
            var isQuiet = data.Records.Bytes.IsEmpty && asked.Offset == Log.LogEndOffset;
            return isQuiet && !owner.Gate.IsAtDisk ? Take(asked, data) : null;
        }
    }

    public FollowerStep OnAnswer(
        in FetchAsk asked, FetchResponse.PartitionData data, in BatchAdmission? admission = null)
    {
        using (owner.Gate.Enter())
        {
            var doubtsCount = _doubtsCount;
            var step = Take(asked, data);
            if (_doubtsCount != doubtsCount)
            {
                // Another lane may have lost its connection while this answer was at the disk.
                _agreement.Doubt();
            }

            return step;
        }
    }

    public void OnLeaderOffsets(long leaderStart, long leaderEnd)
    {
        using (owner.Gate.Enter())
        {
            if (!IsCurrent || _refusedOffset != OffsetToAsk)
            {
                return;
            }

            var isPlainRetention = leaderStart > _refusedOffset && (HasTopicId || !HasRecords);
            if (!(isPlainRetention || IsPlaceConfirmed()))
            {
                Interrupt($"The source cluster rejected a fetch at offset {_refusedOffset} as out of range.");
                return;
            }

            _agreement.OnSourceStart(leaderStart);
            if (leaderStart > _refusedOffset && MayBeRecreated)
            {
                owner.Fail(MirrorAdvice.EpochFell);
            }
            else if (leaderStart > _refusedOffset)
            {
                _leavesSession = true;
                owner.OnSourceOffsets(leaderStart, Math.Max(leaderStart, leaderEnd));
            }
            else if (leaderEnd < Log.LogEndOffset)
            {
                owner.Fail(MirrorAdvice.Truncated(leaderEnd, Log.LogEndOffset));
            }
            else
            {
                Interrupt($"The source cluster rejected a fetch at offset {_refusedOffset} as out of range.");
            }
        }
    }

    public void BackOff()
    {
        using (owner.Gate.Enter())
        {
            Interrupt(Problem ?? "The source cluster did not return the start and end offsets of the partition.");
        }
    }

    public void OnDisconnected(string? reason)
    {
        using (owner.Gate.Enter())
        {
            Doubt();
            owner.NoteQuiet();
            Problem = reason ?? Problem;
        }
    }

    // Whether the listings since the first refusal name the same leader and epoch.
    private bool IsPlaceConfirmed() =>
        source.ListingsCount >= (_listingsAtRefusal ??= source.ListingsCount) + source.ListingsToConfirm
        && source.Listing.Find(Replica.Topic, place.TopicId, Replica.Index) == place;

    private FollowerStep Take(in FetchAsk asked, FetchResponse.PartitionData data)
    {
        // The lane that the partition has left cannot vouch for the source that the new lane reaches.
        if (!IsCurrent || asked.Asker != _fetcher || asked.Offset != OffsetToAsk)
        {
            return FollowerStep.None;
        }

        var end = Log.LogEndOffset;
        owner.NoteQuiet();
        if (data.ErrorCode == ErrorCode.OffsetOutOfRange)
        {
            _refusedOffset = asked.Offset;
            return new(FollowerStepKind.AskOffsets);
        }

        if (data.ErrorCode != ErrorCode.None)
        {
            Interrupt($"The source cluster returned the error {data.ErrorCode.Name()}.");
        }
        else if (_agreement.IsProbing || data.HighWatermark < end)
        {
            _agreement.OnSourceShort();
            Wait(
                $"The source cluster has records up to offset {data.HighWatermark}, while the mirrored log ends at "
                + $"{end}. The mirror is waiting for the source.");
        }
        else if (MirrorBatches.ForeignFormatOf(data.Records.Bytes) is { } format)
        {
            owner.Fail(MirrorAdvice.ForeignFormat(format, asked.Offset));
        }
        else if (TryCopy(asked.Offset, data))
        {
            (Problem, _listingsAtRefusal) = (null, null);
            _agreement.Agree();
            _pace.OnServed(hasRecords: Log.LogEndOffset > end, source.Context.NowMs);
            _pace.OnApplied(Log.LogEndOffset, data.HighWatermark);
            owner.OnSourceOffsets(data.LogStartOffset, data.HighWatermark);
        }

        return Log.LogEndOffset > end ? new(FollowerStepKind.Append) : FollowerStep.None;
    }

    private bool TryCopy(long askedOffset, FetchResponse.PartitionData data)
    {
        var (records, sourceEnd) = (MirrorBatches.Storable(data.Records.Bytes), data.HighWatermark);
        var end = Log.LogEndOffset;
        var hasBatch = RecordBatchHeader.TryRead(records, out var first);
        if (!hasBatch && askedOffset >= end)
        {
            // Other partitions may have filled the answer.
            return askedOffset == end || (askedOffset == sourceEnd && TryBridge(askedOffset));
        }

        var (news, known) = (records, (RecordBatchHeader?)null);
        while (RecordBatchHeader.TryRead(news, out var batch) && batch.BaseOffset < end)
        {
            (news, known) = (news.Slice(batch.TotalSizeInBytes), batch);
        }

        try
        {
            if (!hasBatch && !IsGap(askedOffset, end))
            {
                return false;
            }

            if (known is { } theirs && !TryCompare(theirs, end))
            {
                return false;
            }

            var start = Math.Max(Log.LogStartOffset, data.LogStartOffset);
            if (askedOffset < end && !_agreement.OnCompared(askedOffset, known?.NextOffset, !news.IsEmpty, start, end))
            {
                (Problem, _leavesSession) = (
                    "The mirror is checking that the records copied so far match the source cluster.", true);
                return false;
            }

            // It may have been replaced while it read, and the source's settings are no longer known then.
            return IsCurrent
                && owner.AdmitsGapsIn(news, sourceEnd)
                && TryBridge(Math.Min(askedOffset, first.BaseOffset))
                && (news.IsEmpty || Succeeds(owner.Append(news)));
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            return Succeeds(failure.Message);
        }
    }

    // Where this log has an empty batch, the source may have none to compare.
    private bool IsGap(long offset, long end) =>
        ReadOwn(offset, end).Header is { RecordsCount: 0, HasProducerId: false };

    private bool TryCompare(in RecordBatchHeader theirs, long end)
    {
        var offset = Math.Min(theirs.LastOffset, end - 1);
        var (header, status) = ReadOwn(offset, end);
        if (theirs.NextOffset > end || (header is { } own && !SourceAgreement.Matches(own, theirs)))
        {
            owner.Fail(MirrorAdvice.Diverged(offset));
            return false;
        }

        return Succeeds(status == ReadStatus.Ok ? null : $"Offset {offset} cannot be read from the local log.");
    }

    private (RecordBatchHeader? Header, ReadStatus Status) ReadOwn(long offset, long end)
    {
        using (owner.Gate.LeaveForDisk())
        {
            using var own = Log.ReadBatches(offset, end, readBytesMax: 0);
            return (own.MoveNext() ? own.Header : null, own.Status);
        }
    }

    private bool TryBridge(long offset) => offset <= Log.LogEndOffset || Succeeds(owner.SkipTo(offset));

    private bool Succeeds(string? problem)
    {
        if (problem is not null)
        {
            Doubt();
            Wait(problem);
        }

        return problem is null;
    }

    private void Doubt()
    {
        _doubtsCount++;
        _agreement.Doubt();
    }

    private void Interrupt(string problem)
    {
        Doubt();
        source.ListSoon();
        Wait(problem);
    }

    private void Wait(string problem)
    {
        owner.NoteQuiet();
        (Problem, _leavesSession) = (problem, true);
        _pace.BackOff(source.Context.NowMs);
    }
}
