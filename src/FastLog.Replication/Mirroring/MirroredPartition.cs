using System.Buffers;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Records;
using FastLog.Replication.Context;
using FastLog.Replication.Partitions;
using FastLog.Storage;
using Microsoft.Extensions.Logging;

namespace FastLog.Replication.Mirroring;

/// <summary>A mirrored partition while this broker leads it: who copies into it, and how far it is.</summary>
internal sealed partial class MirroredPartition(
    IMirrorTarget partition, Replica replica, BrokerMirrors mirrors, ReplicationContext context, ILogger logger)
{
    public const string TooFewInSync =
        "The mirrored partition has fewer in-sync replicas than min.insync.replicas requires.";

    // The leader gets at most twice as far ahead of its followers, who would else drop out of the ISR.
    private const long StrideBytes = 32 << 20;

    // A copy that was complete so lately has no lag: fetches wait at the source for a while.
    private const int FreshMs = SourceConnection.RestMsMax + 1_000;

    // Longer than a source takes to show a gap at its end, and than the pauses of a usual quota.
    private const int StalledAfterMsMax = 20_000;

    private readonly long _ledSinceMs = context.NowMs;
    private readonly TombstoneWatch _tombstones = new();
    private volatile MirrorFollower? _follower;
    private (MirrorSource? Source, SourcePlace Place) _route;
    private (long Before, long Last, long BytesSince) _strides;
    private string? _fault;
    private PartitionMirror? _recordedAtFault;
    private int _sourceEpoch;
    private SourceMark _markToAccept;
    private long _sourceStart;
    private long _sourceEnd = -1;
    private long _completeMs = long.MinValue;
    private CommittedCopy _committed = CommittedCopy.None;
    private long _advancedMs = context.NowMs;

    /// <summary>Guards this state and that of its followers.</summary>
    public FollowerGate Gate { get; } = new();

    public IMirrorTarget Partition => partition;

    /// <summary>The highest leader epoch that the source is known to have had.</summary>
    public int SourceEpoch => Math.Max(_sourceEpoch, Recorded.SourceEpoch);

    public Replica Replica => replica;

    private PartitionLog Log => replica.Log;

    private TopicMirror Topic => Replica.Mirror!;

    private PartitionMirror Recorded => Topic.Find(Replica.Index)!;

    private bool IsCopying => Topic.IsCopying && partition.Failure == ErrorCode.None;

    private long UnixMs => context.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private int StalledAfterMs => Math.Min(StalledAfterMsMax, context.Options.SocketTimeoutMs);

    private bool IsComplete => _follower is { Problem: null } && Log.LogEndOffset >= _sourceEnd;

    private bool MayHaveGaps => !Log.Config.IsCompacted
        && _route.Source?.Compaction.IsCompacted(Replica.Topic) != true
        && (Log.MayHaveGaps || Replica.Remote?.Segments.Exists(segment => segment.IsGap) == true);

    // The shorter time counts, because the copy's may be what the source had before a pause.
    private long? TombstonesKeptMs => (_route.Source?.Compaction.TombstonesKeptMs(Replica.Topic), Log.Config) switch
    {
        (var theirs, { IsCompacted: true, DeleteRetentionMs: var ours }) => Math.Min(theirs ?? ours, ours),
        var (theirs, _) => theirs,
    };

    public bool IsCopiedBy(MirrorFollower follower) => _follower == follower && IsCopying;

    /// <summary>Copies from where the source has the partition now; null stops copying.</summary>
    public void Follow(MirrorSource? source)
    {
        MirrorFollower? begun = null;
        SourcePlace place;
        using (Gate.Enter())
        {
            NoteQuiet();

            // Once the report is in, the metadata decides. An operator may have cleared the fault there already.
            _fault = ReferenceEquals(Recorded, _recordedAtFault) ? _fault : null;
            source = IsCopying && (_fault ?? Recorded.Fault) is null ? source : null;
            place = source?.Listing.Find(Replica.Topic, Topic.SourceTopicId, Replica.Index) ?? default;
            var isStale = source == _route.Source && _follower is { Problem: null }
                && place.Problem is null && place.LeaderEpoch < _route.Place.LeaderEpoch;
            if (_route != (source, place) && !isStale)
            {
                (_route, _sourceEpoch) = ((source, place), Math.Max(_sourceEpoch, place.LeaderEpoch));
                _follower = begun = source is null || place.Problem is not null ? null : new(this, source, place);
                TellOfStop(place.IsLost ? place.Problem : null);
            }
        }

        if (begun is not null)
        {
            source!.Add(begun, place);
        }
        else if (place.Problem is not null)
        {
            source!.ListSoon();
        }
    }

    /// <summary>
    /// Whether the followers here are far enough for a fetch. Before offsets are skipped, all must have deleted what
    /// lies before them: a transaction that is open there can no longer be decided.
    /// </summary>
    public bool IsReadyFor(long offset) => partition.HighWatermark >= _strides.Before
        && (offset <= Log.LogEndOffset || Log.LogEndOffset == 0 || partition.LowWatermark >= Log.LogEndOffset);

    /// <summary>Whether the next batches can lack no tombstone or marker. The partition fails if they can.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public bool AdmitsGapsIn(in ReadOnlySequence<byte> records, long sourceEnd)
    {
        if (TombstonesKeptMs is not { } keptMs)
        {
            return true;
        }

        var end = Log.LogEndOffset;
        if (partition.LogStartOffset >= end)
        {
            // While the source has a record, its tombstone does not begin to expire.
            _tombstones.Pass(new(end, UnixMs));
            return true;
        }

        // A follower may run for a moment after a fault is recorded, and must not take the fault's mark for accepted.
        if (Recorded is not { Fault: null } recorded)
        {
            return false;
        }

        _tombstones.Pass(recorded.Mark ?? _tombstones.Passed ?? new(end, ReadLastWrittenMs()));
        if (!_tombstones.MayMiss(records, end, UnixMs, keptMs))
        {
            return true;
        }

        // Recorded with the fault, it counts once an operator has cleared that.
        _markToAccept = new(sourceEnd, UnixMs);
        Fail(MirrorAdvice.Overdue);
        return false;
    }

    /// <summary>Appends batches with their offsets, in this leader's epoch. The caller holds the gate and
    /// <see cref="PartitionLog.Writes"/>.</summary>
    /// <returns>Null, or why they were not appended.</returns>
    public string? Append(in ReadOnlySequence<byte> records)
    {
        if (Write(records) is { } problem)
        {
            return problem;
        }

        _advancedMs = context.NowMs;
        if ((_strides.BytesSince += records.Length) >= StrideBytes)
        {
            _strides = (_strides.Last, Log.LogEndOffset, 0);
        }

        if (RecordBatchHeader.TryRead(records, out var first) && first.MaxTimestamp > 0)
        {
            // All that was written before these records is here.
            _completeMs = Math.Max(_completeMs, context.NowMs - Math.Max(0, UnixMs - first.MaxTimestamp));
        }

        return null;
    }

    /// <summary>Goes on at an offset, because the source has nothing before it.</summary>
    /// <returns>Null, or why not.</returns>
    public string? SkipTo(long offset)
    {
        if (offset > MirrorBatches.OffsetMax)
        {
            return $"The source cluster reports an invalid log start offset, {offset}, which no log can reach.";
        }

        var end = Log.LogEndOffset;
        var problem = Append(new(MirrorBatches.Bridge(end, offset)));
        if (problem is null && end > 0)
        {
            logger.LogWarning(
                ClusterEvents.Of("mirror-overtaken"),
                "{Partition}: the source deleted the offsets from {End} to {Offset} before they were mirrored",
                partition,
                end,
                offset);
        }

        return problem;
    }

    /// <summary>The source, which agrees with this log, has told where its own starts and ends.</summary>
    public void OnSourceOffsets(long start, long end)
    {
        // The time without an advance counts from when there is something to copy.
        _advancedMs = Log.LogEndOffset >= _sourceEnd ? context.NowMs : _advancedMs;
        (_sourceStart, _sourceEnd) = (start, end);
        _completeMs = IsComplete ? context.NowMs : _completeMs;
        NoteCommitted();
        NoteSourceEnd(context.NowMs);
        AskForStart();
    }

    /// <summary>A complete copy was still so when its fetcher last got an answer without news of it.</summary>
    public void NoteQuiet()
    {
        if (IsComplete && !Gate.IsAtDisk && _follower!.Fetcher is { } fetcher)
        {
            _completeMs = Math.Max(_completeMs, fetcher.AnsweredMs);
            NoteSourceEnd(_completeMs);
        }

        NoteCommitted();
    }

    /// <summary>Stops copying until an operator resumes the mirror.</summary>
    public void Fail(string advice)
    {
        (_fault, _follower, _route, _sourceStart) = (advice, null, default, 0);
        _recordedAtFault = Recorded;
        TellOfStop(advice);
        mirrors.LookSoon();
    }

    /// <summary>Deletes what the source has deleted.</summary>
    public Task FollowStartAsync()
    {
        long start;
        using (Gate.Enter())
        {
            start = IsCopying ? Math.Min(_sourceStart, partition.HighWatermark) : 0;
            AskForStart();
        }

        return start > partition.LogStartOffset ? partition.RaiseStartAsync(start) : Task.CompletedTask;
    }

    /// <summary>Adds what only the leader knows to what the metadata says.</summary>
    public void Describe(DescribeMirrorsResponse.PartitionData data)
    {
        using (Gate.Enter())
        {
            data.SourceEndOffset = _sourceEnd;
            if (!Topic.IsCopying)
            {
                data.Problem = partition.HasEnoughInSyncReplicas ? _switchProblem ?? _sealProblem : TooFewInSync;
                return;
            }

            NoteQuiet();
            var lagMs = context.NowMs - (_committed.CompleteMs == long.MinValue ? _ledSinceMs : _committed.CompleteMs);
            data.LagMs = IsComplete && lagMs < FreshMs ? 0 : Math.Max(1, lagMs);
            data.MayHaveGaps = MayHaveGaps;

            // The caller's image may not show a fault that was recorded just now.
            var fault = _fault ?? Recorded.Fault;
            data.Problem ??= fault ?? _route.Place.Problem ?? FindStall() ?? _follower?.Problem;
            data.State = (sbyte)(fault is not null || _route.Place.IsLost ? MirrorState.Failed
                : _route.Source is null ? (MirrorState)data.State
                : data.Problem is null ? MirrorState.Mirroring
                : MirrorState.Waiting);
        }
    }

    private string? Write(in ReadOnlySequence<byte> records)
    {
        using var absence = Gate.LeaveForDisk();
        try
        {
            if (FetchedBatches.HaveGap(records, Log.LogEndOffset))
            {
                Log.NoteLeaderCompacted();
            }
        }
        catch (Exception failure) when (failure is IOException or LogUnavailableException)
        {
            return failure.Message;
        }

        MirrorBatches.Stamp(records, partition.LeaderEpoch);
        var error = partition.AppendCopied(records, out var appended);
        return error == ErrorCode.None
            ? null
            : $"Offset {Log.LogEndOffset} cannot be appended: {appended.Message ?? error.Message()}";
    }

    private long ReadLastWrittenMs()
    {
        using var absence = Gate.LeaveForDisk();
        return Log.ReadLastWrittenMs();
    }

    // A partition that only waits for its turn, while others fill the answers, has not stalled.
    private string? FindStall() => _follower switch
    {
        { Pace: { } pace } when context.NowMs - Math.Max(_advancedMs, pace.BusyUntilMs) < StalledAfterMs => null,
        { Pace.IsOverQuota: true } when !IsComplete => MirrorAdvice.OverQuota,
        { Pace: not null, Problem: null } when !IsComplete => MirrorAdvice.Stalled,
        _ => null,
    };

    private void NoteCommitted() =>
        _committed = _committed.After(partition.HighWatermark, Log.LogEndOffset, _completeMs);

    private void NoteSourceEnd(long seenMs)
    {
        if (TombstonesKeptMs is { } keptMs)
        {
            _tombstones.OnSourceEnd(new(_sourceEnd, UnixMs - context.NowMs + seenMs), partition.HighWatermark, keptMs);
        }
    }

    private void AskForStart()
    {
        if (IsCopying && _sourceStart > partition.LogStartOffset)
        {
            mirrors.FollowStartsSoon();
        }
    }

    private void TellOfStop(string? advice)
    {
        if (advice is not null)
        {
            logger.LogError(ClusterEvents.Of("mirror-failed"), "{Partition} is not mirrored: {Why}", partition, advice);
        }
    }
}
