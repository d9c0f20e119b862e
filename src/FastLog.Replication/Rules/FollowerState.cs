using FastLog.Protocol;
using FastLog.Storage;

namespace FastLog.Replication;

/// <summary>
/// What the follower of one partition does next: fetch from where, cut its log where, or pause. A state machine without
/// clock, lock or log; <see cref="FollowerReplica"/> is the shell around it. It lives for one leader epoch.
/// </summary>
/// <param name="leaderEpoch">The epoch it follows in.</param>
/// <param name="backoffMsMax">The longest pause after an error.</param>
internal sealed class FollowerState(int leaderEpoch, int backoffMsMax)
{
    // Most errors are of a leader that reads of its epoch a moment later.
    private const int BackoffMsMin = 10;

    // Longer than the pauses of a steady trickle of records, so that it does not change lanes all the time.
    private const int IdleAfterMs = 5_000;

    private int _backoffMs;
    private bool _copiesFromStart;
    private long _lastRecordsMs = long.MinValue / 2;

    /// <summary>The epoch it follows in.</summary>
    public int LeaderEpoch { get; } = leaderEpoch;

    /// <summary>No fetch before, ms.</summary>
    public long RetryAtMs { get; private set; } = long.MinValue;

    /// <summary>Whether the log's end was at the leader's high watermark, and nothing went wrong since.</summary>
    public bool IsCaughtUp { get; private set; }

    /// <summary>Whether the leader lacks committed records: nothing is fetched from it any more.</summary>
    public bool RefusesLeader { get; private set; }

    /// <summary>With which others it is to be fetched now.</summary>
    public FetchLane LaneAt(long nowMs) =>
        !IsCaughtUp ? FetchLane.CatchUp : nowMs - _lastRecordsMs < IdleAfterMs ? FetchLane.Tail : FetchLane.Idle;

    /// <summary>The follower left the in-sync replicas: it is to catch up beside those that keep up.</summary>
    public void FallBehind() => IsCaughtUp = false;

    /// <summary>The leader's log parts from this one below what is committed.</summary>
    public void RefuseLeader() => (RefusesLeader, IsCaughtUp) = (true, false);

    /// <summary>Judges an answer.</summary>
    /// <param name="asked">What was asked for.</param>
    /// <param name="answer">What came.</param>
    /// <param name="logEndOffset">The end of the follower's log.</param>
    /// <param name="endOfEpoch">Where the follower's own log ends for an epoch.</param>
    /// <param name="nowMs">The time.</param>
    public FollowerStep OnAnswer(
        in FetchAsk asked,
        in FetchAnswer answer,
        long logEndOffset,
        Func<int, EpochEndOffset> endOfEpoch,
        long nowMs)
    {
        if (asked.Offset != logEndOffset)
        {
            // The log went on by another answer.
            return FollowerStep.None;
        }

        if (answer.Error == ErrorCode.OffsetOutOfRange)
        {
            return Cut(asked, new FollowerStep(FollowerStepKind.AskOffsets));
        }

        if (answer.Error != ErrorCode.None)
        {
            BackOff(nowMs);
            return FollowerStep.None;
        }

        _backoffMs = 0;
        if (answer.Diverging.EndOffset >= 0)
        {
            var own = endOfEpoch(answer.Diverging.Epoch);
            var commonEnd = CommonEnd(answer.Diverging, own, logEndOffset);
            return Cut(asked, new FollowerStep(FollowerStepKind.Truncate, commonEnd));
        }

        // A log that ends among the removed tombstones keeps what they deleted, unless it was copied since they went.
        // An open transaction is sure of its marker only with the leader that it came from.
        _copiesFromStart |= asked.Offset == asked.LogStartOffset;
        var mayMissAny = answer.TombstonesGoneBelow > answer.KnownGoneBelow || answer.HasOpenTransaction;
        if (logEndOffset < answer.TombstonesGoneBelow && mayMissAny && !_copiesFromStart)
        {
            return Cut(asked, new FollowerStep(FollowerStepKind.Restart, answer.LogStartOffset));
        }

        OnServed(answer.HasRecords, nowMs);
        return answer.HasRecords ? new FollowerStep(FollowerStepKind.Append) : FollowerStep.None;
    }

    /// <summary>The leader has answered, and its log agrees.</summary>
    public void OnServed(bool hasRecords, long nowMs) =>
        (_backoffMs, _lastRecordsMs) = (0, hasRecords ? nowMs : _lastRecordsMs);

    /// <summary>What came is in the log.</summary>
    public void OnApplied(long logEndOffset, long leaderHighWatermark) =>
        IsCaughtUp |= logEndOffset >= leaderHighWatermark;

    /// <summary>The log goes on at an offset that the leader does not have: what to do with it.</summary>
    /// <param name="leaderStart">Start of the leader's log.</param>
    /// <param name="leaderEnd">End of the leader's log.</param>
    /// <param name="logEndOffset">The end of the follower's log.</param>
    /// <param name="nowMs">The time.</param>
    public FollowerStep OnLeaderOffsets(long leaderStart, long leaderEnd, long logEndOffset, long nowMs)
    {
        if (leaderEnd < logEndOffset)
        {
            // The leader never had the records beyond, or has lost them.
            return new FollowerStep(FollowerStepKind.Truncate, leaderEnd);
        }

        if (leaderStart > logEndOffset)
        {
            return new FollowerStep(FollowerStepKind.Restart, leaderStart);
        }

        // The leader's log has moved meanwhile.
        BackOff(nowMs);
        return FollowerStep.None;
    }

    /// <summary>Something went wrong: pauses, each time twice as long.</summary>
    public void BackOff(long nowMs)
    {
        IsCaughtUp = false;
        _backoffMs = Math.Min(Math.Max(_backoffMs * 2, BackoffMsMin), backoffMsMax);
        RetryAtMs = nowMs + _backoffMs;
    }

    /// <summary>
    /// Up to where both logs may agree. Where the follower does not know the leader's epoch it goes back to the end of
    /// the one before, and asks again from there (KIP-279).
    /// </summary>
    private static long CommonEnd(in EpochEndOffset leader, in EpochEndOffset own, long logEndOffset)
    {
        var common = own.EndOffset < 0 ? leader.EndOffset
            : own.Epoch == leader.Epoch ? Math.Min(own.EndOffset, leader.EndOffset)
            : own.EndOffset;
        return Math.Min(common, logEndOffset);
    }

    /// <summary>
    /// Puts a cut off until the log is synced: the fetcher waits for the sync of all that was appended, and none would
    /// come for what is cut. The lane that catches up begins no stream before that.
    /// </summary>
    private FollowerStep Cut(in FetchAsk asked, FollowerStep cut)
    {
        IsCaughtUp &= asked.DurableOffset < 0;
        return asked.DurableOffset < 0 ? cut : new FollowerStep(FollowerStepKind.AskAgain);
    }
}
