using FastLog.Metadata.Control;

namespace FastLog.Replication;

/// <summary>
/// How far a leader acknowledges writes with acks=1. As a rule its own disk decides. While it may be replaced, by a
/// failover or by plan, it holds each answer until its successors have the records too. A state machine.
/// </summary>
internal sealed class LeaderLease
{
    /// <summary>A leader that has no rival, and has not been replaced after this time, goes on alone.</summary>
    public const int HoldMsMax = 3_000;

    // The controller decides within half of this, or has given its plan up.
    private const int HandoverMs = 2 * Handover.WaitMsMax;

    // The first answer that a doubt held back.
    private (long SinceMs, long EndOffset)? _held;
    private long? _endAtLateFetch;
    private long _handoverUntilMs = long.MinValue;
    private long _outOfTouchMs = long.MinValue / 2;

    /// <summary>Writes below this offset may be acknowledged. Never goes back.</summary>
    public long AcknowledgedEnd { get; private set; }

    /// <summary>Whether an in-sync follower is among the node's <see cref="Rivals"/>.</summary>
    public bool HasRival { get; set; }

    /// <summary>Whether the followers' fetches prove nothing; see <see cref="NoteLateFetch"/>.</summary>
    public bool FetchesMayBeOld => _endAtLateFetch is not null;

    /// <summary>Another replica is to lead soon.</summary>
    public void BeginHandover(long nowMs) => _handoverUntilMs = nowMs + HandoverMs;

    /// <summary>The process has stood still. That time is no proof that nobody has replaced this leader.</summary>
    public void NotePause(long nowMs) => _outOfTouchMs = nowMs;

    /// <summary>A late fetch may have waited in its socket while this leader was paused and replaced. So the doubt
    /// lasts until the followers have copied a record that was written after it.</summary>
    public void NoteLateFetch(long logEndOffset) => _endAtLateFetch = logEndOffset;

    public bool IsHandingOver(long nowMs) => nowMs < _handoverUntilMs;

    /// <summary>Whether <see cref="Advance"/> has nothing to decide.</summary>
    public bool IsSettled(long durableEnd) => AcknowledgedEnd >= durableEnd && _held is null;

    /// <summary>Acknowledges what may be.</summary>
    /// <param name="durableEnd">What the leader has on its disk.</param>
    /// <param name="copiedEnd">What each replica that may succeed it has of that.</param>
    /// <param name="isInDoubt">Whether a failover may be under way.</param>
    /// <param name="nowMs">The time.</param>
    public void Advance(long durableEnd, long copiedEnd, bool isInDoubt, long nowMs)
    {
        // A fetch alone ends no hold, because it may have been sent before the network was cut.
        if (copiedEnd >= _held?.EndOffset)
        {
            _held = null;
        }

        _endAtLateFetch = copiedEnd > _endAtLateFetch ? null : _endAtLateFetch;
        if ((isInDoubt || FetchesMayBeOld) && durableEnd > Math.Max(AcknowledgedEnd, copiedEnd))
        {
            _held ??= (nowMs, durableEnd);
        }

        // When the cut ends, the leader needs a moment to learn whether it was replaced.
        _outOfTouchMs = HasRival ? nowMs : _outOfTouchMs;
        var isTrusted = nowMs - _held?.SinceMs >= HoldMsMax && nowMs - _outOfTouchMs >= HoldMsMax;
        var holds = IsHandingOver(nowMs) || (_held is not null && !isTrusted);
        AcknowledgedEnd = Math.Max(AcknowledgedEnd, holds ? copiedEnd : durableEnd);
    }
}
