namespace FastLog.Broker.Lag;

/// <summary>
/// Judges where a group is heading in one partition. Lag rises between commits and drops with each, so it compares
/// commit with commit. It goes by offsets and the times of readings and commits, because producers' timestamps may be
/// old or wrong. It has no clock.
/// </summary>
internal sealed class PartitionCourse
{
    // A reader keeps up if each commit covers what the log had this long before, or a part of its usual pause before:
    // a checkpoint is committed when it is complete, and those that are seldom take long.
    public const long LateMsMin = 15_000;
    private const long LatePartsOfPause = 3;

    private const long PatienceInPauses = 2;

    // Consumers commit every 5 s by default, and readings 15 s apart cannot measure a pause that is shorter than that.
    private const long PatienceMsMin = 15_000;

    // Kafka Connect, the slowest of the usual clients, commits once a minute.
    private const long StalledMsMin = 90_000;

    // Anything may have happened between readings that are further apart.
    private const long ReadingGapMsMax = 600_000;
    private const double ForecastMsMax = 3650.0 * TimeSpan.MillisecondsPerDay;

    private readonly long _firstEnd;
    private RecentEnds _ends;
    private LagWindow _window;
    private CommitPauses _pauses;
    private long _offset;
    private long _movedAtMs;
    private long _expired;
    private bool _wasStalled;
    private bool _wasAbandoned;

    // When it last had no lag, or committed without being late; null if it has been late since.
    private long? _onTimeAtMs;

    // Since when records have surely waited for the offset to move.
    private long? _waitingSinceMs;

    // When a member first subscribed during that wait, after none did. One that keeps restarting must not renew it.
    private long? _subscribedAtMs;

    public PartitionCourse(long nowMs, LagReading first)
    {
        (_ends, _firstEnd) = (new(nowMs, first.End), first.End);
        (_offset, _expired, IsUncommitted) = (first.Position.Offset, first.Expired, first.IsUncommitted);
        _movedAtMs = nowMs - first.CommitAgeMs;
        // After a start, the last commit shows how long the group has rested. A younger record only shortens that.
        _waitingSinceMs = nowMs - Math.Min(first.CommitAgeMs, first.AgeMs ?? 0);
    }

    public bool IsUncommitted { get; private set; }

    /// <summary>If this reading is the first after a commit that moved on: how long records waited for it at least,
    /// and the time since the one before.</summary>
    public (long WaitMs, long IntervalMs)? PauseEndedBy(long nowMs, LagReading reading) =>
        HasMoved(reading) && !reading.HasOldEnd && _waitingSinceMs is { } sinceMs
            ? (_ends.Newest.AtMs - sinceMs, CommitAtMs(nowMs, reading) - _movedAtMs)
            : null;

    /// <summary>Takes the next reading, with the usual pause of the group as a whole.</summary>
    public Outlook Add(long nowMs, LagReading reading, long groupPauseMs)
    {
        // An old end gives too low a lag. It can only confirm that the reader still does not get to what it knew of.
        var isHeldUp = reading.Lag > 0 && (reading.IsOffline || (_wasStalled && !HasMoved(reading)));
        if (reading.HasOldEnd && !isHeldUp)
        {
            return new(Trend.Unknown, BehindMs: null);
        }

        if (PauseEndedBy(nowMs, reading) is { } pause)
        {
            _pauses = _pauses.With(pause.WaitMs, pause.IntervalMs);
        }

        var pauseMs = Math.Max(groupPauseMs, _pauses.UsualMs);
        var patienceMs = PatienceInPauses * pauseMs;
        Follow(nowMs, reading, pauseMs);
        // Without a commit, nobody can know whether the member wants the records from before it got the partition.
        var isOwed = !reading.IsUncommitted || reading.End > _firstEnd;
        var waitedMs = nowMs - _waitingSinceMs;
        // New members are not to blame for the time before they came.
        var blamedMs = reading.IsAbandoned ? waitedMs : nowMs - (_subscribedAtMs ?? _waitingSinceMs);
        var isStalled = isOwed && blamedMs > Math.Max(StalledMsMin, patienceMs);
        FollowRest(nowMs, reading, isStalled, pauseMs);
        if (reading.Lag == 0)
        {
            // A reader beyond the end has not read what comes next, and will skip it or start anew.
            return new(reading.IsBeyondEnd ? Trend.Unknown : Trend.CaughtUp, BehindMs: 0);
        }

        var dueMs = LateMsMin + Math.Max(PatienceMsMin, patienceMs);
        if (!isStalled && reading.Expired == 0 && nowMs - _onTimeAtMs <= dueMs)
        {
            return new(Trend.KeepingUp, reading.AgeMs);
        }

        var growth = _window.Growth;
        var trend = growth switch
        {
            _ when isStalled => Trend.Stalled,
            > 0 when _window.HasSeveralSteps => Trend.FallingBehind,
            // Earlier commits promise nothing for a reader whose next one is overdue, or that cannot read.
            _ when waitedMs is null || waitedMs > dueMs => Trend.Steady,
            null => Trend.Unknown,
            < 0 => Trend.CatchingUp,
            _ => Trend.Steady,
        };
        return Forecast(trend, reading, trend is Trend.Steady or Trend.Unknown ? 0 : growth ?? 0) with
        {
            Stall = isStalled ? (reading.Position, waitedMs!.Value) : null,
        };
    }

    private static long? TimeLeftMs(double? left, double? usedPerMs) =>
        left <= 0 ? 0 : left / usedPerMs is > 0 and < ForecastMsMax and var ms ? (long)Math.Round(ms) : null;

    private bool HasMoved(LagReading reading) =>
        reading.Position.Offset != _offset || reading.IsUncommitted != IsUncommitted;

    private long CommitAtMs(long nowMs, LagReading reading) => Math.Max(_ends.Newest.AtMs, nowMs - reading.CommitAgeMs);

    /// <summary>Notes the end, the wait, and the lag that a new commit left.</summary>
    private void Follow(long nowMs, LagReading reading, long pauseMs)
    {
        var (previous, offset, hasMoved) = (_ends.Newest, reading.Position.Offset, HasMoved(reading));
        if ((_wasStalled && hasMoved) || nowMs - previous.AtMs > ReadingGapMsMax)
        {
            // What came before says nothing about how the group works off what it has now.
            _window.Clear();
            _wasStalled &= !hasMoved;
        }

        var (commitAtMs, lateMs) = (CommitAtMs(nowMs, reading), Math.Max(LateMsMin, pauseMs / LatePartsOfPause));
        _ends.Add(nowMs, reading.End, lookBackMs: lateMs);
        if (hasMoved)
        {
            _movedAtMs = commitAtMs;
            _waitingSinceMs = offset < previous.End ? commitAtMs : nowMs;
            _onTimeAtMs = _ends.IsReached(offset, commitAtMs - lateMs) ? commitAtMs : null;
            var end = _ends.At(commitAtMs) ?? reading.End;
            var lag = Math.Max(0, reading.Lag + reading.Expired - (reading.End - end));
            if (_onTimeAtMs is not null)
            {
                _window.Clear();
            }

            _window.Add(new(commitAtMs, lag, end, reading.RetainedMs + (nowMs - commitAtMs)), pauseMs);
        }
        else if (reading.IsUncommitted && previous.End <= _firstEnd && reading.End > _firstEnd)
        {
            _waitingSinceMs = nowMs;
        }

        if (reading.Lag == 0)
        {
            _window.Clear();
            _onTimeAtMs = offset > reading.End ? null : nowMs;
        }

        _waitingSinceMs = reading.IsWaiting ? _waitingSinceMs ?? nowMs : null;
        _subscribedAtMs = hasMoved || !reading.IsWaiting ? null
            : _wasAbandoned && !reading.IsAbandoned ? _subscribedAtMs ?? nowMs
            : _subscribedAtMs;
        (_offset, IsUncommitted, _wasAbandoned) = (offset, reading.IsUncommitted, reading.IsAbandoned);
    }

    /// <summary>While the group is stalled or loses records, there is no commit to wait for: each reading counts.
    /// </summary>
    private void FollowRest(long nowMs, LagReading reading, bool isStalled, long pauseMs)
    {
        if (isStalled && !_wasStalled)
        {
            _window.KeepNewest();
        }
        else if (!isStalled && _wasStalled)
        {
            _window.Clear();
        }

        if (reading.Lag > 0 && (isStalled || reading.Expired > _expired))
        {
            _window.Add(new(nowMs, reading.Lag + reading.Expired, reading.End, reading.RetainedMs), pauseMs);
            // Thousands of groups may rest in quiet topics, and one moment says all about each.
            if (isStalled && _window.First.End == reading.End)
            {
                _window.KeepNewest();
            }
        }

        (_wasStalled, _expired) = (isStalled, reading.Expired);
    }

    private Outlook Forecast(Trend trend, LagReading reading, double growth)
    {
        var caughtUpInMs =
            trend == Trend.CatchingUp ? TimeLeftMs(Math.Min(_window.Last.Lag, reading.Lag), -growth / 1000) : null;
        // Retention goes by timestamps, so this forecast does too.
        var agingPerMs = trend switch
        {
            Trend.Stalled => 1,
            Trend.CatchingUp or Trend.FallingBehind =>
                (_window.Base.RetainedMs - _window.Last.RetainedMs) / (double)(_window.Last.AtMs - _window.Base.AtMs),
            _ => null,
        };
        var overtakenInMs = reading.Expired > 0 ? 0 : Outlook.Sooner(
            TimeLeftMs(reading.RetainedMs, agingPerMs),
            TimeLeftMs(1 - reading.RetainedBytesShare, reading.RetainedBytesShare / reading.Lag * growth / 1000));
        return new(trend, reading.AgeMs)
        {
            Growth = growth,
            CaughtUpInMs = caughtUpInMs,
            OvertakenInMs = overtakenInMs > caughtUpInMs ? null : overtakenInMs,
        };
    }
}
